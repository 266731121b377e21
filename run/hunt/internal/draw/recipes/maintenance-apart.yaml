# The leader does its maintenance while it is cut off, and the others go on without it. It shows
# snapshots with writes that were never committed, and a wrong log right behind a snapshot.
weight: 8
needs: [maintenance, elections]
steps:
  - partition: [leader, rest]
    name: apart
    meanwhile:
      - wait: $time
      - maintain: {at: nodes of apart}
      - {until: written, within: $patience} # else its writes would arrive after the cut, and commit
