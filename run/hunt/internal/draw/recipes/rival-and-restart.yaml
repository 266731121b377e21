# A follower that has lost the leader asks for votes, and a voter restarts while the leader is cut
# off. It shows promises to the leader that a restart makes a node forget.
weight: 3
needs: [elections]
steps:
  - cut: leader<->one-follower
    meanwhile:
      - wait: $beats(1.5)
      - partition: [leader, rest]
        meanwhile: [{$crash: $follower, for: 10ms}, {wait: $beats(1)}]
