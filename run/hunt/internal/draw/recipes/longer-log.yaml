# A leader that is cut off takes more writes than its successor, and returns when that one fails. It
# shows votes by the length of a log, and not by its last term.
weight: 7
needs: [elections, short-timeouts] # else all clients would wait at the first leader
steps:
  - partition: [leader, rest]
    name: first
    meanwhile:
      - wait: $beats(0.33)
      - load: 5/s
        meanwhile:
          - {until: leader changed, within: $patience}
          - {until: written, within: $patience}
          - {partition: [leader, rest], meanwhile: [{end: first}, {wait: $beats(5)}]}
