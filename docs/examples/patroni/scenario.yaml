# Patroni 4.1.4 loses acknowledged commits if a new primary dies right after its promotion, and the
# old primary returns: see ../../bugs/patroni-quorum.md. It is a race, so a run may miss it. In the
# control, the new primary lives for eight seconds.
#
# It needs root, patroni on the PATH, and Debian's packages postgresql-15 and etcd-server.
name: patroni
cluster:
  runtime: process
  binary: ./node.sh
  name: Patroni
  version: 4.1.4
  nodes: 3
  ports: {client: 5432, rest: 8008, etcd: 2379, peer: 2380}
  command: '{{.Node}} {{.Host}} {{list .Nodes "{name}=http://{peer}"}}'
  files:
    patroni.yml: |
      scope: test
      name: {{.Node}}
      restapi: {listen: "{{.Addr "rest"}}", connect_address: "{{.Addr "rest"}}"}
      etcd3: {hosts: "{{list .Nodes "{etcd}"}}"}
      bootstrap:
        dcs:
          ttl: 20
          loop_wait: 2
          retry_timeout: 5
          synchronous_mode: quorum
          synchronous_mode_strict: true
          postgresql: {use_pg_rewind: true, parameters: {max_connections: 300, shared_buffers: 16MB}}
        initdb: [data-checksums]
      postgresql:
        listen: "{{.Addr "client"}}"
        connect_address: "{{.Addr "client"}}"
        data_dir: {{.Data}}/pg
        bin_dir: /usr/lib/postgresql/15/bin
        pgpass: {{.Data}}/pgpass
        authentication: {superuser: {username: postgres}, replication: {username: replicator}}
        parameters: {unix_socket_directories: ""}
        pg_hba: [host all all 0.0.0.0/0 trust, host replication all 0.0.0.0/0 trust]
  ready: {http: rest/health, within: 2m}
  leader: {http: GET /patroni, port: rest, leads: .role == primary}
client: {driver: postgres}
workload: {name: register, clients: 6, rate: 100/s, duration: 10m, timeout: 2s, stop: after-faults}
variants:
  anomaly:
    nemesis:
      - sequence:
          - {until: written, within: 1m}
          - {wait: 5s}
          - kill: leader
            name: first
            meanwhile:
              - {until: {log: "ready to accept connections"}, within: 90s, name: heir}
              - {until: written, within: 30s}
              - kill: nodes of heir
                meanwhile: [{end: first}, {wait: 35s}]
    expect: {verdict: invalid, allow: [lost-write, stale-read, non-linearizable]}
  control:
    nemesis:
      - sequence:
          - {until: written, within: 1m}
          - {wait: 5s}
          - kill: leader
            name: first
            meanwhile:
              - {until: {log: "ready to accept connections"}, within: 90s, name: heir}
              - {until: written, within: 30s}
              - {wait: 8s}
              - kill: nodes of heir
                meanwhile: [{end: first}, {wait: 35s}]
