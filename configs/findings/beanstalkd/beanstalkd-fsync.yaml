# The power fails. The variants differ in failed fsyncs before that.
name: beanstalkd-fsync
description: >-
  beanstalkd 1.12 only logs a failed fsync, even with -f0, and acknowledges the job. A power loss
  then takes that job. The control has no disk error.
source: https://github.com/beanstalkd/beanstalkd/issues/477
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
          - disk-error: {at: n1, call: fsync, times: 1000}
            meanwhile: [{wait: 300ms}, {power-loss: n1, for: 10ms}]
          - {until: written, within: 30s}
    expect: {verdict: invalid, anomalies: [lost-write]}
  control:
    nemesis:
      - at: 1s
        sequence:
          - {power-loss: n1, for: 10ms}
          - {until: written, within: 30s}
