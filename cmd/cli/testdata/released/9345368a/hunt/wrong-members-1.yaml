# Wrong members: n4 lists n1, n2, n3 at the end, but the members are n2, n3, n4.
# Run 29 of a hunt found it. The hunt has not counted how often this file does.
name: members-29
seed: 555412
cluster:
  runtime: process
  nodes: 3
  spares: 1
  options: {defects: [restart-forgets-members], control: true}
workload:
  name: append
  clients: 4
  rate: 20/s
  keys: 2
  duration: 5m0s
  timeout: 500ms
  stop: after-faults
  mix: {read: 20, append: 9}
nemesis:
  - at: 300ms
    sequence:
      - {until: written, within: 30.5s}
      - kill: one-follower
        meanwhile: [{add: one}, {until: written, within: 30.5s}, {load: 1000/s, meanwhile: [{wait: 2.5s}]}]
      - {until: written, within: 30.5s}
      - {wait: 300ms}
      - {until: recovered, within: 4.5s}
      - {remove: leader, meanwhile: [{wait: 100ms}, {partition: [leader, rest], for: 300ms}]}
      - {until: written, within: 30.5s}
      - {wait: 300ms}
      - {until: recovered, within: 4.5s}
      - {kill: one, for: 100ms}
      - {until: written, within: 30.5s}
      - {wait: 300ms}
      - {until: recovered, within: 4.5s}
      - {delay: {by: 230ms, links: leader<->rest}, meanwhile: [{partition: ring, for: 300ms}]}
      - {until: written, within: 30.5s}
      - {wait: 300ms}
      - {until: recovered, within: 4.5s}
