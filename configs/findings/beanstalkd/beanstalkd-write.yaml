# The server is killed. The variants differ in a failed write before that.
name: beanstalkd-write
description: >-
  After one failed write, beanstalkd 1.12 turns its log off, but still acknowledges jobs. A restart
  loses them. The control has no disk error.
source: https://github.com/beanstalkd/beanstalkd/issues/536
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
          - {disk-error: {at: n1, call: write}}
          - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control:
    nemesis:
      - at: 1s
        sequence:
          - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
