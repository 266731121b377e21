// Package offsets judges logs and watches. Both give each change of a key a number, its offset or
// revision, and let consumers read the changes from a number on.
//
// Numbers may have gaps. So a consumer skips a record only if that record is known: its change was
// acknowledged with this number, or some consumer got it. A record after the last one that a
// consumer got may still come. It is lost only if the final reads do not get it.
//
// Numbers follow real time: a change gets a higher one than any that was shown before it began.
package offsets

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// Log judges every key as a log: send a value and get its offset, poll from an offset.
func Log(l checker.Limits) checker.Checker { return promise(l, "offset") }

// Watch judges the events of every key: write or delete and get the revision, watch from a
// revision.
func Watch(l checker.Limits) checker.Checker { return promise(l, "revision") }

func promise(l checker.Limits, number string) checker.Checker {
	return engine.Promise{
		Limits: l, Title: "offsets",
		Kept: "each " + number + " has one value, and consumers get the values in order, once and without a gap",
		Judge: func(k *checker.Key) ([]*engine.Finding, string) {
			s := &stream{number: number, records: make(map[int64]*record), values: make(map[string]*value)}
			if err := s.judge(k.Ops); err != nil {
				return s.found, err.Error()
			}
			return s.found, ""
		},
		Tests: func(o *history.Operation) bool {
			records, _ := history.SplitList(o.Output)
			return history.TraitsOf(o.F).Reads && len(records) > 0
		},
		Untested: "No consumer got a record.",
	}
}

// stream is what a history says about one key.
type stream struct {
	number  string // "offset" or "revision"
	records map[int64]*record
	values  map[string]*value
	offsets []int64 // of all records, in order
	found   engine.Findings
}

// record is what is known about one offset.
type record struct {
	history.Record
	acked  *history.Operation // the change that got this offset
	polled *history.Operation // of the reads that showed it, the one that ended first
}

// witness returns the operation that showed the record first.
func (r *record) witness() *history.Operation {
	if r.acked == nil || r.polled != nil && r.polled.Return < r.acked.Return {
		return r.polled
	}
	return r.acked
}

// value is what is known about one value. That of all deletes is nil.
type value struct {
	changes    int                  // that may have stored it
	unnumbered []*history.Operation // those of them whose offset is unknown, in the order of their calls
	failed     *history.Operation   // a change that certainly did not
	records    int
	first      *record
}

func (s *stream) value(v history.Value) *value {
	v = history.Canonical(v)
	known := s.values[string(v)]
	if known == nil {
		known = new(value)
		s.values[string(v)] = known
	}
	return known
}

// judge returns an error if the key is undecided.
func (s *stream) judge(ops []*history.Operation) error {
	var changes, reads []*history.Operation
	for _, o := range ops {
		if history.TraitsOf(o.F).Reads {
			if o.Outcome == history.OK {
				reads = append(reads, o)
			}
			continue
		}
		switch v := s.value(o.Input); {
		case o.Outcome == history.Fail || deletedNothing(o):
			v.failed = o
		case o.Outcome == history.OK && !history.IsNil(o.Output):
			v.changes++
			changes = append(changes, o)
		default:
			v.changes++
			v.unnumbered = append(v.unnumbered, o)
		}
	}
	if err := s.acknowledged(changes); err != nil {
		return err
	}
	if err := each(reads, s.noteRecords); err != nil {
		return err
	}
	s.offsets = slices.Sorted(maps.Keys(s.records))
	_ = each(reads, s.checkOrder) // they were parsed before
	s.checkTimes()
	s.checkPassed(ops)
	return s.checkFinal(reads)
}

// deletedNothing reports whether a delete answered that it changed nothing. After a retry that
// answer says nothing about the earlier attempts.
func deletedNothing(o *history.Operation) bool {
	return o.F == history.Delete && o.Outcome == history.OK && history.IsNil(o.Output) && o.Attempts() < 2
}

// poll is a read that succeeded.
type poll struct {
	*history.Operation
	from    int64
	placed  bool // from is known
	records []history.Record
}

func parse(o *history.Operation) (p poll, err error) {
	p = poll{Operation: o, placed: !history.IsNil(o.Input)}
	if p.records, err = history.SplitRecords(o.Output); err == nil && p.placed {
		p.from, err = history.Whole(o.Input)
	}
	return p, err
}

