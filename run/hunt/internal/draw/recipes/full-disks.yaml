# The disks of all nodes, then those of a majority, are full while clients write. It shows writes
# that are acknowledged although they did not fit.
set: {workload: {name: register, mix: {read: 1, write: 2}, write-once: 20%}}
steps:
  - {full-disk: all, for: 1s}
  - {until: recovered, within: $patience}
  - wait: $beats(1)
  - {full-disk: majority, for: 1s}
