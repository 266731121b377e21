# The leader does all its maintenance while a follower is away, so the follower may need a snapshot.
# It shows snapshots that lack writes, and logs that were cut too far.
weight: 12
needs: [maintenance, elections]
steps:
  - $failure: one-follower
    name: away
    meanwhile:
      - {until: written, within: $patience}
      - maintain: {at: leader} # many systems keep their log from the snapshot before the last one
      - wait: $beats(1)
      - maintain: {at: leader}
      - {until: written, within: $patience}
  - {until: recovered, within: $patience}
  # The follower has to keep the snapshot, or to serve from it.
  - $($crash|transfer): nodes of away
