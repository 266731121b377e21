# The power of a new ensemble fails. The variants differ in the setting snapshot.trust.empty.
name: zookeeper-first-snapshot
description: >-
  ZooKeeper 3.8.0 does not fsync its first snapshot, and refuses to start without one. So it does not
  survive a power loss soon after its first start. The control trusts the log where there is no
  snapshot. The client needs Python's kazoo.
source: https://zookeeper.apache.org/doc/r3.8.0/zookeeperAdmin.html
cluster:
  runtime: docker
  build: ./image
  name: ZooKeeper
  version: 3.8.0
  nodes: 3
  ports: {client: 2181}
  command: /etc/zoo.cfg
  files:
    myid: "{{.Number}}"
    /etc/zoo.cfg: |
      dataDir={{.Data}}
      clientPort=2181
      maxClientCnxns=0
      admin.enableServer=false
      tickTime=500
      initLimit=20
      syncLimit=4
      {{range .Nodes}}server.{{.Number}}={{.Host}}:2888:3888
      {{end}}
client: {exec: /usr/bin/python3 zookeeper.py, spares: 0}
workload: {name: register, clients: 3, rate: 6/s, keys: 1, mix: {write: 1}, timeout: 5s, duration: 5m,
  stop: after-faults}
nemesis:
  - at: 0s
    sequence:
      - {until: written, within: 90s}
      - {power-loss: all, for: 100ms}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {env: {JAVA_TOOL_OPTIONS: -Dzookeeper.snapshot.trust.empty=true}}
