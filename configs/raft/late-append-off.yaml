# The control for late-append: the same old append reaches a correct follower.
name: late-append-off
description: A follower keeps its newer entries when an old append arrives late.
cluster:
  nodes: 3
  system: raft-kv
  options:
    reads: read-index
    election-timeout: 500ms
workload:
  name: append
  clients: 6
  rate: 100/s
  keys: 3
  duration: 10m # maximum
  stop: after-faults
  timeout: 1s
  mix: {append: 1}
nemesis:
  - at: 500ms
    sequence:
      - {until: written, within: 1m}
      - late-data: {links: leader->one-follower}
        name: late
        meanwhile:
          - {wait: 2s} # the leader gives up, and connects again
          - partition: [nodes of late, rest]
            name: apart
            meanwhile:
              - {wait: 2s} # else TCP would bring the entries to the third node after the partition
              - kill: leader
                meanwhile:
                  - {end: late}
                  - {end: apart}
                  - {until: written, within: 1m}
      - {restart: all} # the follower had applied the entries that its log has lost
      - {until: written, within: 1m}
require:
  ok-rate: 1/s
expect:
  verdict: valid
