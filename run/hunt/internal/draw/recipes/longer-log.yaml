# A leader that is cut off takes more writes than its successor, and returns when that one fails. It
# shows votes that go by the length of a log alone, and votes that block an election.
weight: 7
needs: [elections, short-timeouts] # else all clients would wait at the first leader
steps:
  - partition: [leader, rest]
    name: first
    at-once: true
    meanwhile:
      - {load: 300/s, for: $lag(0.5)} # it may soon step down
      - load: 5/s
        meanwhile:
          - {until: leader changed, within: $patience}
          - {until: written, within: $patience}
          - partition: [leader, rest]
            meanwhile: [{end: first}, {until: written, within: $patience}, {wait: $beats(1)}]
