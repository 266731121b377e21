# Faults at moments, on the links of clients, and a wait for the recovery.
name: moments
cluster: {runtime: process, nodes: 3}
workload: {name: append, duration: 2m, stop: after-faults}
nemesis:
  - at: 300ms
    sequence:
      - {until: {before: fsync, at: leader, hit: 2}, within: 5s, name: syncing}
      - {torn-power-loss: nodes of syncing, for: 100ms}
      - {until: {log: leader, optional: true}, within: 5s}
      - {pause: one-follower, for: 100ms}
      - {cut: clients->leader, for: 500ms}
      - {until: recovered, within: 20s}
