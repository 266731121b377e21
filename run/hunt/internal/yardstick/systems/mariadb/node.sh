#!/bin/sh
# Starts a server in the folder $1, with the other arguments as its settings.
set -eu

data=$1
shift
set -- --no-defaults --user="$(id -un)" --datadir="$data/db" --innodb-log-file-size=8M --skip-name-resolve "$@"
if [ ! -e "$data/created" ]; then
	mariadb-install-db "$1" "$2" "$3" "$4" "$5"
	touch "$data/created"
	sync "$data/created" "$data"/db/*/*
fi
exec /usr/sbin/mariadbd "$@" --socket=socket --skip-grant-tables
