# Nodes crash while their maintenance is under way. It shows files that are half written.
weight: 6
needs: [maintenance]
steps:
  - maintain: {task: $task, at: $(all|$nodes)}
    name: task
    meanwhile: [{wait: $(1ms|3ms|10ms|30ms|100ms)}, {$crash: nodes of task, for: 10ms}]
