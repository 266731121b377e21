# A node gets an order for maintenance while it is cut off. It shows snapshots with writes that were
# never committed.
weight: 6
needs: [maintenance]
steps:
  - partition: [$(one|$nodes), rest]
    name: apart
    meanwhile:
      - wait: $time
      - maintain: {task: $task, at: nodes of apart}
      - wait: $beats(1)
