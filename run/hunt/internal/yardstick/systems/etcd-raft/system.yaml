programs:
  kv-3.1.0:
    package: ./_kv
    modules:
      - github.com/coreos/etcd@v3.1.0+incompatible
      - &bolt go.etcd.io/bbolt@v1.3.11
      - &gogo github.com/gogo/protobuf@v1.3.2
      - &proto github.com/golang/protobuf@v1.5.4
      - &net golang.org/x/net@v0.40.0
      - &sys golang.org/x/sys@v0.37.0
    tags: coreos
  kv-3.2.0:
    package: ./_kv
    modules: [github.com/coreos/etcd@v3.2.0+incompatible, *bolt, *gogo, *proto, *net, *sys]
    tags: coreos
  kv-3.3.27:
    package: ./_kv
    modules: [github.com/coreos/etcd@v3.3.27+incompatible, *bolt, *gogo, *proto, *sys]
    tags: coreos
  kv-3.6.0: {package: ./_kv, modules: [go.etcd.io/raft/v3@v3.6.0, *bolt, *sys]}
bugs:
  early-read:
    set: [cluster.binary=./kv-3.1.0]
    signs:
      - anomalies: &stale [stale-read, reordered, non-linearizable, read-your-writes, monotonic-reads]
  pre-vote:
    set: [cluster.binary=./kv-3.2.0, cluster.env.PREVOTE=true]
    signs:
      - {anomalies: [unavailable, no-recovery], log: ignored a MsgPreVoteResp message with lower term}
  repeated-read:
    set: [cluster.env.PREVOTE=true, cluster.env.READ_ID=same]
    signs:
      - anomalies: *stale
  single-node:
    set: [cluster.binary=./kv-3.3.27, cluster.nodes=1]
    signs:
      - {anomalies: [lost-write, stale-read, dirty-read, reordered, non-linearizable], with: [any-restart]}
