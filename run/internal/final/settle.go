package final

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"schism/history"
	"schism/internal/pending"
	"schism/internal/wait"
	"schism/workload"
)

// await reads those of some keys in turn that still lack something, until nothing new has come for
// long. It returns these keys: what they lack is lost, which the checker proves.
func (l *keyReader) await(ctx context.Context, keys []string) (lacking []string, missing string, err error) {
	lacking = slices.DeleteFunc(slices.Clone(keys), l.whole)
	for news := time.Now(); len(lacking) > 0 && wait.For(ctx, max(finalPoll, time.Since(news)/8)); {
		patience := l.Limit
		if !slices.ContainsFunc(lacking, l.undelivered) { // a replica may wait for a time-out before it connects again
			patience = max(patience, l.Health.Patience())
		}
		patience = cmp.Or(l.Lag, patience)
		pending.Seen(ctx, fmt.Sprintf("%v or more are left; reads have yet to show all acknowledged writes of %s",
			max(0, patience-time.Since(news)).Round(time.Second), lacking[0]))
		seen, last := len(l.seen), time.Since(news) > patience
		for _, key := range lacking {
			if missing, err = l.read(ctx, key); err != nil || missing != "" {
				return lacking, missing, err
			}
		}
		lacking = slices.DeleteFunc(lacking, l.whole)
		if len(l.seen) > seen {
			news = time.Now()
		} else if last {
			break
		}
	}
	return lacking, "", nil
}

// drainOthers goes on with the other queues of a broker after Unread, which must not hide their
// losses. A queue that cannot be emptied either costs only one more attempt.
func (l *keyReader) drainOthers(ctx context.Context) error {
	var emptied []string
	for _, key := range l.Keys {
		if !l.Kind.Drains || key == l.Unread || !l.undelivered(key) {
			continue
		}
		if missing, err := l.readKey(ctx, key); err != nil {
			return err
		} else if missing == "" {
			emptied = append(emptied, key)
		}
	}
	lacking, missing, err := l.await(ctx, emptied)
	l.final = true
	for i := 0; i < len(lacking) && missing == "" && err == nil; i++ {
		missing, err = l.read(ctx, lacking[i])
	}
	return err
}

// mayLag reports whether the system may answer reads with old values for a while.
func (r *Reader) mayLag() bool { return r.Eventual || r.Complete != nil }

// whole reports whether all messages have come out of a key, and all nodes have shown what they
// must.
func (l *keyReader) whole(key string) bool {
	if l.undelivered(key) {
		return false
	}
	for _, offset := range l.reached[key] {
		if offset < l.tail(key) {
			return false
		}
	}
	for _, v := range l.shown[key] {
		if l.Complete != nil && !l.Complete(key, v) {
			return false
		}
	}
	return !l.Eventual || l.agreed(key)
}

func (l *keyReader) undelivered(key string) bool {
	d, delivers := l.Generator.(workload.Deliverer)
	return delivers && d.Undelivered(key) > 0
}

// tail returns the offset of the last record of a log that a node has shown, or -1.
func (l *keyReader) tail(key string) int64 {
	return slices.Max(slices.AppendSeq([]int64{-1}, maps.Values(l.reached[key])))
}

// next returns the next read of a key through a node. One consumer reads a log through all nodes.
// It goes back to its last record at a node that has not shown it, because that node may lack it.
func (l *keyReader) next(node, key string) workload.Op {
	g, resumes := l.Generator.(resumer)
	if !resumes {
		return l.Kind.Look(key)
	}
	op := g.Rest(key)
	if offset, asked := l.reached[key][node]; l.tail(key) >= 0 && (!asked || offset < l.tail(key)) {
		op.Value = history.Int(l.tail(key))
	}
	return op
}

// noteRecords keeps how far a node has come in a log. A node that has compacted it is not behind.
func (l *keyReader) noteRecords(node, key string, a workload.Answer) {
	if l.reached[key] == nil {
		l.reached[key] = make(map[string]int64)
	}
	records, _ := history.SplitRecords(a.Value) // workload.Do has checked it
	switch _, asked := l.reached[key][node]; {
	case a.Error == history.Compacted:
		l.reached[key][node] = l.tail(key)
	case a.Kind == history.OK && len(records) > 0:
		l.reached[key][node] = records[len(records)-1].Offset
	case a.Kind == history.OK && !asked:
		l.reached[key][node] = -1
	}
}

// agreed reports whether all nodes have shown the same value of a key, with every acknowledged
// change. The elements of a list may have any order.
func (l *keyReader) agreed(key string) bool {
	values := make(map[string]bool)
	for _, v := range l.shown[key] {
		if c, ok := l.Generator.(workload.Converger); ok && !c.Complete(key, v) {
			return false
		}
		if elements, err := history.SplitList(v); err == nil {
			slices.SortFunc(elements, func(a, b history.Value) int { return bytes.Compare(a, b) })
			v = history.Encode(slices.CompactFunc(elements, func(a, b history.Value) bool { return bytes.Equal(a, b) }))
		}
		values[string(v)] = true
	}
	return len(values) < 2
}

// noteShown keeps the value that a node has shown. A new one is progress.
func (l *keyReader) noteShown(node, key string, v history.Value) {
	if l.shown[key] == nil {
		l.shown[key] = make(map[string]history.Value)
	}
	l.shown[key][node], l.seen[node+" "+key+" "+history.Text(v)] = v, true
}
