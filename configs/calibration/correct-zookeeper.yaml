# For `schism hunt correct-zookeeper --variant hunt`, which must find nothing. ZooKeeper's reads
# may be stale, so the client writes before each one. It needs Python's kazoo.
#
# With its default settings, ZooKeeper does not survive a power loss soon after its first start: it
# does not fsync its first snapshot, and refuses to start without one. The control trusts the log.
#
# Nor does a follower start again that dies after it has saved the leader's snapshot, and before it
# has saved the new epoch: https://github.com/apache/zookeeper/pull/1109. That is stale-epoch, and
# new-epoch is its control. No setting avoids it, so the hunt needs `--ignore crashed-node`.
#
# It also needs `--without short-writes`: ZooKeeper appends behind half a record, and loses writes.
#
# A follower that catches up from the leader's log saves the new epoch too early, which can lose
# writes: https://github.com/apache/zookeeper/pull/2028. In the variant hunt, it always gets a snapshot.
name: correct-zookeeper
description: ZooKeeper with a write before each read, from which a hunt starts.
cluster:
  runtime: docker
  build: ./zookeeper
  nodes: 3
  ports: {client: 2181}
  command: /etc/zoo.cfg
  files:
    myid: "{{slice .Node 1}}"
    /etc/zoo.cfg: |
      dataDir={{.Data}}
      clientPort=2181
      maxClientCnxns=0
      admin.enableServer=false
      tickTime=500
      initLimit=20
      syncLimit=4
      {{range .Nodes}}server.{{slice .Name 1}}={{.}}:2888:3888
      {{end}}
    /etc/mode.sh: exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && grep ^Mode <&3
  ready: {command: bash /etc/mode.sh, within: 2m}
  leader: sh -c 'bash /etc/mode.sh | grep -q leader && echo {{.Node}}'
client: {exec: /usr/bin/python3 zookeeper.py}
workload: {name: register, clients: 6, rate: 50/s, timeout: 2s, duration: 5m, stop: after-faults}
nemesis:
  - {at: 2s, for: 1s, power-loss: all}
variants:
  anomaly:
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {env: {JAVA_TOOL_OPTIONS: -Dzookeeper.snapshot.trust.empty=true}}
  hunt:
    cluster: {env: {JAVA_TOOL_OPTIONS: -Dzookeeper.snapshot.trust.empty=true -Dzookeeper.forceSnapshotSync=true}}
  stale-epoch:
    cluster: {env: {JAVA_TOOL_OPTIONS: -Dzookeeper.forceSnapshotSync=true}} # as for a node that is far behind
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
  new-epoch:
    cluster: {env: {JAVA_TOOL_OPTIONS: -Dzookeeper.forceSnapshotSync=true}}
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
