# The leader gets a write and reads right after it is cut off, before it can notice that. It shows a
# leader that counts old answers, or itself alone, as a majority. One write waits until the cut ends,
# which shows a leader that acknowledges it when another entry has taken its place in the log.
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
      - ask: {f: write, key: patient, at: nodes of alone, retry: none, timeout: 20s, background: true}
      - ask: {f: read, key: alone, at: nodes of alone, retry: none, repeat: true}
      - {until: leader changed, within: $patience}
      - ask: {f: read, key: alone, at: leader}
      - ask: {f: write, key: alone, at: leader}
      - wait: $beats(0.33)
