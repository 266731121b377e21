debian: {nats-server: 2.9.10}
programs:
  nats-server-2.10.22:
    package: github.com/nats-io/nats-server/v2
    modules: [github.com/nats-io/nats-server/v2@v2.10.22]
  nats-server-2.10.23:
    package: github.com/nats-io/nats-server/v2
    modules: [github.com/nats-io/nats-server/v2@v2.10.23]
bugs:
  lost-key:
    plain: encrypted.yaml
    signs: # NATS does not fsync by default, so a power loss takes the same file
      - anomalies: [lost-write, stale-read, no-recovery, unavailable]
        with: [any-restart]
        without: [any-disk]
        log: Error .* stream metafile
  lost-stream:
    signs: # a leader that is cut off answers old values, as its manual says
      - {anomalies: [lost-write], with: [any-restart], without: [any-disk]}
