#!/bin/sh
# ctl.sh leader | list | compact | kick PEER: asks the ovsdb-server in this folder.
ctl() { ovs-appctl -vsyslog:off -T 2 -t "$PWD/ctl" "$@"; }
if [ "$1" = kick ]; then
  ctl cluster/kick kv "$2"
  exit
elif [ "$1" = compact ]; then
  ctl ovsdb-server/compact kv
  exit
fi
status=$(ctl cluster/status kv) || exit 1
case $1 in
leader)
  echo "$status" |
    awk -F'[ ()]+' '/^Leader:/ {l = $2} / at tcp:/ && ($2 == l || l == "self" && $6 == "self") {print substr($5, 5)}'
  ;;
list)
  echo "$status" | grep -q '^Status: cluster member' &&
    echo "$status" | awk -F'[ ()]+' '/ at tcp:/ {print substr($5, 5)}'
  ;;
esac
