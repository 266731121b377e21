name: members
description: The store stays linearizable while nodes are added, removed, replaced and upgraded.
seed: 884854556
cluster:
    runtime: process
    nodes: 3
    spares: 1
    system: raft-kv
    options:
        reads: read-index
        pre-vote: true
        check-quorum: true
        snapshot-entries: 100
        election-timeout: 300ms
        clock-error: 0.01
        control: true
    upgrades:
        leases: {options: {reads: lease}, reversible: true}
workload:
    name: register
    clients: 12
    rate: 5/s
    keys: 3
    duration: 3m0s
    timeout: 500ms
    stop: after-faults
    mix:
        read: 5
        write: 4
        cas: 1
nemesis:
    - at: 300ms
      sequence:
        - add: n4
          meanwhile:
            - partition: [leader, rest]
              for: 1s
        - replace: leader
        - kill: n2
          meanwhile:
            - wait: 1s
            - remove: n2
        - upgrade: {to: leases}
        - add: n2
        - upgrade: {to: original, at-once: true}
        - until: written
          within: 20s
checks: [linearizable, final-reads, one-leader, liveness, recovery]
require:
    changes: 5
expect:
    verdict: valid
