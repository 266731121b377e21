# Every fault of the schedule strikes services of a compose file. With reads that ask no majority,
# the partition shows stale reads.
name: compose
cluster:
  compose: docker-compose.yml
  nodes: [db1, db2, db3]
  leader: # asks the node itself
    - bash
    - -c
    - |
      exec 3<>/dev/tcp/127.0.0.1/7001
      printf 'GET /status HTTP/1.0\r\n\r\n' >&3
      sed -n 's/.*"leader":"\([^"]*\)".*/\1/p' <&3
client: {driver: raft-kv}
workload: {name: append, clients: 6, rate: 100/s, duration: 5m, timeout: 500ms, stop: after-faults}
nemesis:
  - at: 1s
    sequence:
      - partition: [leader, rest]
        name: cut
        meanwhile: # the clients of the old leader may all hang in appends, so the schedule reads there
          - {until: leader changed, within: 1m}
          - ask: {f: append, key: x, at: leader, retry: same-identity, timeout: 20s, expect: ok}
          - ask: {f: read, key: x, at: nodes of cut, timeout: 3s}
      - {until: leader, within: 1m}
      - {kill: leader, for: 300ms}
      - {pause: db3, for: 300ms}
      - {full-disk: db1, for: 300ms}
      - {until: leader, within: 1m}
      - {power-loss: all, for: 300ms}
      - {until: leader, within: 1m}
      - {wait: 1s}
      - kill: db3
        meanwhile:
          - {damage-files: {at: db3, files: "*.wal", how: flip-bit}}
require: {refused: [db3]}
