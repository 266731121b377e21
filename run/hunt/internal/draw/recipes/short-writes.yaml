# A write stops in the middle of a record, and the nodes keep running until a later restart. It shows
# logs that append behind half a record, and lose those entries at the next start.
weight: 3
set: {workload: {rate: 80/s, largest-value: 6000, write-once: 50%}} # only one entry may be lost
times: 4
steps:
  # With one error, a program only gets a short count. With more, its next tries fail too.
  - disk-error: {at: all, partial: true, times: $(1|2|3|4), hit: $(1|2|3)}
    for: $beats(2.5) # the nodes may need an election before they write again
