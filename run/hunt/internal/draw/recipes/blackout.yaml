# All nodes lose their power while fsyncs are slow. It shows answers that leave before the fsync.
weight: 5
steps:
  - slow-disk: {at: all, by: $time}
    meanwhile:
      - wait: $beats($(1|2.5))
      - {$(power-loss|power-loss|torn-power-loss): all, for: 10ms}
