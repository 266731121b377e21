programs:
  kv-1.1.0:
    package: ./_kv
    modules:
      - github.com/hashicorp/raft@v1.1.0
      - &store github.com/hashicorp/raft-boltdb/v2@v2.3.0
      - &bolt go.etcd.io/bbolt@v1.3.11
  kv-1.1.1: {package: ./_kv, modules: [github.com/hashicorp/raft@v1.1.1, *store, *bolt]}
  kv-1.2.0: {package: ./_kv, modules: [github.com/hashicorp/raft@v1.2.0, *store, *bolt]}
  kv-1.3.1: {package: ./_kv, modules: [github.com/hashicorp/raft@v1.3.1, *store, *bolt]}
  kv-1.3.6: {package: ./_kv, modules: [github.com/hashicorp/raft@v1.3.6, *store, *bolt]}
  kv-1.7.2: {package: ./_kv, modules: [github.com/hashicorp/raft@v1.7.2, *store, *bolt]}
  kv-wal-0.4.0:
    package: ./_kv
    modules: [github.com/hashicorp/raft@v1.7.2, github.com/hashicorp/raft-wal@v0.4.0, *bolt]
    tags: wal
  kv-wal-0.4.1:
    package: ./_kv
    modules: [github.com/hashicorp/raft@v1.7.2, github.com/hashicorp/raft-wal@v0.4.1, *bolt]
    tags: wal
newer:
  - |-
    cluster.transfer={http: 'POST /transfer/{{.Member.Name}}/{{.Member.Addr "peer"}}'}
  - 'cluster.maintenance={snapshot: {http: POST /snapshot}}'
bugs:
  nonvoter:
    plain: replicas.yaml
    signs:
      - anomalies: [stale-read, reordered, non-linearizable, read-your-writes, monotonic-reads]
        with: [any-network]
        without: [pause] # after a pause, VerifyLeader can take an old answer in every version
  failed-transfer: # a hunt needs cluster.transfer for this, which schism 9345368a does not load
    set: [cluster.binary=./kv-1.3.6]
    signs:
      - {anomalies: [unavailable, no-recovery], with: [transfer]}
  aside-1:
    aside: true
    set: [cluster.binary=./kv-wal-0.4.0]
    signs:
      - {anomalies: [crashed-node, no-recovery], log: sealed segment has no index block}
  aside-2:
    aside: true
    signs:
      - anomalies: [unavailable, no-recovery]
        with: [add|replace]
        log: rejecting (pre-)?vote request since node is not in configuration
  aside-3:
    aside: true
    set: [cluster.binary=./kv-1.2.0, cluster.env.CACHE=512]
    signs:
      - {anomalies: [crashed-node], with: [disk-error|full-disk|broken-disk], log: "panic: log not found"}
