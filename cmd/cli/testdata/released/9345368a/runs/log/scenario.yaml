name: log-control
description: A log that loses acknowledged records gives their offsets to other values.
seed: 1665980476
cluster:
    runtime: process
    nodes: 3
    system: raft-kv
    options:
        reads: read-index
        pre-vote: true
        check-quorum: true
        snapshot-entries: 10000
        election-timeout: 1s
        clock-error: 0.01
workload:
    name: log
    clients: 6
    rate: 20/s
    keys: 2
    duration: 1m0s
    timeout: 1s
    stop: after-faults
    mix:
        poll: 1
        send: 1
nemesis:
    - at: 1.5s
      sequence:
        - kill: all
          for: 200ms
        - until: written
          within: 20s
        - wait: 2s
checks: [offsets, final-reads, one-leader, liveness]
expect:
    verdict: valid
