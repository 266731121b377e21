# A write is cut short at all nodes, which restart later. The variants differ in a second error.
name: zookeeper-short-write
description: >-
  If a write to its log fails halfway, ZooKeeper 3.8.0 rejoins the ensemble, and writes the whole
  record again behind the half. The next start stops reading there, and loses all later writes. In
  the control, the rest of the write succeeds. The client needs Python's kazoo.
source: https://github.com/apache/zookeeper/pull/2268 # another loss after a disk error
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
