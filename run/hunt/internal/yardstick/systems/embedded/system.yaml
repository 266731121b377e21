findings: ../../../../../../configs/findings/embedded
programs:
  kv:
    package: ./_kv
    modules: [github.com/tidwall/buntdb@v1.3.2, github.com/dgraph-io/badger/v4@v4.9.6, github.com/akrylysov/pogreb@v0.10.2]
newer: ['cluster.maintenance={compact: {http: POST /compact}}']
bugs:
  buntdb-shrink:
    finding: buntdb-shrink
    signs:
      - {anomalies: [stale-read, lost-write], with: [maintain, any-power-loss], without: [disk-error]}
  buntdb-fsync:
    finding: buntdb-fsync
    signs:
      - {anomalies: [crashed-node], with: [disk-error, any-power-loss], log: invalid database}
      - {anomalies: [stale-read, lost-write], with: [disk-error, any-power-loss], without: [maintain]}
  badger-empty-file:
    finding: badger-empty-file
    set: [cluster.env.STORE=badger]
    signs:
      - {anomalies: [crashed-node], message: Create a new file}
  pogreb-gap:
    finding: pogreb-gap
    set: [cluster.env.STORE=pogreb]
    signs:
      - {anomalies: [lost-write, stale-read], without: [disk-error, shutdown], log: truncated segment}
  pogreb-close:
    finding: pogreb-close
    set: [cluster.env.STORE=pogreb]
    signs:
      - {anomalies: [crashed-node], with: [shutdown, any-power-loss]}
