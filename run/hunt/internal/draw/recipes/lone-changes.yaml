# The leader is asked for a change right after it is cut off: to remove itself, to remove a follower,
# and to add that again. It shows a leader that changes the members without a majority.
weight: 2
needs: [elections]
set: {}
steps:
  - partition: [leader, rest]
    name: itself
    at-once: true
    meanwhile: [{remove: nodes of itself}, {wait: $beats(1)}]
  - {until: recovered, within: $patience}
  - add: nodes of itself
  - {until: recovered, within: $patience}
  - partition: [leader, rest]
    at-once: true
    meanwhile: [{remove: one-follower, name: out}, {wait: $beats(1)}]
  - {until: written, within: $patience}
  - partition: [leader, rest]
    at-once: true
    meanwhile: [{add: nodes of out}, {wait: $beats(1)}]
