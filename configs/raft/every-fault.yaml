# One fault after the other, of all kinds that work on both runtimes. Each must prove that it struck
# and that it is over, or the run is vacuous.
name: every-fault
description: Every fault strikes, is proved, and is over; no acknowledged write is lost.
cluster:
  nodes: 3
  system: raft-kv
  options:
    reads: read-index
    control: true
    pre-vote: false # so that elect succeeds while there is a leader
    check-quorum: false
    snapshot-entries: 200
workload:
  name: append
  clients: 10
  rate: 200/s
  keys: 10
  duration: 1h # maximum
  stop: after-faults
  timeout: 1s
  mix: {read: 1, append: 1}
nemesis:
  - at: 500ms
    sequence:
      - kill: n3 # before the first snapshot, which would begin a new log
        meanwhile:
          - {copy-disk: n3}
          - {corrupt-tail: n3}
          - {restore-disk: n3} # repairs it
      - {until: leader, within: 2m}
      - {partition: [leader, rest], for: 300ms}
      - {until: leader, within: 2m}
      - {one-way: {from: leader, to: rest}, for: 300ms}
      - {until: leader, within: 2m}
      - {cut: n1<->n2, for: 300ms}
      - {until: leader, within: 2m}
      - {rate-limit: {to: 16KB/s, links: leader<->rest}, for: 300ms}
      - {until: leader, within: 2m}
      - {delay: {by: 200ms, jitter: 20ms, links: leader<->rest}, for: 300ms}
      - {until: leader, within: 2m}
      - {late-data: {links: leader->rest}, for: 1s}
      - {until: leader, within: 2m}
      - {disconnect: {links: leader->rest}, for: 1s}
      - {until: leader, within: 2m}
      - {corrupt: {of: 20%, links: leader<->rest}, for: 300ms}
      - {until: leader, within: 2m}
      - {kill: leader, for: 300ms}
      - {until: leader, within: 2m}
      - {pause: leader, for: 300ms}
      - {until: leader, within: 2m}
      - {load: 0/s, for: 300ms}
      - {restart: one}
      - {until: leader, within: 2m}
      - {rolling-restart: followers}
      - {until: leader, within: 2m}
      - {clock: {at: leader, rate: 0.5}, for: 300ms}
      - {wall-clock: {at: leader, back: 20s}, for: 300ms}
      - {failpoint: {name: apply.before, at: leader, action: sleep, for: 10ms, every: true}, for: 300ms}
      - {until: leader, within: 2m}
      - {hold-elections: all, for: 300ms}
      - {until: leader, within: 2m}
      - {transfer: n1}
      - {elect: n2}
      - kill: [n1, n2]
        meanwhile:
          - {campaign-in-vain: n3}
      - {until: leader, within: 2m}
      - {slow-disk: {at: leader, by: 400ms}, for: 300ms}
      - {until: leader, within: 2m}
      - {full-disk: leader, for: 300ms}
      - {until: leader, within: 2m}
      - {broken-disk: leader, for: 300ms}
      - {until: leader, within: 2m}
      - {disk-hang: {at: leader}, for: 300ms}
      - {until: leader, within: 2m}
      - {disk-error: {at: leader, call: fsync}}
      - {until: leader, within: 2m}
      - {power-loss: leader, for: 300ms}
      - {until: leader, within: 2m}
      - {until: {before: fsync, at: followers}, within: 2m, name: syncing}
      - {torn-power-loss: nodes of syncing, for: 100ms}
      - {until: leader, within: 2m}
      - kill: n3
        meanwhile:
          - {damage-files: {at: n3, files: "snapshot*", how: truncate}}
require:
  ok-rate: 5/s
  refused: [n3]
expect:
  verdict: valid
