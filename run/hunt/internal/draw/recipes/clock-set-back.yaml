# The leader's wall clock jumps back, and the leader is cut off. It shows leases that are measured
# with the wall clock.
weight: 17
needs: [elections, free-clients]
steps:
  - wall-clock: {at: leader, back: 20s}
    name: behind
    meanwhile:
      - partition: [nodes of behind, rest]
        meanwhile: [{until: leader changed, within: $patience}, {wait: $beats(0.33)}]
