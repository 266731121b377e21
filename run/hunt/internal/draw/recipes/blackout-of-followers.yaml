# The followers lose their power while fsyncs are slow, and go on without the leader, which could
# repair them. It shows followers that acknowledge before the fsync.
weight: 7
needs: [elections]
steps:
  - slow-disk: {at: followers, by: $time}
    name: slow
    meanwhile:
      - wait: $beats($(1|2.5))
      # The power fails first. A fault of the leader would give the fsyncs the time to end.
      - $(power-loss|power-loss|torn-power-loss): nodes of slow
        name: dark
        meanwhile:
          - partition: [nodes of slow, rest]
            meanwhile: [{end: slow}, {end: dark}, {until: leader changed, within: $patience}, {wait: $beats(0.33)}]
