# A follower is killed while it catches up. The variants differ in the file that it saved last.
name: zookeeper-stale-epoch
description: >-
  A follower of ZooKeeper 3.8.0 does not start again if it dies after it has saved the leader's
  snapshot, and before it has saved the new epoch. In the control, it dies after it has saved both.
  The client needs Python's kazoo.
source: https://github.com/apache/zookeeper/pull/1109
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
  env: {JAVA_TOOL_OPTIONS: -Dzookeeper.forceSnapshotSync=true} # as for a node that is far behind
client: {exec: /usr/bin/python3 zookeeper.py, spares: 0}
workload: {name: register, clients: 3, rate: 6/s, keys: 1, mix: {write: 1}, timeout: 5s, duration: 5m,
  stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 0s
        sequence:
          - {until: written, within: 90s}
          - kill: n1
            name: away
            meanwhile:
              - {kill: [n2, n3], for: 100ms} # they begin a new epoch
              - {until: written, within: 90s}
              - {until: {after: rename, files: "*/snapshot.*.tmp", at: n1}, within: 90s, end: away, name: saved}
              - {kill: nodes of saved, for: 100ms}
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    nemesis:
      - at: 0s
        sequence:
          - {until: written, within: 90s}
          - kill: n1
            name: away
            meanwhile:
              - {kill: [n2, n3], for: 100ms}
              - {until: written, within: 90s}
              - {until: {after: rename, files: "*/currentEpoch.tmp", at: n1}, within: 90s, end: away, name: saved}
              - {kill: nodes of saved, for: 100ms}
