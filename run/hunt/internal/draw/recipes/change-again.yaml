# Only the leader hears of a removal. It is deposed, leads again, and is asked once more. It shows a
# node that waits forever for a change whose entry in the log was replaced.
needs: [elections]
set: {}
steps:
  - {replace: one-follower, name: victim} # the system now owes this removal
  - {until: recovered, within: $patience}
  - partition: [leader, rest]
    name: old
    at-once: true
    meanwhile:
      - cut: all->all # else the next leader would get the request too
        at-once: true
        meanwhile: [{remove: nodes of victim}]
      - {until: written, within: $patience}
  - {until: recovered, within: $patience}
  - transfer: nodes of old
  - replace: nodes of victim
