# The power fails just before an fsync, again and again, while records span several pages of the
# disk. It shows half a record that prevents the start.
weight: 4
set: {workload: {rate: 80/s, largest-value: 61440}} # some servers take no line beyond 64 kB
times: 16
steps:
  - {until: {before: fsync, optional: true}, within: 2s, name: first}
  - {torn-power-loss: $(nodes of first|all), for: 10ms}
