#!/bin/sh
# node.sh NAME HOST PEERS: runs etcd and Patroni. PostgreSQL refuses root, so Patroni runs as postgres.
chmod o+x .. ../.. # a disk that can fail adds a folder
chown postgres . patroni.yml
etcd --name "$1" --data-dir etcd --logger zap --log-level error --initial-cluster "$3" \
  --listen-client-urls "http://$2:2379" --advertise-client-urls "http://$2:2379" \
  --listen-peer-urls "http://$2:2380" --initial-advertise-peer-urls "http://$2:2380" &
HOME=$PWD exec setpriv --reuid postgres --regid postgres --clear-groups patroni patroni.yml
