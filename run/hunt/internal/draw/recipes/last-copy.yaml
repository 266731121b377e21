# A deposed leader is repaired, and restarts when no other live node has the newest writes. It shows
# a log or a snapshot that is replaced in memory, but not on the disk.
weight: 2
needs: [elections, odd-nodes, short-timeouts] # with long ones, all clients would wait at the first leader
set: {workload: {name: register, mix: {read: 1, write: 9}, keys: 20, write-once: 40%}}
times: 3
steps:
  - partition: [leader, rest]
    name: old
    at-once: true
    meanwhile:
      - {load: 300/s, for: $beats(1)} # its log gets a wrong end
      - load: 3/s # which the next writes do not cover
        meanwhile:
          - {until: leader changed, within: $patience}
          - {$(wait|wait|load: 1000/s, for): $beats(1)} # many writes bring a snapshot
          - ask: {f: read, key: x, at: leader, name: heir, background: true} # the old one may lead again later
          - partition: [[nodes of old, nodes of heir], rest]
            name: third
            meanwhile:
              - {end: old}
              - {until: written, within: $patience}
              - kill: nodes of heir
                meanwhile: [{$crash: nodes of old, for: 10ms}, {end: third}, {until: written, within: $patience}]
