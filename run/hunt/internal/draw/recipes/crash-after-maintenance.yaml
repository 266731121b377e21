# Nodes crash right after their maintenance, before the next write can fsync anything. It shows new
# files that replace old ones without an fsync, and nodes that cannot start from them.
needs: [maintenance]
set: {workload: {write-once: 20%}}
times: 4
steps:
  - wait: $beats(1)
  - load: 0/s
    meanwhile:
      - wait: $beats(0.33)
      - {maintain: {task: $task, at: all}}
      # Only a torn power loss keeps a rename and loses the content.
      - {$(torn-power-loss|torn-power-loss|$crash): all, for: 10ms}