// each parses the reads one by one: all their records together may not fit into memory.
func each(reads []*history.Operation, do func(poll)) error {
	for _, o := range reads {
		p, err := parse(o)
		if err != nil {
			return fmt.Errorf("event %d: %w", o.Call, err)
		}
		do(p)
	}
	return nil
}

// acknowledged notes the offsets that changes got.
func (s *stream) acknowledged(changes []*history.Operation) error {
	last := make(map[history.Process]record)
	for _, o := range changes {
		offset, err := history.Whole(o.Output)
		if err != nil {
			return fmt.Errorf("event %d: %w", o.Call, err)
		}
		now := record{Offset: offset, Value: o.Input, acked: o}
		known := s.note(now.Record, o)
		if other := known.acked; other != nil { // of two deletes, for example
			s.found.Add(checker.OffsetConflict, "each change has its own "+s.number+".", func() string {
				return s.show(now.Record, o) + ", although " + s.show(known.Record, other)
			}, o, other)
		}
		known.acked = o
		if before, known := last[o.Process]; known && before.Offset > offset { // in one transaction, too
			s.found.Add(checker.OutOfOrder, "the changes of one client keep their order.", func() string {
				return s.show(now.Record, o) + ", although before that " + s.show(before.Record, before.acked)
			}, o, before.acked)
		}
		last[o.Process] = now
	}
	return nil
}

func (s *stream) noteRecords(p poll) {
	for _, r := range p.records {
		known := s.note(r, p.Operation)
		if known.polled == nil || p.Return < known.polled.Return {
			known.polled = p.Operation
		}
	}
}

// note adds a record that an operation showed, and returns what is known about it.
func (s *stream) note(r history.Record, by *history.Operation) *record {
	known := s.records[r.Offset]
	if known != nil && history.Text(known.Value) == history.Text(r.Value) {
		return known
	}
	now := &record{Record: r}
	despite := func(other *record) func() string {
		return func() string { return s.show(r, by) + ", although " + s.show(other.Record, other.witness()) }
	}
	if known != nil {
		s.found.Add(checker.OffsetConflict, "one "+s.number+" has one value, for ever.", despite(known), by,
			known.witness())
		return now
	}
	s.records[r.Offset] = now
	v := s.value(r.Value)
	switch v.records++; {
	case v.changes == 0:
		s.found.Add(checker.DirtyRead, "no operation can have stored this value.", func() string {
			switch {
			case v.failed == nil:
				return s.show(r, by) + ", which no client sent"
			case v.failed.Outcome == history.OK:
				return s.show(r, by) + ", although " + engine.ShowAt(v.failed) + " answered that it changed nothing"
			}
			return s.show(r, by) + ", although " + checker.ShowRefused(v.failed, by)
		}, by, v.failed)
	case v.records > v.changes:
		s.found.Add(checker.DuplicateApply, fmt.Sprintf("this value has more %ss than the %s that can have stored it.",
			s.number, checker.ShowCount(v.changes, "operation")), despite(v.first), by, v.first.witness())
	}
	v.first = cmp.Or(v.first, now)
	return now
}

// checkOrder finds the records of a read that go back, or that come after a gap.
func (s *stream) checkOrder(p poll) {
	if len(p.records) == 0 {
		return
	}
	next := p.from
	if !p.placed {
		next = p.records[0].Offset
	}
	for _, r := range p.records {
		if r.Offset < next {
			s.found.Add(checker.OutOfOrder, "a consumer gets each record once, and in order.", func() string {
				return fmt.Sprintf("%s, although the consumer had come to %s %d", s.show(r, p.Operation), s.number, next)
			}, p.Operation)
			return
		}
		if at, _ := slices.BinarySearch(s.offsets, next); s.offsets[at] < r.Offset {
			missed := s.records[s.offsets[at]]
			s.found.Add(checker.SkippedRecord, "a consumer gets every record from its position on.", func() string {
				return fmt.Sprintf("%s, and nothing at %d before it, although %s", s.show(r, p.Operation), missed.Offset,
					s.show(missed.Record, missed.witness()))
			}, p.Operation, missed.witness())
		}
		next = r.Offset + 1
	}
}

