# For `schism hunt correct-zookeeper`, which must find nothing. docs/measurements.md has the results.
# ZooKeeper's reads may be stale, so the client writes before each one. It needs Python's kazoo.
name: correct-zookeeper
description: ZooKeeper with a write before each read, from which a hunt starts.
cluster:
  runtime: docker
  build: ./zookeeper
  nodes: 3
  ports: {client: 2181}
  command: /etc/zoo.cfg
  files:
    myid: "{{slice .Node 1}}"
    /etc/zoo.cfg: |
      dataDir={{.Data}}
      clientPort=2181
      maxClientCnxns=0
      admin.enableServer=false
      tickTime=500
      initLimit=20
      syncLimit=4
      {{range .Nodes}}server.{{slice .Name 1}}={{.}}:2888:3888
      {{end}}
    /etc/mode.sh: exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && grep ^Mode <&3
  ready: {command: bash /etc/mode.sh, within: 2m}
  leader: sh -c 'bash /etc/mode.sh | grep -q leader && echo {{.Node}}'
client: {exec: /usr/bin/python3 zookeeper.py}
workload: {name: register, clients: 6, rate: 50/s, timeout: 2s}
