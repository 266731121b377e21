# The cluster shrinks to one member, which crashes, and then grows again. It shows the short cuts of
# a node that is its own majority: answers before the fsync, and commits or elections that wait for
# a message which never comes.
needs: [elections, one-member]
set: {workload: {name: register, mix: {read: 1, write: 3}, write-once: 50%}}
times: 2
steps:
  - {remove: one-follower, name: first}
  - {until: recovered, within: $patience}
  - {remove: $(leader|one-follower), name: second}
  - {until: written, within: $patience}
  - slow-disk: {at: all, by: $lag(0.5)}
    meanwhile: [{ask: {f: write, key: alone, at: leader}}, {power-loss: all, for: 10ms}]
  - {until: written, within: $patience}
  - ask: {f: read, key: alone, at: leader}
  - add: nodes of first
    meanwhile: [{wait: $beats($(0.1|0.33|1))}, {$crash: one, for: 10ms}]
  - {until: recovered, within: $patience}
  - add: nodes of second
