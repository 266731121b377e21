programs:
  oxia: {path: "cmd of github.com/oxia-db/oxia, commit 13900efe, built with -tags untested_go_version"}
  client: {package: ./_client, modules: [google.golang.org/protobuf@v1.36.12]}
bugs:
  marker:
    signs:
      - {anomalies: [no-recovery, unavailable, crashed-node], with: [any-power-loss], log: "unknown encoding sort type"}
  stale-read:
    signs:
      - {anomalies: [stale-read], with: [any-network|pause], without: [any-disk]}
  status-file:
    signs:
      - anomalies: [no-recovery, unavailable]
        with: [kill|restart|rolling-restart]
        without: [any-disk]
        log: "data server instance id mismatch"
  quick-restart:
    signs:
      - anomalies: [no-recovery]
        with: [kill|restart|rolling-restart]
        without: [any-disk]
        message: node is not leader
        unlogged: instance id mismatch|unknown encoding sort type # those bugs also leave no leader
  skipped-entry:
    signs:
      - {anomalies: [lost-write, stale-read], with: [disk-error], without: [any-power-loss], log: failed to append to wal}
