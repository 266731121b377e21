//go:build !wal

package main

import (
	"path/filepath"

	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

func open(dir string) (*boltdb.BoltStore, error) {
	return boltdb.NewBoltStore(filepath.Join(dir, "raft.db"))
}
