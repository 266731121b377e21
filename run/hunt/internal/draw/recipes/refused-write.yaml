# A write or an fsync fails once under load, the leader fails, and later all nodes restart. It shows
# entries that a node keeps in memory or acknowledges, although its disk has refused them.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 2}, write-once: 20%}}
times: 4
steps:
  - delay: {by: $lag(0.25), links: followers->leader} # more entries are sent before the error is known
    meanwhile:
      - wait: $lag(0.5)
      - disk-error: {at: $(leader|followers|followers|all), call: $(write|write|fsync), times: $(1|1|1|3)}
  - wait: $beats(1)
  - {$failure: $(leader|leader|one), for: $beats(2.5)}
  - {kill: all, for: 10ms} # a node may refuse to write until its restart
