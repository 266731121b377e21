# The server is killed during a put. The variants differ in the write after which it dies.
name: beanstalkd-body
description: >-
  If beanstalkd 1.12 is killed before it has written the body of a job, it later delivers that job
  with a body of zeros. The control kills it one write later.
source: https://github.com/beanstalkd/beanstalkd/blob/v1.12/file.c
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
        times: 2
        sequence:
          - load: 0/s
            name: idle
            meanwhile:
              - {wait: 500ms}
              - {until: {after: write, hit: 3}, within: 10s, end: idle} # the fourth write is the body
              - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
    expect: {verdict: invalid, anomalies: [dirty-read]}
  control:
    nemesis:
      - at: 1s
        times: 2
        sequence:
          - load: 0/s
            name: idle
            meanwhile:
              - {wait: 500ms}
              - {until: {after: write, hit: 4}, within: 10s, end: idle}
              - {kill: n1, for: 10ms}
          - {until: written, within: 30s}
