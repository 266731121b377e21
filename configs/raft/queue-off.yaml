# The control of queue-lost-element: the same kills without the defect. Every element is dequeued
# once, and in order.
name: queue-off
description: Queues lose nothing and keep their order, even if all nodes are killed at once.
cluster:
  nodes: 5
  system: raft-kv
  options:
    reads: read-index
    election-timeout: 1s
workload:
  name: queue
  clients: 10
  rate: 200/s
  keys: 3
  duration: 2m # maximum
  stop: after-faults
  timeout: 5s # for all attempts together; unknown outcomes make queues hard to check
  mix: {enqueue: 3, dequeue: 2} # never empty for long
  retry: same-identity # clients find the new leader
nemesis:
  - at: 0s
    sequence:
      - {until: written, within: 20s}
      - {wait: 1s} # the queues fill
      - {kill: all, for: 500ms}
      - {until: written, within: 20s}
      - {wait: 1s}
require:
  ok-rate: 5/s
expect:
  verdict: valid
