# A node that lacks committed writes asks one voter again and again, while restarts keep that voter
# from its own election. It shows votes for an old log, which a fair race seldom lets win.
weight: 2
needs: [elections, short-timeouts] # else all clients would wait at the first leader
set: {workload: {name: register, mix: {read: 1, write: 4}, write-once: 80%}}
times: 3
steps:
  - ask: {f: read, key: x, at: one-follower, name: voter} # names the node
  - partition: [leader, rest]
    name: old
    at-once: true
    meanwhile:
      - {load: 300/s, for: $lag(0.5)} # its log becomes the longest one
      - load: 5/s
        meanwhile:
          - {until: leader changed, within: $patience}
          - {until: written, within: $patience}
          - kill: nodes of voter
            name: first
            meanwhile:
              - partition: [[nodes of old, nodes of voter], rest]
                meanwhile:
                  - {end: old}
                  - {end: first}
                  # With PreVote, the first attempt only teaches the candidate the current term.
                  - {wait: $beats(0.5)}
                  - {kill: nodes of voter, for: 10ms}
                  - {wait: $beats(0.5)}
                  - {kill: nodes of voter, for: 10ms}
                  - {wait: $beats(0.5)}
                  - {kill: nodes of voter, for: 10ms}
                  - {wait: $beats(2)}
