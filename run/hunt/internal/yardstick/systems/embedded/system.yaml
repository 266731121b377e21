programs:
  buntdb: {package: ./_kv, modules: [github.com/tidwall/buntdb@v1.3.2]}
  badger: {package: ./_kv, modules: [github.com/dgraph-io/badger/v4@v4.9.6], tags: badger}
  pogreb: {package: ./_kv, modules: [github.com/akrylysov/pogreb@v0.10.2], tags: pogreb}
newer: ['cluster.maintenance={compact: {http: POST /compact}}']
bugs:
  buntdb-shrink:
    signs:
      - {anomalies: [stale-read, lost-write], with: [maintain, any-power-loss], without: [disk-error]}
  buntdb-fsync:
    signs:
      - {anomalies: [crashed-node], with: [disk-error, any-power-loss], log: invalid database}
      - {anomalies: [stale-read, lost-write], with: [disk-error, any-power-loss], without: [maintain]}
  badger-empty-file:
    set: [cluster.binary=./badger]
    signs:
      - {anomalies: [crashed-node], message: Create a new file}
  pogreb-gap:
    set: [cluster.binary=./pogreb]
    signs:
      - {anomalies: [lost-write, stale-read], without: [disk-error, shutdown], log: truncated segment}
  pogreb-close:
    set: [cluster.binary=./pogreb]
    signs:
      - {anomalies: [crashed-node], with: [shutdown, any-power-loss]}