// checkTimes finds a change that began after its own record, or a later one, had been shown. A
// record without an acknowledgement gets the earliest change that is left with its value.
func (s *stream) checkTimes() {
	changes := make([]*history.Operation, len(s.offsets)) // of each record; nil: note has reported it
	for i, offset := range s.offsets {
		r := s.records[offset]
		changes[i] = r.acked
		if v := s.value(r.Value); r.acked == nil && len(v.unnumbered) > 0 {
			changes[i], v.unnumbered = v.unnumbered[0], v.unnumbered[1:]
		}
	}
	var first *record // of those from this offset on, the one that was shown first
	for i, change := range slices.Backward(changes) {
		r := s.records[s.offsets[i]]
		if first == nil || r.witness().Return <= first.witness().Return {
			first = r
		}
		early := func() string {
			return s.show(first.Record, first.witness()) + " before " + engine.ShowAt(change) + " began"
		}
		switch {
		case change == nil || change.Call < first.witness().Return:
		case first == r:
			s.found.Add(checker.DirtyRead, "no operation can have stored this record yet.", early, r.polled, change)
		default:
			shown := cmp.Or(r.acked, r.polled)
			s.found.Add(checker.OutOfOrder, "a change gets a higher "+s.number+" than any that was shown before it began.",
				func() string { return s.show(r.Record, shown) + ", although " + early() }, shown, change, first.witness())
		}
	}
}

// checkPassed finds an acknowledged record that no consumer got, although one got a later record.
// That is a loss if consumers begin where the system says, unless a final read has no answer.
func (s *stream) checkPassed(ops []*history.Operation) {
	unplaced := false
	for _, o := range ops {
		switch {
		case !history.TraitsOf(o.F).Reads || !history.IsNil(o.Input):
		case o.Outcome == history.OK:
			unplaced = true
		case o.Name() == history.Final:
			return
		}
	}
	var later *record // the next one that a consumer got
	for _, offset := range slices.Backward(s.offsets) {
		switch r := s.records[offset]; {
		case r.polled != nil:
			later = r
		case later != nil && unplaced:
			s.found.Add(checker.LostWrite, "consumers have passed this record, and none got it.", func() string {
				return s.show(r.Record, r.acked) + ", but no consumer got it, although " + s.show(later.Record, later.polled)
			}, later.polled, r.acked)
		}
	}
}

// checkFinal finds a known record that the final reads of a node do not reach. It is lost if the
// last of them got nothing. A read may return only a part, so otherwise the key is undecided.
func (s *stream) checkFinal(reads []*history.Operation) error {
	var final *history.Operation
	last, reached := make(map[string]poll), make(map[string]int64) // by node
	for _, o := range reads {
		if o.Name() != history.Final {
			continue
		}
		p, _ := parse(o) // it was parsed before
		next := p.from
		if n := len(p.records); n > 0 {
			next = p.records[n-1].Offset + 1
		}
		final, last[o.Node], reached[o.Node] = o, p, max(reached[o.Node], next)
	}
	if final == nil {
		return nil
	}
	for _, node := range slices.Sorted(maps.Keys(last)) {
		end := last[node]
		if r := s.knownFrom(reached[node], end.Operation); r != nil && end.placed && len(end.records) == 0 {
			shown := r.witness()
			s.found.Add(checker.LostWrite, "after all faults, a consumer waited, but never got this record.", func() string {
				return s.show(r.Record, shown) + ", but at the end " + engine.ShowAt(end.Operation) + " got nothing"
			}, end.Operation, shown)
		}
	}
	if r := s.knownFrom(slices.Max(slices.Collect(maps.Values(reached))), final); r != nil {
		return fmt.Errorf("its final reads stop before %s %d", s.number, r.Offset)
	}
	return nil
}

// knownFrom returns the first record from an offset on that was shown before a read began, or nil.
func (s *stream) knownFrom(offset int64, read *history.Operation) *record {
	at, _ := slices.BinarySearch(s.offsets, offset)
	for _, offset := range s.offsets[at:] {
		if r := s.records[offset]; r.witness().Return < read.Call {
			return r
		}
	}
	return nil
}

// show says how an operation showed a record.
func (s *stream) show(r history.Record, by *history.Operation) string {
	what := checker.ShowValue(r.Value)
	switch {
	case !history.TraitsOf(by.F).Reads:
		return fmt.Sprintf("%s was acknowledged with %s %d", engine.ShowAt(by), s.number, r.Offset)
	case history.IsNil(r.Value) && by.F == history.Watch:
		what = "a delete"
	}
	return fmt.Sprintf("%s got %s at %s %d", engine.ShowAt(by), what, s.number, r.Offset)
}
