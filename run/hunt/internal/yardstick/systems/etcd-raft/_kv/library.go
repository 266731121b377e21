//go:build !coreos

package main

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// The library under the import path that it has since version 3.6.
type (
	config        = raft.Config
	entry         = raftpb.Entry
	hardState     = raftpb.HardState
	memoryStorage = raft.MemoryStorage
	message       = raftpb.Message
	node          = raft.Node
	readState     = raft.ReadState
	snapshot      = raftpb.Snapshot
)

const msgProp, msgSnap, snapshotFinish = raftpb.MsgProp, raftpb.MsgSnap, raft.SnapshotFinish

var restartNode, newMemoryStorage = raft.RestartNode, raft.NewMemoryStorage

func voters(ids []uint64) raftpb.ConfState { return raftpb.ConfState{Voters: ids} }
