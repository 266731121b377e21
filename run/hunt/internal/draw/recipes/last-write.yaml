# The power fails right after a lone write, before the followers hear that it is committed, and they
# go on without the leader. It shows an fsync that waits for the commit, or for the next write.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
times: 2
steps:
  - delay: {by: $lag(0.5), links: leader->rest}
    name: slow
    meanwhile:
      - load: 0/s
        name: quiet
        meanwhile:
          - wait: $lag(1) # the clients' last writes are committed
          - ask: {f: write, key: alone, at: nodes of slow}
          - power-loss: all
            name: dark
            meanwhile:
              - end: slow
              - partition: [nodes of slow, rest]
                meanwhile:
                  - {end: dark}
                  - {end: quiet}
                  - {until: leader changed, within: $patience}
                  - ask: {f: read, key: alone, at: leader}
