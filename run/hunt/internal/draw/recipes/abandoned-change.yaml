# Only the leader hears of a removal, and the others go on without it. It shows a node that keeps a
# change of the members although its entry in the log was replaced.
needs: [elections]
set: {}
steps:
  - partition: [leader, rest]
    at-once: true
    meanwhile:
      - cut: all->all # else the next leader would get the request too
        at-once: true
        meanwhile: [{remove: one-follower}]
      - {until: written, within: $patience}
