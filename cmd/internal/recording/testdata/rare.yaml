# A leader acknowledges writes too early. With so few operations, a read seldom shows that.
name: rare
cluster:
  runtime: process
  nodes: 3
  options: {election-timeout: 150ms, defects: [ack-before-commit]}
workload: {name: append, clients: 3, rate: 50/s, keys: 2, duration: 1200ms, mix: {read: 1, append: 1}}
nemesis: [{at: 300ms, for: 500ms, kill: leader}]
