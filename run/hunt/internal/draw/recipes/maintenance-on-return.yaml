# A node gets an order for maintenance as soon as it is back, while it recovers or catches up. It
# shows snapshots of a state that is not complete.
weight: 8
needs: [maintenance]
steps:
  - {$failure: $(one|$nodes), name: away, for: $beats($(0.33|2.5|2.5))}
  - maintain: {task: $task, at: nodes of away}
