# Starts the server of a node. The arguments are its settings. DATADIR is the folder of its data, and
# FIRST is set for the node that forms the Galera cluster, if there are several nodes.
set -eu

if [ ! -e "$DATADIR/created" ]; then
	rm -rf "$DATADIR"
	mariadb-install-db --datadir="$DATADIR" --user=mysql --skip-name-resolve
	touch "$DATADIR/created"
	sync "$DATADIR/created" "$DATADIR" # or a power loss would make the next start delete all data
	[ -z "$FIRST" ] || set -- "$@" --wsrep-new-cluster
fi
exec mariadbd --no-defaults --user=mysql --datadir="$DATADIR" --socket="$DATADIR/socket" "$@"
