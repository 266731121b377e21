# In the control, a follower always catches up by a snapshot, which it saves before the epoch.
name: early-epoch
description: >-
  A follower of ZooKeeper 3.8.0 saves the epoch of a new leader before the writes that it had missed.
  If it dies between the two, it can win the next election without them, and the others drop them.
source: https://github.com/apache/zookeeper/pull/2028
cluster:
  runtime: process
  binary: java
  name: ZooKeeper
  nodes: 3
  ports: {client: 2181}
  command: >-
    -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1
    -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
    org.apache.zookeeper.server.quorum.QuorumPeerMain {{.Data}}/zoo.cfg
  files:
    myid: "{{.Number}}"
    zoo.cfg: |
      dataDir={{.Data}}
      clientPortAddress={{.Host}}
      clientPort=2181
      maxClientCnxns=0
      admin.enableServer=false
      tickTime=500
      initLimit=20
      syncLimit=4
      {{range .Nodes}}server.{{.Number}}={{.Host}}:2888:3888
      {{end}}
client: {exec: /usr/bin/python3 zookeeper.py, spares: 0}
workload: {name: register, clients: 3, rate: 6/s, keys: 1, mix: {write: 1}, timeout: 5s, duration: 15m,
  stop: after-faults}
nemesis:
  - at: 0s
    sequence:
      - {until: written, within: 90s}
      - kill: n1
        name: behind
        meanwhile:
          - {until: written, within: 90s}
          - {ask: {f: write, key: missed, at: n3, timeout: 20s, expect: ok}}
          - kill: n2
            name: old-epoch
            meanwhile:
              - {until: {after: rename, files: "*/currentEpoch.tmp", at: n1}, within: 90s, end: behind}
              - kill: n1
                name: new-epoch
                meanwhile:
                  - kill: n3
                    meanwhile: [{end: new-epoch}, {end: old-epoch}, {until: written, within: 90s}]
variants:
  anomaly:
    expect: {verdict: invalid, allow: [lost-write, stale-read]}
  control:
    cluster: {env: {JAVA_TOOL_OPTIONS: -Dzookeeper.forceSnapshotSync=true}}
