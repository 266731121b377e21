# The leader is asked to remove a member right after it is cut off, and later to add it again. It
# shows a leader that changes the members without a majority.
needs: [elections]
set: {}
steps:
  - partition: [leader, rest]
    name: alone
    at-once: true
    meanwhile:
      - {remove: $(one-follower|one-follower|nodes of alone), name: out}
      - wait: $beats(1)
  - {until: written, within: $patience}
  - partition: [leader, rest]
    at-once: true
    meanwhile: [{add: nodes of out}, {wait: $beats(1)}]
