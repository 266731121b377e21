# The power fails at a call that a node makes to its disk during maintenance. It shows files that
# are replaced in the wrong order.
weight: 6
needs: [maintenance]
steps:
  - maintain: {task: $task, at: $nodes}
    name: task
    meanwhile:
      - until: {$(before|after): $(rename|rename|create|unlink), at: nodes of task, optional: true}
        within: $beats(1)
        name: call
      - {power-loss: nodes of call, for: 10ms}
