# InnoDB releases the locks of a transaction before it writes the commit to its log. With a
# synchronous binary log, the commit is durable before that.
name: early-read
description: >-
  In MariaDB 10.11, a serializable transaction can read what another one has not yet written to the
  disk. If the server is killed then, the write that was read never happened.
source: https://github.com/MariaDB/server/blob/10.11/storage/innobase/trx/trx0trx.cc
cluster:
  runtime: process
  binary: ./node.sh
  name: MariaDB
  nodes: 1
  ports: [client]
  command: '{{.Data}} --bind-address={{.Host}} --port={{.Port "client"}}'
  ready: {within: 3m}
client: {driver: mysql}
workload: {name: register, clients: 2, rate: 10/s, keys: 1, mix: {write: 1}, timeout: 10s, duration: 15m,
  stop: after-faults}
nemesis:
  - at: 1s
    times: 3
    sequence:
      - {ask: {f: write, key: first, at: n1}}
      - {ask: {f: write, key: second, at: n1}}
      - slow-disk: {at: n1, by: 2s}
        meanwhile:
          - {ask: {f: write, key: first, at: n1, background: true}}
          - {wait: 300ms}
          - {ask: {f: write, key: second, at: n1, background: true}} # it waits for the fsync of the first
          - {wait: 500ms}
          - {ask: {f: read, key: second, at: n1}}
          - {kill: n1, for: 100ms}
      - {until: written, within: 1m}
      - {ask: {f: read, key: second, at: n1}}
variants:
  anomaly:
    expect: {verdict: invalid, allow: [lost-write, stale-read, reordered, non-linearizable]}
  control:
    cluster:
      command: '{{.Data}} --bind-address={{.Host}} --port={{.Port "client"}} --log-bin=log --sync-binlog=1'
