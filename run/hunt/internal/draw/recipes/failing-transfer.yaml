# The leader hands over to a node that is down or cut off. It shows a transfer that never ends, and
# blocks all writes.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 2}}}
times: 3
steps:
  - $failure: one
    name: away
    meanwhile:
      - transfer: nodes of away
      - wait: $beats(0.33)
      # Mostly the node stays away until a write succeeds, since its return could complete the transfer.
      - {until: $(written|written|leader), within: $patience}
