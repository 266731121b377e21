# A write stops in the middle of a record, and the nodes keep running until a later restart. It shows
# logs that append behind half a record, and lose those entries at the next start.
set: {workload: {rate: 80/s, largest-value: 6000}}
times: 4
steps:
  # With one error, a program only gets a short count. With more, its next try fails too.
  - disk-error: {at: all, partial: true, times: $(1|2|2|3), hit: $(1|2|3)}
