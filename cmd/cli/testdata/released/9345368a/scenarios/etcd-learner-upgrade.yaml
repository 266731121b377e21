# schism adds each member as a learner, and promotes it. etcd 3.5 reads its members from the old
# store, and 3.6 from the new one, which lacks the promotions. The variants differ in the version
# that adds the members.
name: etcd-learner-upgrade
description: >-
  etcd 3.5.1 to 3.5.19 do not save the promotion of a learner for version 3.6. After the upgrade,
  two such members are learners again. That is one too many, and the upgraded member does not start.
source: https://github.com/etcd-io/etcd/issues/19557
cluster:
  runtime: docker
  nodes: 1
  spares: 2
  system: etcd
  upgrades:
    next: {version: 3.6.0}
workload:
  name: register
  clients: 6
  rate: 50/s
  duration: 10m # maximum
  stop: after-faults
  timeout: 2s
nemesis:
  - at: 1s
    sequence:
      - {add: [n2, n3]}
      - {upgrade: {to: next}}
      - {until: written, within: 30s}
require: {changes: 2}
variants:
  anomaly:
    cluster: {version: 3.5.19}
    expect: {verdict: invalid, anomalies: [crashed-node]}
  control:
    cluster: {version: 3.5.20}
