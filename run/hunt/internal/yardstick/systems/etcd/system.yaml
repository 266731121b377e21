debian: {etcd-server: 3.4.23}
programs:
  etcd-3.5.2: {package: go.etcd.io/etcd/server/v3, modules: [go.etcd.io/etcd/server/v3@v3.5.2]}
  etcd-3.5.5: {package: go.etcd.io/etcd/server/v3, modules: [go.etcd.io/etcd/server/v3@v3.5.5]}
  etcd-3.5.16: {package: go.etcd.io/etcd/server/v3, modules: [go.etcd.io/etcd/server/v3@v3.5.16]}
bugs:
  early-answer:
    set: [cluster.binary=./etcd-3.5.2, cluster.nodes=1]
    signs: &missing # one member can also skip a write, but that is much rarer
      - anomalies: [lost-write, stale-read, reordered, non-linearizable, offset-conflict]
        with: [any-restart]
  skipped-write:
    set: [cluster.binary=./etcd-3.5.2]
    signs: *missing
  compacted-delete:
    aside: true
    set: [client.options.compact=true]
    signs:
      - {anomalies: [skipped-record], message: delete}
  torn-record:
    aside: true
    set: [cluster.binary=./etcd-3.5.5]
    signs:
      - {anomalies: [crashed-node, no-recovery], log: max entry size limit exceeded}
