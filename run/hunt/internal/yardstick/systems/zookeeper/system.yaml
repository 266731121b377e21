findings: ../../../../../../configs/findings/zookeeper
debian: {zookeeper: 3.8.0, python3-kazoo: "2"}
bugs:
  early-epoch:
    signs:
      - {anomalies: [lost-write, stale-read, reordered, non-linearizable], with: [any-restart], without: [disk-error]}
  first-snapshot:
    finding: zookeeper-first-snapshot
    signs:
      - {anomalies: [crashed-node], with: [any-power-loss], message: No snapshot found}
  short-write:
    finding: zookeeper-short-write
    signs:
      - {anomalies: [lost-write, stale-read, reordered], with: [disk-error], log: Last transaction was partial}
