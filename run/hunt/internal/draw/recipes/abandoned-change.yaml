# Only the leader hears of two removals, and the others go on without it. It shows changes of the
# members that overlap, and a node that keeps a change although its entry in the log was replaced.
needs: [elections]
set: {}
steps:
  - partition: [leader, rest]
    at-once: true
    meanwhile:
      - cut: all->all # else the next leader would get the requests too
        at-once: true
        meanwhile:
          - remove: one-follower
            name: first
            meanwhile: [{wait: $beats(0.1)}, {remove: one-follower}]
      - {until: written, within: $patience}
  - {until: recovered, within: $patience}
  - add: nodes of first # else the end of the run would leave a single member
