# An fsync fails while records span several pages, and later the power fails. Linux never writes
# those pages, so it shows nodes that ignore the error, or that only try the fsync again.
set: {workload: {rate: 80/s, largest-value: 61440}}
times: 3
steps:
  # A node that exits at the error is right. It must not start again before the power loss, because
  # it would then read the lost pages from the cache, and could not know.
  - disk-error: {at: all, call: fsync, times: $(1|3|10)}
    meanwhile: [{wait: $beats(1)}, {power-loss: all, for: 10ms}]
  - {until: recovered, within: $patience}
  # A B-tree soon writes the same pages again, so all fsyncs must fail.
  - disk-error: {at: all, call: fsync, times: 10000}
    meanwhile: [{wait: $beats(1)}, {power-loss: all, for: 10ms}]
