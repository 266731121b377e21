# A voter restarts before it hears from the leader that it has elected, and a node that missed the
# election asks it in the same term. It shows votes that are not saved or lack an fsync, and so
# are given twice.
weight: 2
needs: [elections, known-leader, odd-nodes]
set: {workload: {name: register, mix: {read: 1, write: 4}, write-once: 30%}}
times: 5 # a split vote or a quick winner spoils most rounds
steps:
  - delay: {by: $lag(0.2), links: all->all} # the winner's first entry must not reach the voter
    name: slow
    meanwhile:
      - kill: leader # it keeps the old term and the longest log
        name: rival
        meanwhile:
          - {until: leader changed, within: $patience}
          - $(kill|power-loss|power-loss): one-follower
            name: voter
            meanwhile:
              - {end: slow}
              - partition: [[nodes of voter, nodes of rival], rest]
                meanwhile:
                  - {end: rival}
                  - {wait: $beats(0.75)} # so the rival's time-out comes first
                  - {end: voter}
                  - {until: written, within: $patience}
                  - {wait: $beats(0.5)}
