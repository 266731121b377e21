# Answers to the leader are held back until another node leads and has written, and arrive just
# after new reads. It shows old heartbeats that confirm a newer read.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 3, write: 1}, keys: 1, timeout: 5s}}
times: 4
steps:
  - ask: {f: read, key: x, at: leader, name: old, connection: reader} # a frozen node opens no session
  - delay: {by: $beats($(0.25|0.75)), links: leader->rest} # nodes may repeat requests
    meanwhile:
      - late-data: {links: rest->nodes of old}
        name: late
        meanwhile:
          - wait: $beats($(0.1|0.25|0.75))
          - pause: nodes of old # before it steps down
            name: frozen
            meanwhile:
              - one-way: {from: nodes of old, to: rest} # no new connection brings the news
                at-once: true
                meanwhile:
                  - {until: leader changed, within: $patience}
                  - ask: {f: write, key: x, at: leader}
                  - ask: {f: read, key: x, at: nodes of old, connection: reader, background: true}
                  - wait: 100ms
                  - end: frozen
                  - wait: 50ms
                  - end: late
                  - wait: $beats(0.33)
