package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"strconv"
	"strings"

	"schism/targetnode/raft"
)

const (
	segmentSuffix = ".wal"
	segmentMagic  = "SCHISMW1"
	// segment header: magic [8] | sequence number u64 | CRC of these 16 bytes u32
	segmentHeaderSize = 20
)

func segmentName(seq uint64) string { return fmt.Sprintf("%016x%s", seq, segmentSuffix) }

func appendSegmentHeader(buf []byte, seq uint64) []byte {
	start := len(buf)
	buf = append(buf, segmentMagic...)
	buf = binary.LittleEndian.AppendUint64(buf, seq)
	return binary.LittleEndian.AppendUint32(buf, crc32.Checksum(buf[start:], castagnoli()))
}

// segments returns the numbers of the segment files in dir, which must be consecutive. The first
// ones may be missing if a snapshot has replaced them; readSegments checks that.
func segments(fsys FS, dir string) ([]uint64, error) {
	names, err := fsys.List(dir)
	if err != nil {
		return nil, fmt.Errorf("list the data directory: %w", err)
	}
	var seqs []uint64
	for _, name := range names {
		base, isSegment := strings.CutSuffix(name, segmentSuffix)
		if !isSegment {
			continue
		}
		seq, err := strconv.ParseUint(base, 16, 64)
		if err != nil || seq == 0 || segmentName(seq) != name {
			return nil, fmt.Errorf("%s: not the name of a log segment; move it out of the data directory",
				filepath.Join(dir, name))
		}
		if n := len(seqs); n > 0 && seq != seqs[n-1]+1 {
			return nil, fmt.Errorf("%s is missing: %s follows %s", filepath.Join(dir, segmentName(seqs[n-1]+1)), name,
				segmentName(seqs[n-1]))
		}
		seqs = append(seqs, seq)
	}
	return seqs, nil
}

// contents is the log according to the records read so far.
type contents struct {
	begun     bool // a segment has said where the log begins
	hardState raft.HardState
	covered   raft.Index // last entry of the snapshot that the log knows
	base      position   // the entry before entries[0]
	entries   []raft.Entry
}

// position identifies an entry of the log.
type position struct {
	index raft.Index
	term  raft.Term
}

func (c *contents) last() position {
	if n := len(c.entries); n > 0 {
		return position{c.entries[n-1].Index, c.entries[n-1].Term}
	}
	return c.base
}

// termAt returns the term of the entry at i, or 0 if there is none.
func (c *contents) termAt(i raft.Index) raft.Term {
	switch {
	case i == c.base.index:
		return c.base.term
	case i < c.base.index || i > c.last().index:
		return 0
	}
	return c.entries[i-c.base.index-1].Term
}

// begin processes the start of a segment, which names the last entry before it. The entries before
// the oldest segment are gone. Each later segment must continue where the one before it ended.
func (c *contents) begin(last position) error {
	switch {
	case !c.begun:
		c.begun, c.base = true, last
	case last != c.last():
		return fmt.Errorf("the log ends at entry %d of term %d here, but the next segment continues it from entry %d of "+
			"term %d on",
			c.last().index, c.last().term, last.index, last.term)
	}
	return nil
}

// add puts an entry into the log, and removes all entries from its index on. The index may be
// before the beginning of the oldest segment, in a part that a snapshot has covered since.
func (c *contents) add(e raft.Entry) error {
	switch last := c.last().index; {
	case e.Index <= c.covered:
		return fmt.Errorf("entry %d, which a snapshot has covered up to entry %d", e.Index, c.covered)
	case e.Index > last+1:
		return fmt.Errorf("entry %d follows entry %d", e.Index, last)
	case e.Index <= c.base.index:
		c.base, c.entries = position{index: e.Index - 1}, nil
	}
	c.entries = append(c.entries[:e.Index-c.base.index-1], e)
	return nil
}

// compact removes the entries that a snapshot covers. With reset, it removes all entries.
func (c *contents) compact(to position, reset bool) error {
	if last := c.last().index; !reset && to.index > last {
		return fmt.Errorf("a snapshot of entry %d does not fit a log that ends at entry %d", to.index, last)
	}
	c.covered = to.index
	switch {
	case reset:
		c.entries = nil
	case to.index >= c.base.index:
		c.entries = append([]raft.Entry(nil), c.entries[to.index-c.base.index:]...)
	default:
		return nil // a newer snapshot has already replaced the oldest segments
	}
	c.base = to
	return nil
}

// segmentReader adds the records of one segment to the contents of the segments before it.
type segmentReader struct {
	name     string
	seq      uint64
	identity string
	found    *contents
	whole    bool       // its beginning is complete, so its records are valid
	gap      bool       // it does not continue where the segments before it end
	highest  raft.Index // highest index in it
}

// read returns the end of the last complete record. errTorn means that a part of another record
// follows.
func (r *segmentReader) read(data []byte) (int64, error) {
	header := appendSegmentHeader(nil, r.seq)
	if !bytes.HasPrefix(data, header) {
		if tornPrefix(data, header) || tornMiddle(data, 0) {
			return 0, errTorn
		}
		return 0, &DamageError{r.name, 0, "not the header of this log segment"}
	}
	at := segmentHeaderSize
	for {
		kind, payload, size, err := nextRecord(data[at:])
		switch {
		case err == errEnd:
			return int64(at), nil
		case err == errTorn, err != nil && tornMiddle(data, at):
			return int64(at), errTorn
		case err == nil:
			err = r.take(kind, payload)
		}
		if errors.As(err, new(*IdentityError)) {
			return 0, err
		}
		if err != nil {
			return int64(at), &DamageError{r.name, int64(at), err.Error()}
		}
		at += size
	}
}

func (r *segmentReader) take(kind recordType, payload []byte) error {
	switch kind {
	case recordIdentity:
		if string(payload) != r.identity {
			return &IdentityError{File: r.name, Owner: string(payload), Opener: r.identity}
		}
	case recordHardState:
		hs, err := decodeHardState(payload)
		if err != nil {
			return err
		}
		r.found.hardState = hs
	case recordStart:
		last, err := decodeStart(payload)
		if err != nil {
			return err
		}
		r.whole = true
		err = r.found.begin(last)
		r.gap = err != nil
		return err
	case recordCompact:
		to, reset, err := decodeCompact(payload)
		if err != nil {
			return err
		}
		return r.found.compact(to, reset)
	case recordEntry:
		e, err := decodeEntry(payload)
		if err != nil {
			return err
		}
		r.highest = max(r.highest, e.Index)
		return r.found.add(e)
	default:
		return fmt.Errorf("a record of type %d, which this version does not know here", kind)
	}
	return nil
}
