package main

import (
	"encoding/binary"
	"errors"
	"path/filepath"

	"go.etcd.io/bbolt"
)

var stateKey, snapshotKey = []byte("state"), []byte("snapshot")

// disk keeps the library's storage in a file, which each change updates in one transaction.
type disk struct {
	db     *bbolt.DB
	memory *memoryStorage
	state  hardState
}

// open loads the file. A new node begins with an empty snapshot that lists the members.
func open(dir string, members []uint64) *disk {
	d := &disk{db: check(bbolt.Open(filepath.Join(dir, "raft.db"), 0o600, nil)), memory: newMemoryStorage()}
	snap := snapshot{Data: []byte("{}")}
	snap.Metadata.Index, snap.Metadata.Term, snap.Metadata.ConfState = 1, 1, voters(members)
	d.state = hardState{Term: 1, Commit: 1}
	d.update(func(meta, log *bbolt.Bucket) error {
		if data := meta.Get(snapshotKey); data != nil {
			snap = snapshot{}
			must(snap.Unmarshal(data))
		}
		must(errors.Join(d.state.Unmarshal(meta.Get(stateKey)), d.memory.ApplySnapshot(snap)))
		return log.ForEach(func(_, data []byte) error {
			var e entry
			must(e.Unmarshal(data))
			return d.memory.Append([]entry{e})
		})
	})
	must(d.memory.SetHardState(d.state))
	return d
}

func (d *disk) snapshot() snapshot { return check(d.memory.Snapshot()) }

// save writes nothing if only the commit index has changed: Raft does not need that on the disk.
func (d *disk) save(state hardState, snap snapshot, entries []entry) {
	old, installs := d.state, snap.Metadata.Index > 0
	if state.Term > 0 {
		d.state = state
	}
	if !installs && len(entries) == 0 && d.state.Term == old.Term && d.state.Vote == old.Vote {
		return
	}
	d.update(func(meta, log *bbolt.Bucket) error {
		if installs {
			must(errors.Join(meta.Put(snapshotKey, check(snap.Marshal())), d.memory.ApplySnapshot(snap)))
			remove(log, 0, 1<<63)
		}
		if len(entries) > 0 {
			remove(log, entries[0].Index, 1<<63)
		}
		for _, e := range entries {
			must(log.Put(key(e.Index), check(e.Marshal())))
		}
		return d.memory.Append(entries)
	})
}

// compact replaces the entries up to index with a snapshot. The last 100 stay in memory.
func (d *disk) compact(index uint64, data []byte) {
	snap := check(d.memory.CreateSnapshot(index, nil, data))
	d.update(func(meta, log *bbolt.Bucket) error {
		remove(log, 0, index)
		return meta.Put(snapshotKey, check(snap.Marshal()))
	})
	must(d.memory.Compact(index - 100))
}

func (d *disk) update(change func(meta, log *bbolt.Bucket) error) {
	must(d.db.Update(func(tx *bbolt.Tx) error {
		meta := check(tx.CreateBucketIfNotExists([]byte("meta")))
		must(change(meta, check(tx.CreateBucketIfNotExists([]byte("log")))))
		return meta.Put(stateKey, check(d.state.Marshal()))
	}))
}

func remove(log *bbolt.Bucket, first, last uint64) {
	for {
		found, _ := log.Cursor().Seek(key(first))
		if found == nil || binary.BigEndian.Uint64(found) > last {
			return
		}
		must(log.Delete(found))
	}
}

func key(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }
