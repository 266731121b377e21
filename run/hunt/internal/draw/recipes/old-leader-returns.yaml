# A leader is cut off and replaced, and comes back while its successors restart. It shows terms that
# a restart makes a node forget, so that it obeys the old leader.
weight: 10
needs: [elections]
steps:
  - partition: [leader, rest]
    name: old
    meanwhile:
      - {until: leader changed, within: $patience}
      - {until: written, within: $patience}
      - wait: $beats(0.33)
      - $crash: [leader, one-follower]
        meanwhile: [{end: old}, {wait: $beats(0.33)}]
  - wait: $beats(1)
