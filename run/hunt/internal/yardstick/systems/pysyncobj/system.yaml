findings: ../../../../../../configs/findings/pysyncobj
debian: {python3-pysyncobj: 0.3.11}
bugs:
  snapshot:
    finding: pysyncobj-snapshot
    signs:
      - anomalies: &lost [lost-write, stale-read, dirty-read, reordered, diverged, non-linearizable,
          incompatible-order, resurrected, read-your-writes, monotonic-reads]
        with: [any-network|pause]
        without: [any-restart]
  term:
    finding: pysyncobj-term
    # The other bug has the same anomalies, so this one has a hunt without snapshots.
    set:
      - cluster.command=--http {{.Addr "client"}} --raft {{.Addr "peer"}} --peers {{list .Peers "{peer}"}} --compact 1000000
    signs:
      - {anomalies: *lost, with: [any-network|pause, kill|restart|rolling-restart], without: [any-disk]}
