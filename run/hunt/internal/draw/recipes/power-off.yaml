# All nodes shut down gracefully, and then their power fails. It shows a state that is marked as
# clean, but was saved without an fsync.
set: {workload: {write-once: 20%}}
times: 3
steps:
  - shutdown: all
    meanwhile: [{$(torn-power-loss|torn-power-loss|power-loss): all, for: 10ms}]
