# The server is killed while it compacts its log: after it deletes a file, or before.
name: beanstalkd-move
description: >-
  When beanstalkd 1.12 compacts its log, it deletes the oldest file before it has copied the last
  job of that file. A kill in between loses the job. The control kills it before the deletion.
source: https://github.com/beanstalkd/beanstalkd/blob/v1.12/walg.c
cluster:
  runtime: docker
  build: ./image
  name: beanstalkd
  version: "1.12"
  nodes: 1
  ports: {client: 11300}
  command: -b {{.Data}} -f0
client: {exec: python3 -S client.py, workloads: [broker]}
workload: {name: broker, clients: 1, rate: 20/s, keys: 1, mix: {enqueue: 1}, timeout: 5s, duration: 10m,
  stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        sequence:
          - {kill: n1, for: 10ms} # each start begins a new file
          - {until: written, within: 30s}
          - kill: n1
            name: second
            meanwhile:
              - {until: {after: unlink}, within: 30s, end: second}
              - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control:
    nemesis:
      - at: 1s
        sequence:
          - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
          - kill: n1
            name: second
            meanwhile:
              - {until: {before: unlink}, within: 30s, end: second}
              - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
