# All links are slow for a minute. The variants differ in a restart of all servers.
name: nats-routes
description: >-
  The servers of NATS 2.15.3 do not connect again after a restart while their links are slow. Two
  servers dial each other at the same time, and each closes the other's connection as a duplicate.
  In the control, the links are as slow, but the servers keep their connections. It is a race:
  on a busy machine, the collisions often end before the limit.
source: https://github.com/nats-io/nats-server/pull/547
alone: true
cluster:
  runtime: docker
  nodes: 3
  system: nats
  version: 2.15.3
workload: {name: register, clients: 3, rate: 6/s, keys: 1, mix: {write: 1}, timeout: 5s, duration: 65s}
limits: {unavailable: 45s}
variants:
  anomaly:
    nemesis:
      - {at: 2s, for: 60s, delay: {by: 400ms, links: all<->all}}
      - {at: 8s, for: 1s, kill: all}
    expect: {verdict: invalid, anomalies: [unavailable]}
  control:
    nemesis:
      - {at: 2s, for: 60s, delay: {by: 400ms, links: all<->all}}
