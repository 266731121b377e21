# While the clients rest, a follower forwards one write, and hears no answer until the leader has
# overwritten it. It shows a write that is sent again, which other writes would hide or prevent.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 1}}}
times: 4
steps:
  # These reads choose the nodes. Without a load, traffic may not show which one leads.
  - ask: {f: read, key: alone, at: leader, name: head}
  - ask: {f: read, key: alone, at: one-follower, name: deaf}
  - load: 0/s
    meanwhile:
      - wait: $beats(0.33)
      - one-way: {from: rest, to: nodes of deaf}
        at-once: true
        meanwhile:
          - ask: {f: write, key: alone, at: nodes of deaf, retry: none, timeout: 20s, background: true}
          - wait: $lag(0.75)
          - ask: {f: read, key: alone, at: nodes of head}
          - ask: {f: write, key: alone, at: nodes of head}
          - ask: {f: read, key: alone, at: nodes of head} # else it would look like a lost write
          - wait: $beats($(0.5|1.25|1.25|2.5))
      - ask: {f: read, key: alone, at: nodes of head, repeat: true}
      - wait: $beats(4)
