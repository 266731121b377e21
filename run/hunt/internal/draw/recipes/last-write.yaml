# The power fails right after a lone write, and the nodes go on without one that has it: first the
# leader, and then a follower. It shows an fsync that comes after the answer, at either of them.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
steps:
  - delay: {by: $lag(0.5), links: leader->rest} # an fsync may wait for the news of the commit
    name: late
    meanwhile:
      - slow-disk: {at: followers, by: $lag(0.33)}
        name: slow
        meanwhile:
          - load: 0/s # or for the next write
            name: quiet
            meanwhile:
              - wait: $lag(1) # the clients' last writes are committed
              - ask: {f: write, key: alone, at: nodes of late, timeout: 10s}
              - power-loss: all
                name: dark
                meanwhile:
                  - {end: slow}
                  - {end: late}
                  - partition: [nodes of late, rest]
                    meanwhile:
                      - {end: dark}
                      - {end: quiet}
                      - {until: leader changed, within: $patience}
                      - ask: {f: read, key: alone, at: leader}
  - {until: recovered, within: $patience}
  - kill: one-follower # so the leader must count its own copy
    name: behind
    meanwhile:
      - {until: written, within: $patience}
      - ask: {f: read, key: x, at: one-follower, name: other}
      - slow-disk: {at: leader, by: $lag(0.5)}
        name: own
        meanwhile:
          - ask: {f: write, key: second, at: nodes of own, timeout: 10s}
          - power-loss: all
            name: again
            meanwhile:
              - {end: own}
              - partition: [nodes of other, rest]
                meanwhile:
                  - {end: again}
                  - {end: behind}
                  - {until: written, within: $patience}
                  - ask: {f: read, key: second, at: leader}
