# Nodes crash right after their maintenance. It shows new files that lack an fsync, and nodes that
# cannot start from them.
weight: 8
needs: [maintenance]
steps:
  - {maintain: {task: $task, at: $(all|$nodes)}, name: task}
  - {$crash: nodes of task, for: 10ms}
