# Data between the leader and followers is held back until newer data has passed it, and
# arrives when the leader fails. It shows a late request or answer that undoes newer ones.
weight: 2
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 2}, write-once: 20%}}
times: 4
steps:
  - ask: {f: read, key: x, at: leader, name: old} # names the leader: under these faults it may step down
  - load: 400/s # so the first message that is held has entries, and is no heartbeat
    name: busy
    meanwhile:
      - wait: 100ms
      - late-data:
          links: $(leader->minority|leader->minority|leader->minority|minority->leader)
          connections: $(1|100)
        name: late
        meanwhile:
          - wait: 100ms
          - end: busy
          - load: 4/s # a compaction would make the old data useless
            meanwhile:
              - wait: $($beats(0.75)|$beats(4)|12s|12s) # many libraries give up on a request after 10 s
          - partition: [nodes of late, rest] # so the newest entries depend on these followers
            name: apart
            meanwhile:
              - wait: $beats($(1|1|4))
              - {$(kill|pause): nodes of old, meanwhile: [{end: late}, {end: apart}, {wait: $beats(2.5)}]}
