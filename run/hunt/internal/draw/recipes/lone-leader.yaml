# The leader gets a write and reads right after it is cut off, before it can notice that. It shows a
# leader that counts old answers, or itself alone, as a majority.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
times: 3
steps:
  - partition: [leader, rest]
    name: alone
    at-once: true
    meanwhile:
      - ask: {f: write, key: alone, at: nodes of alone, retry: none, background: true}
      - ask: {f: read, key: alone, at: nodes of alone, retry: none, repeat: true}
      - {until: leader changed, within: $patience}
      - ask: {f: read, key: alone, at: leader}
      - ask: {f: write, key: alone, at: leader}
      - wait: $beats(0.33)
