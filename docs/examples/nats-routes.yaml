# NATS 2.15.3 does not connect its servers again while their links are slow. Two servers dial each
# other at the same time, and each closes the other's connection as a duplicate. nats-server must be
# on the PATH. In the control, the links are as slow, but the servers keep their connections:
#   --set 'nemesis=[{at: 2s, for: 60s, delay: {by: 400ms, links: all<->all}}]'
name: nats-routes
cluster:
  binary: nats-server
  nodes: 3
  ports: [client, route]
  command: >-
    --name {{.Node}} --addr {{.Host}} --port {{.Port "client"}} --jetstream --store_dir {{.Data}}
    --cluster_name test --cluster nats://{{.Addr "route"}} --routes {{list .Nodes "nats://{route}"}}
client: {driver: nats}
workload: {name: register, clients: 3, rate: 6/s, keys: 1, mix: {write: 1}, timeout: 5s, duration: 65s}
limits: {unavailable: 45s}
nemesis:
  - {at: 2s, for: 60s, delay: {by: 400ms, links: all<->all}}
  - {at: 8s, for: 1s, kill: all}
