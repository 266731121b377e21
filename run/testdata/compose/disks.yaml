# The disks of services of a compose file fail. Nodes that fsync lose no write.
name: compose-disks
cluster: {compose: docker-compose.yml, nodes: [db1, db2, db3]}
client: {driver: raft-kv}
workload: {name: append, clients: 6, rate: 100/s, duration: 2m, timeout: 1s, stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - {full-disk: db1, for: 500ms}
      - {wait: 2s}
      - {power-loss: all, for: 500ms}
      - {wait: 3s}
      - kill: db3
        meanwhile:
          - {damage-files: {at: db3, files: "*.wal", how: flip-bit}}
      - {wait: 2s}
require: {refused: [db3]}
