# No recovery: n4 still does not serve 2m0s after the last fault: it follows no leader, although a
# majority follows n2. The last fault, kill n1 n2 n4, was over at 9.141 s.
# Run 5 of a hunt found it. The hunt has not counted how often this file does.
name: members-5
seed: 531343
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
  duration: 1m30s
  timeout: 500ms
  stop: after-faults
  mix: {read: 1, append: 9}
nemesis:
  - at: 300ms
    sequence:
      - {until: written, within: 6.5s}
      - {add: one}
      - {until: written, within: 6.5s}
      - {load: 1000/s, meanwhile: [{wait: 2.5s}]}
      - {until: written, within: 6.5s}
      - {wait: 300ms}
      - {until: recovered, within: 4.5s}
      - {kill: all, for: 100ms}
      - {until: written, within: 6.5s}
      - {wait: 300ms}
      - {until: recovered, within: 4.5s}
