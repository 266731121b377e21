# The window for the bug is open while a member executes a transaction. With the option scan, the
# members do so nearly all the time. The variants differ in the version alone.
name: etcd-kill
description: >-
  A member of etcd 3.5.0 to 3.5.2 that is killed under load can skip a write forever. It had marked
  the write as applied on its disk before it applied it. After the restart, the member answers even
  linearizable reads without the write, which the others have.
source: https://github.com/etcd-io/etcd/issues/13766
cluster:
  runtime: docker
  nodes: 3
  system: etcd
client:
  options: {scan: true}
workload:
  name: set
  clients: 30
  keys: 1
  duration: 10m # maximum
  stop: after-faults
  timeout: 5s
  mix: {append: 1} # the set is read at the end, through every member
nemesis:
  - {at: 8s, every: 6s, times: 8, for: 100ms, kill: one}
variants:
  anomaly:
    cluster: {version: 3.5.2}
    expect: {verdict: invalid, allow: [lost-write, stale-read]}
  control:
    cluster: {version: 3.5.3}
