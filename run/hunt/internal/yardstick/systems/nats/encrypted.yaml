name: nats-encrypted
cluster:
  runtime: process
  binary: /usr/sbin/nats-server
  nodes: 1
  ports: [client]
  command: --addr {{.Host}} --port {{.Port "client"}} --config {{.Data}}/nats.conf
  files:
    nats.conf: 'jetstream {store_dir: "{{.Data}}", key: "only-for-tests"}'
client: {driver: nats, options: {replicas: 1}}
