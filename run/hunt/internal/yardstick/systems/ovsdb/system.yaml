findings: ../../../../../../configs/findings/ovsdb
debian: {openvswitch-common: 3.1.0}
newer: ['cluster.maintenance={compact: ./image/ctl.sh compact}', cluster.members.async=true]
bugs:
  compact:
    finding: ovsdb-compact
    signs:
      - {anomalies: [crashed-node], message: "(?i)segmentation fault|SIGSEGV", without: [any-disk]}
  twice:
    finding: ovsdb-twice
    signs:
      - anomalies: [duplicate-apply, stale-read, non-linearizable]
        with: [any-network|pause]
        without: [any-disk]
