programs:
  uhaha-kvdb: {path: "examples/kvdb of github.com/tidwall/uhaha, commit 5ea7716"}
bugs:
  manifest:
    signs:
      - {anomalies: [crashed-node, no-recovery], with: [any-power-loss], log: "leveldb: manifest corrupted"}
  stale-read:
    signs:
      - {anomalies: [stale-read], with: [pause], without: [any-disk]}
  wal:
    signs:
      - {anomalies: [no-recovery, unavailable, stuck-follower], without: [any-disk], log: "failed to clear log suffix.*out of range"}
