name: zookeeper-short-write
description: >-
  If a write to its log fails halfway, ZooKeeper 3.8.0 rejoins the ensemble, and writes the whole
  record again behind the half. The next start stops reading there, and loses all later writes. In
  the control, the rest of the write succeeds.
source: https://github.com/apache/zookeeper/pull/2268 # another loss after a disk error
cluster:
  runtime: process
  binary: java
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
  leader: {send: srvr, more: /^(Zoo|Lat|Rec|Sent|Conn|Out|Zxid)/, leads: "/Mode: leader/"}
client: {exec: /usr/bin/python3 zookeeper.py}
workload: {name: register, clients: 6, rate: 60/s, write-once: 10%, duration: 10m, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - at: 1s
        times: 3
        sequence:
          - {until: recovered, within: 1m}
          - {disk-error: {at: all, files: "log.*", partial: true, times: 2}, for: 2s}
          - {until: written, within: 1m}
          - {wait: 1s}
          - {kill: all, for: 10ms}
    expect: {verdict: invalid, anomalies: [stale-read], allow: [lost-write, reordered, crashed-node]}
  control:
    nemesis:
      - at: 1s
        times: 3
        sequence:
          - {until: recovered, within: 1m}
          - {disk-error: {at: all, files: "log.*", partial: true, times: 1}, for: 2s}
          - {until: written, within: 1m}
          - {wait: 1s}
          - {kill: all, for: 10ms}
