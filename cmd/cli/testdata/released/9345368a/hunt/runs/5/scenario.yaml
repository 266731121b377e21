name: members-5
description: ""
seed: 531343
cluster:
    runtime: process
    nodes: 3
    spares: 1
    system: raft-kv
    options:
        reads: read-index
        pre-vote: true
        check-quorum: true
        snapshot-entries: 10000
        election-timeout: 300ms
        clock-error: 0.01
        defects: [restart-forgets-members]
        control: true
workload:
    name: append
    clients: 4
    rate: 20/s
    keys: 2
    duration: 24h0m0s
    timeout: 500ms
    stop: after-faults
    mix:
        read: 1
        append: 9
nemesis:
    - at: 300ms
      sequence:
        - until: written
          within: 30.5s
        - one-way: {from: one-follower, to: rest}
          name: a1
          meanwhile:
            - add: one
            - until: written
              within: 30.5s
            - load: 1000/s
              meanwhile:
                - wait: 2.5s
        - until: written
          within: 30.5s
        - wait: 300ms
        - until: recovered
          within: 4.5s
        - remove: one
          name: b1
          meanwhile:
            - partition: [leader, rest]
              name: b2
              for: 300ms
        - until: written
          within: 30.5s
        - wait: 300ms
        - until: recovered
          within: 4.5s
        - load: 0/s
          meanwhile:
            - wait: 100ms
            - delay: {by: 230ms, links: leader<->rest}
              name: c1
              meanwhile:
                - partition: [nodes of c1, rest]
                  name: c2
                  for: 300ms
        - until: written
          within: 30.5s
        - wait: 300ms
        - until: recovered
          within: 4.5s
        - kill: all
          for: 100ms
        - until: written
          within: 30.5s
        - wait: 300ms
        - until: recovered
          within: 4.5s
checks: [linearizable, final-reads, one-leader, liveness, recovery]
expect:
    verdict: valid
