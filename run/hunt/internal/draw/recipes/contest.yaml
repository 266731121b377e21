# All messages are late during an election, so candidates compete, and voters restart meanwhile. It
# shows a voter that gives its vote to more than one of them.
weight: 4
needs: [three-nodes]
steps:
  - delay: {by: $beats($(0.33|0.5|0.75)), jitter: $beats(0.3), links: all->all}
    at-once: true # the leader may soon step down
    meanwhile:
      - {$crash: $($nodes|all), for: 10ms}
      - wait: $beats($(0.5|0.75|1|1.25|1.5))
      - {$crash: one, for: 10ms}
      - wait: $beats($(0.5|0.75|1|1.25|1.5))
      - {$crash: one, for: 10ms}
      - wait: $beats(1)
