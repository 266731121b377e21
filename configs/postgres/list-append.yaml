# Serializable transactions at the primary, while the standby is cut off and killed, and the primary
# itself is killed. No standby is promoted, so the primary goes on with its own data.
name: list-append
description: PostgreSQL's transactions stay serializable while its servers are killed and cut off.
cluster:
  runtime: docker
  nodes: 2
  system: postgres
client:
  options: {isolation: serializable, reads: primary}
workload:
  name: list-append
  clients: 8
  rate: 200/s
  keys: 5
  duration: 5m # maximum
  stop: after-faults
  timeout: 5s
nemesis:
  - at: 2s
    sequence:
      - {partition: [n1, n2], for: 3s}
      - {kill: n2, for: 1s}
      - {kill: n1, for: 1s}
      - {until: leader, within: 1m}
      - {wait: 2s}
      - {kill: all, for: 1s}
      - {until: leader, within: 1m}
      - {wait: 2s}
isolation: serializable
expect:
  verdict: valid
