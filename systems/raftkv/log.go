package raftkv

import (
	"encoding/binary"
	"errors"
	"path"

	"schism/systems"
)

// The part of the log format that is needed to find the end of the log. A segment file has a
// header, then records, and then zeros. A record is
//
//	length of its content u32 | type u8 | 11 bytes | content | end mark u8
//
// The first records of a segment repeat the state at the end of the previous segment.
const (
	segmentHeader  = 20
	recordHeader   = 16
	recordEnd      = 0xE5
	recordBegins   = 4 // type of the last of these first records
	segmentPattern = "????????????????.wal"
)

// NewestLog returns the segment with the highest number. The names of segments are their numbers.
func (r *Store) NewestLog(files []string) (newest string) {
	for _, name := range files {
		if is, _ := path.Match(segmentPattern, name); is { // the pattern is valid
			newest = max(newest, name)
		}
	}
	return newest
}

// LastRecord reads the segment record by record. Those that repeat the previous segment do not
// count.
func (r *Store) LastRecord(segment []byte) (last systems.LogRecord, err error) {
	begun, found := false, false
	for at := int64(segmentHeader); ; {
		size := recordAt(segment, at)
		if size == 0 {
			break
		}
		if begun {
			found, last = true, systems.LogRecord{Offset: at, Byte: at + recordHeader + (size-recordHeader-1)/2}
		}
		begun = begun || segment[at+4] == recordBegins
		at += size
	}
	if !found {
		return last, errors.New("it has no records of its own yet")
	}
	return last, nil
}

// recordAt returns the length of the record at this offset, or 0 if there is no complete record.
func recordAt(segment []byte, at int64) int64 {
	if at+recordHeader > int64(len(segment)) {
		return 0
	}
	end := at + recordHeader + int64(binary.LittleEndian.Uint32(segment[at:]))
	if end >= int64(len(segment)) || segment[end] != recordEnd {
		return 0
	}
	return end + 1 - at
}
