# Reads wait at the next leader, which has not heard that the last write is committed, and whose
# only follower lags. It shows reads at a leader that has not yet committed an entry of its own.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
times: 2
steps:
  - kill: one-follower # it will answer heartbeats before it can take the next leader's first entry
    name: behind
    meanwhile:
      - {until: written, within: $patience}
      - ask: {f: read, key: x, at: leader, name: old}
      - ask: {f: read, key: x, at: one-follower, name: heir}
      - load: 0/s # another write would commit the last one
        name: quiet
        meanwhile:
          - delay: {by: $lag(0.25), links: all->all}
            meanwhile:
              - ask: {f: write, key: x, at: nodes of old}
              - partition: [nodes of old, rest]
                at-once: true
                meanwhile:
                  - {end: behind}
                  - ask: {f: read, key: x, at: nodes of heir, repeat: true}
                  - {wait: $beats(4)}
                  - {end: quiet}
                  - {until: leader changed, within: $patience}
