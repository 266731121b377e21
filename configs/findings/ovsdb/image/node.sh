#!/bin/sh
# node.sh HOST PORT PEER [OTHERS...]: without OTHERS, creates the cluster.
host=$1 port=$2 peer=$3
shift 3
if [ -e kv.db ]; then
  :
elif [ $# = 0 ]; then
  ovsdb-tool create-cluster kv.db kv.ovsschema "$peer"
else
  ovsdb-tool join-cluster kv.db kv "$peer" "$@"
fi
# By itself, ovsdb-server compacts only after ten minutes. COMPACT is a shorter time, in seconds.
[ "$COMPACT" = 0 ] || while sleep "$COMPACT"; do
  ovs-appctl -vsyslog:off -T 2 -t "$PWD/ctl" ovsdb-server/compact kv
done >/dev/null 2>&1 &
exec ovsdb-server -vsyslog:off --unixctl="$PWD/ctl" --remote="ptcp:$port:$host" kv.db
