# Members come and go while clients write, and other faults strike in the middle. Then all nodes
# get other settings, one after the other, and go back at once.
name: members
description: The store stays linearizable while nodes are added, removed, replaced and upgraded.
cluster:
  nodes: 3
  spares: 1
  system: raft-kv
  options: {control: true, snapshot-entries: 100}
  upgrades:
    leases: {options: {reads: lease}, reversible: true}
workload:
  name: register
  clients: 12
  rate: 200/s
  duration: 3m # maximum
  stop: after-faults
  timeout: 500ms
nemesis:
  - at: 300ms
    sequence:
      - {add: n4, meanwhile: [{partition: [leader, rest], for: 1s}]}
      - {replace: leader}
      - {kill: n2, meanwhile: [{wait: 1s}, {remove: n2}]}
      - {upgrade: {to: leases}}
      - {add: n2}
      - {upgrade: {to: original, at-once: true}}
      - {until: written, within: 20s}
require: {changes: 5}
