# The disks of all nodes, then those of a majority, return I/O errors while clients write. It shows
# errors of writes and fsyncs that are ignored.
set: {workload: {name: register, mix: {read: 1, write: 2}, write-once: 20%}}
steps:
  - {broken-disk: all, for: 1s}
  - {until: recovered, within: $patience}
  - wait: $beats(1)
  - {broken-disk: majority, for: 1s}
