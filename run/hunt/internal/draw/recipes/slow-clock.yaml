# The leader's clock is as slow as the system tolerates, and the leader is cut off. It shows leases
# that last too long: the old leader serves reads while the next one writes.
weight: 17
needs: [elections, drift, free-clients]
steps:
  - clock: {at: leader, rate: $slow}
    name: slow
    meanwhile:
      - partition: [nodes of slow, rest]
        meanwhile: [{until: leader changed, within: $patience}, {wait: $beats(0.33)}]
