# A follower loses one direction of its link to the leader, briefly and again and again, while the
# clients wait longer than the system does. It shows forwarded writes that are sent again.
weight: 2
needs: [elections]
set: {workload: {name: append, mix: {read: 1, append: 2}, keys: 1, timeout: 20s}}
times: 12
steps:
  - cut: $(leader->one-follower|leader->one-follower|one-follower->leader)
    for: $beats($(0.75|1.25|1.75|1.75|2.5))
