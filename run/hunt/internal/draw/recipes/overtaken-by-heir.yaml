# What the leader sends or gets is held back, and arrives when another node leads, or the next one.
# It shows a request or an answer of an old term that counts in a new one.
needs: [elections]
set: {workload: {name: register, mix: {read: 1, write: 2}, write-once: 20%}}
times: 3
steps:
  - late-data: {links: $(leader->followers|followers->leader|leader<->followers)}
    meanwhile:
      - wait: $beats(0.33)
      - {$(pause|partition): leader, for: $beats(2.5)}
      - wait: $($beats(1)|$beats(4)|12s) # many libraries give up on a request after 10 s
      - {pause: $(leader|one-follower), for: $beats(2.5)}
