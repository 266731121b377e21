# Two leaders in a row each keep one write to themselves. The first leads again and copies its
# write, and then the second overwrites it. It shows entries of an old term that are committed
# because a majority has them, as in figure 8 of the Raft paper.
needs: [elections, known-leader]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
times: 2
steps:
  - load: 0/s # a write of the new term would commit the old one safely
    meanwhile:
      - partition: [leader, rest]
        name: first
        at-once: true
        meanwhile:
          - ask: {f: write, key: alone, at: nodes of first, retry: none, background: true}
          - {until: leader changed, within: $patience}
          - partition: [leader, rest]
            name: second
            at-once: true
            meanwhile:
              - ask: {f: write, key: other, at: nodes of second, retry: none, background: true}
              - end: first
              - {until: leader changed, within: $patience}
              - wait: $beats(0.75)
              - partition: [leader, rest]
                name: third
                meanwhile:
                  - end: second
                  - {until: leader changed, within: $patience}
                  - ask: {f: read, key: alone, at: leader}
  - {until: recovered, within: $patience}
  - $(transfer|kill): nodes of third # it may have applied the write, and saved that
  - ask: {f: read, key: alone, at: leader}
