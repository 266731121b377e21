// Package storage keeps a node's Raft state on disk. A node that restarts must find its term, its
// vote and all entries that it has acknowledged, even after a power failure. So the package writes
// each change to a log and syncs it before the node answers.
//
// The log consists of segment files with checksummed records. One sync makes all records durable
// that have accumulated (group commit). Snapshots replace the oldest segments. The package knows
// records and files but not the Raft protocol.
package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"

	"schism/targetnode/raft"
)

// DefaultSegmentSize is the size at which a new segment file begins, unless Options changes it.
// Small segments waste little disk, because their space is reserved in advance. But each new
// segment costs two syncs.
const DefaultSegmentSize = 4 << 20

// Options configure a Log.
type Options struct {
	// Identity names the owner of the log. Open refuses a directory with another identity. A node that
	// starts with another node's log does not know its own promises.
	Identity string
	// SegmentSize is in bytes and reserved at once. A segment exceeds it by at most one batch. 0 means
	// DefaultSegmentSize.
	SegmentSize int64
	Defects     Defects // known bugs, all off in a correct log
}

// Log is an open write-ahead log with its newest snapshot. Only SaveSnapshot may run concurrently
// with another method.
type Log struct {
	fs   FS
	dir  string
	opts Options
	lock io.Closer

	file      File   // the last segment; earlier ones are never written again
	name      string // path of file, for errors
	seq       uint64 // number of file
	size      int64  // offset of the next record
	buf       []byte // records appended since the last Sync
	hardState raft.HardState
	last      position   // last entry of the log, including buf
	highest   raft.Index // highest index in the last segment
	closed    []segment  // all earlier segments
	covered   raft.Index // segments up to this entry are removed when buf is durable; 0: none
	err       error      // the first failed write or sync; it is final

	// BeforeRename, if set, is called when a snapshot is durable but does not have its final name yet.
	// SaveSnapshot treats its error like a failed rename.
	BeforeRename func(raft.Snapshot) error

	snapshots sync.Mutex // held while a snapshot is written
	saved     raft.Index // last entry of the newest snapshot
}

// segment is a complete segment, which is no longer written.
type segment struct {
	seq     uint64
	highest raft.Index // highest index in it; a snapshot that covers this entry replaces the segment
}

// Open opens the log in dir, which it creates if necessary, and returns the state that an earlier
// life left there. All of it is durable when Open returns, even if parts were not synced before.
// Open removes a torn record at the end, because no other node relied on it. Any other damage is a
// *DamageError.
func Open(fsys FS, dir string, opts Options) (*Log, Recovered, error) {
	if opts.Defects.IgnoresWriteErrors {
		fsys = careless{fsys}
	}
	if opts.Defects.NeverFsyncs {
		fsys = forgetful{fsys}
	}
	opts.SegmentSize = cmp.Or(opts.SegmentSize, DefaultSegmentSize)
	if err := fsys.MkdirAll(dir); err != nil {
		return nil, Recovered{}, fmt.Errorf("create the data directory: %w", err)
	}
	lock, err := fsys.Lock(filepath.Join(dir, lockName))
	if err != nil {
		return nil, Recovered{}, fmt.Errorf("lock the data directory: %w", err)
	}
	l := &Log{fs: fsys, dir: dir, opts: opts, lock: lock}
	found, unlogged, err := l.recover()
	// Always begin a new segment. To continue the recovered one would save a file per start. But then
	// torn records could also lie in the middle of a file, and all rules about them would have to
	// cover that.
	if err == nil {
		err = l.beginSegment()
	}
	if err == nil && unlogged != nil {
		l.Compact(unlogged.snapshot, unlogged.reset)
		err = l.Sync()
	}
	if err != nil {
		lock.Close()
		return nil, Recovered{}, err
	}
	return l, found, nil
}

// Append adds the hard state, unless it is nil, and then the entries to the next Sync. An entry
// replaces the entry at its index and all later ones.
func (l *Log) Append(hs *raft.HardState, entries []raft.Entry) {
	if hs != nil {
		l.hardState = *hs
		l.buf = appendHardState(l.buf, *hs)
	}
	for _, e := range entries {
		l.buf = appendEntry(l.buf, e)
		l.last = position{e.Index, e.Term}
		l.highest = max(l.highest, e.Index)
	}
}

