# An old append waits in the network while the leader goes on over a new connection. It reaches the
# follower when the leader is dead, and no other node has the newest entries.
name: late-append
description: A follower that cuts its log at each append loses acknowledged writes when an old one arrives late.
cluster:
  nodes: 3
  system: raft-kv
  options:
    reads: read-index
    election-timeout: 500ms
    defects: [truncate-always]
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
  verdict: invalid
  anomalies: [lost-write]
  allow: [stale-read, reordered]
