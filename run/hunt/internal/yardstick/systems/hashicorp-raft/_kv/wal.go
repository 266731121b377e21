//go:build wal

package main

import wal "github.com/hashicorp/raft-wal"

func open(dir string) (*wal.WAL, error) { return wal.Open(dir, wal.WithSegmentSize(1<<20)) }