// Compact notes a snapshot that SaveSnapshot has made durable. After the next Sync, the log begins
// after the snapshot's last entry, and segments that are no longer needed are removed. reset says
// that the log had no such entry, or a different one. Then the log is empty afterwards.
func (l *Log) Compact(s raft.Snapshot, reset bool) {
	to := position{s.Index, s.Term}
	l.buf = appendCompact(l.buf, to, reset)
	if reset {
		l.last = to
	}
	l.covered = s.Index
}

// Sync makes everything durable that was appended, with one write and one sync. An error is final
// and the node must stop. After a failed fsync, the kernel may mark the lost pages as clean. A
// second fsync then succeeds, although the data is lost (found by the PostgreSQL developers in
// 2018).
func (l *Log) Sync() error {
	if l.err != nil || len(l.buf) == 0 {
		return l.err
	}
	l.err = l.writeOut()
	if l.err != nil {
		return l.err
	}
	if l.size >= l.opts.SegmentSize {
		l.err = l.nextSegment()
		if l.err != nil {
			return l.err
		}
	}
	if l.covered > 0 {
		l.err = l.removeCovered()
	}
	return l.err
}

// removeCovered removes the oldest segments if a snapshot covers all their entries. It makes each
// removal durable before the next one. Otherwise a gap could remain between two segments, and look
// like a lost file.
func (l *Log) removeCovered() error {
	for len(l.closed) > 0 && l.closed[0].highest <= l.covered {
		name := filepath.Join(l.dir, segmentName(l.closed[0].seq))
		if err := l.fs.Remove(name); err != nil {
			return fmt.Errorf("remove a log segment that a snapshot covers: %w", err)
		}
		if err := l.fs.SyncDir(l.dir); err != nil {
			return fmt.Errorf("remove the log segment %s: %w", name, err)
		}
		l.closed = l.closed[1:]
	}
	l.covered = 0
	return nil
}

func (l *Log) writeOut() error {
	if _, err := l.file.WriteAt(l.buf, l.size); err != nil {
		return fmt.Errorf("write %d bytes at offset %d of %s: %w", len(l.buf), l.size, l.name, err)
	}
	if err := l.file.Sync(); err != nil {
		return fmt.Errorf("sync %s: %w", l.name, err)
	}
	l.size += int64(len(l.buf))
	l.buf = l.buf[:0]
	if cap(l.buf) > maxKeptBuffer {
		l.buf = nil
	}
	return nil
}

// maxKeptBuffer limits the memory that the log keeps after a large batch.
const maxKeptBuffer = 4 << 20

func (l *Log) nextSegment() error {
	if err := l.file.Close(); err != nil {
		return fmt.Errorf("close %s: %w", l.name, err)
	}
	l.closed = append(l.closed, segment{l.seq, l.highest})
	return l.beginSegment()
}

// beginSegment creates the next segment, and makes it durable before it receives records. The
// segment begins with the identity, the hard state and the last entry so far. So it can be read
// without the segments before it.
func (l *Log) beginSegment() error {
	l.seq++
	l.name = filepath.Join(l.dir, segmentName(l.seq))
	buf := appendSegmentHeader(nil, l.seq)
	buf = appendRecord(buf, recordIdentity, []byte(l.opts.Identity))
	buf = appendHardState(buf, l.hardState)
	buf = appendStart(buf, l.last)
	l.highest = 0
	f, err := l.fs.Create(l.name)
	if err != nil {
		return fmt.Errorf("create a log segment: %w", err)
	}
	if err := l.fillSegment(f, buf); err != nil {
		f.Close()
		return fmt.Errorf("create the log segment %s: %w", l.name, err)
	}
	l.file, l.size = f, int64(len(buf))
	return nil
}

func (l *Log) fillSegment(f File, start []byte) error {
	if err := f.Allocate(l.opts.SegmentSize); err != nil {
		return err
	}
	if _, err := f.WriteAt(start, 0); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	return l.fs.SyncDir(l.dir)
}

// Close makes all appended records durable, releases the unused space of the last segment, and
// unlocks the directory.
func (l *Log) Close() error {
	err := l.Sync()
	if err == nil {
		err = l.file.Truncate(l.size)
	}
	return errors.Join(err, l.file.Close(), l.lock.Close())
}
