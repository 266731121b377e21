debian: {zookeeper: 3.8.0, python3-kazoo: "2"}
bugs:
  early-epoch:
    signs:
      - {anomalies: [lost-write, stale-read, reordered, non-linearizable], with: [any-restart]}
  first-snapshot:
    signs:
      - {anomalies: [crashed-node], with: [any-power-loss], message: No snapshot found}
