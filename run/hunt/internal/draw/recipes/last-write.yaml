# The power fails right after a lone write that a bare majority has. One of these nodes then goes on
# with the others. It shows an fsync that comes after the answer, at the leader or at a follower.
weight: 2
needs: [elections, odd-nodes]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
times: 2
steps:
  - kill: minority
    name: behind
    meanwhile:
      - {until: written, within: $patience}
      - ask: {f: read, key: x, at: leader, name: old}
      - ask: {f: read, key: x, at: $(leader|one-follower), name: witness}
      - load: 0/s # an fsync may wait for the next write
        name: quiet
        meanwhile:
          - delay: {by: $lag(0.33), links: nodes of old->rest} # or for the news of the commit
            name: late
            meanwhile:
              - slow-disk: {at: nodes of witness, by: $lag(0.75)}
                name: slow
                meanwhile:
                  - ask: {f: write, key: alone, at: nodes of old, timeout: 10s}
                  - power-loss: all
                    name: dark
                    meanwhile:
                      - {end: slow}
                      - {end: late}
                      - partition: [[nodes of witness, nodes of behind], rest]
                        meanwhile:
                          - {end: dark}
                          - {end: behind}
                          - {end: quiet}
                          - {until: written, within: $patience}
                          - ask: {f: read, key: alone, at: leader}
