# The leader hands over while answers to a read are on their way, and gets new reads before it hears
# of its successor. It shows old answers that confirm a new read, in a leader that no pause can fool.
weight: 2
needs: [elections, known-leader]
set: {workload: {name: register, mix: {read: 1, write: 1}, keys: 1}}
times: 4
steps:
  - ask: {f: read, key: x, at: one-follower, name: heir} # under the delay, the leader may become a follower
  - load: 0/s # a leader may hand over only when all its entries are committed
    meanwhile:
      - delay: {by: $lag(0.5), links: rest->leader}
        name: late
        meanwhile:
          - wait: $lag(1)
          - ask: {f: read, key: x, at: nodes of late, timeout: 5s, background: true}
          - wait: 20ms
          - {load: 200/s, meanwhile: [{transfer: nodes of heir}]}
