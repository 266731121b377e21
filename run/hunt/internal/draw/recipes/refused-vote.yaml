# A write or an fsync fails during an election, and then voters restart. It shows a term or a vote
# that counts, although the disk has refused it.
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 2}, write-once: 20%}}
times: 3
steps:
  - partition: [leader, rest]
    name: old
    at-once: true
    meanwhile:
      - wait: $beats(0.1) # the followers store the last entries
      - disk-error: {at: $($follower|followers), call: $(write|fsync), hit: $(1|2|3)}
        name: voter
        meanwhile: [{wait: $beats(1.5)}]
      - wait: $beats($(0.33|1.5))
      - {kill: nodes of voter, meanwhile: [{end: old}]}
  - wait: $beats(2.5)
