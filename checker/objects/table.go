package objects

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/history"
)

// The kinds of operations on a table.
const (
	tableScan int8 = iota
	tableInsert
	tableDelete
)

// Table judges every key as a table of numbered rows. history.Insert and history.Delete have the
// number of a row. history.Scan has [first, last], and returns the rows in this range, in any
// order. So a scan also reads the rows that it does not return.
//
// The value of a change is its row. A scan has its first row as value, and its last one as n.
func Table(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "table", split: withoutUnseenInserts, parse: parseTable, refute: refuteTable, explain: withShownChanges,
		helps: helpsTable, spoils: spoilsTable, start: func(*key) any { return "" }, step: stepTable,
		showState: func(_ *key, state any) string { return fmt.Sprint(unpack(state.(string))) },
		describe: func(k *key, o *op) string {
			s := k.source(o)
			if o.changes {
				return "sent " + checker.ShowAsked(s.F, s.Key, s.Input)
			}
			return fmt.Sprintf("scanned %s from %d to %d, and got %s", checker.ShowKey(k.name), o.value, o.n,
				showRows(o.list))
		},
	}}
}

// helpsTable lets the search correct the rows of a scan from the lowest one up. Changes of
// different rows commute, so one order of them is enough, where n open ones have 2ⁿ subsets.
func helpsTable(state any, change, other *op) bool {
	if other.changes {
		return other.value == change.value && other.kind != change.kind
	} else if !other.covers(change.value) {
		return false
	}
	rows := other.among(unpack(state.(string)))
	held, isHeld := slices.BinarySearch(rows, change.value)
	shown, isShown := slices.BinarySearch(other.list, change.value)
	return isHeld != isShown && slices.Equal(rows[:held], other.list[:shown])
}

// spoilsTable reports whether a change gives its row another state than a scan has seen, and no
// other change can bring that state back in time.
func spoilsTable(k *key, change, scan *op) bool {
	switch l := k.lives[change.value]; {
	case l == nil || !scan.covers(change.value):
		return false
	case change.kind == tableDelete:
		return len(l.inserts) == 1 && scan.shows(change.value)
	default:
		return !scan.shows(change.value) && !l.deletedBy(scan.ret)
	}
}

// withShownChanges adds to a proof the changes that its scans show, and that began after one of its
// operations had ended. The proof rests on their calls: they tie a scan to a later moment.
func withShownChanges(k *key, f *finding, focus *op, ats []int32) bool {
	first := int64(never)
	for _, at := range ats {
		first = min(first, k.ops[at].ret)
	}
	all := slices.Clone(ats)
	for i := range k.ops {
		change := &k.ops[i]
		shows := func(at int32) bool {
			scan := &k.ops[at]
			return !scan.changes && change.call < scan.ret && scan.covers(change.value) &&
				scan.shows(change.value) == (change.kind == tableInsert)
		}
		if change.changes && change.call > first && !slices.Contains(ats, int32(i)) && slices.ContainsFunc(ats, shows) {
			all, f.Ops = append(all, int32(i)), append(f.Ops, k.source(change))
		}
	}
	slices.Sort(all)
	f.Message = k.describe(focus) + k.fitsNoOrder(focus, all)
	return true
}

func showRows(rows []int32) string {
	texts := make([]string, len(rows))
	for i, row := range rows {
		texts[i] = strconv.Itoa(int(row))
	}
	return checker.ShowAround(texts, 8)
}

func (o *op) covers(row int32) bool { return o.value <= row && int64(row) <= o.n }

// among returns the part of some sorted rows that a scan covers.
func (o *op) among(rows []int32) []int32 {
	first, _ := slices.BinarySearch(rows, o.value)
	end := first
	for end < len(rows) && o.covers(rows[end]) {
		end++
	}
	return rows[first:end]
}

func (o *op) shows(row int32) bool {
	_, there := slices.BinarySearch(o.list, row)
	return there
}

// withoutUnseenInserts leaves out the inserts without an answer whose rows no scan shows. They can
// have happened after everything else, and would only slow down the search.
func withoutUnseenInserts(h *history.History) []*key {
	keys := byKey(h)
	for _, k := range keys {
		unseen := make(map[string]bool)
		for _, at := range k.sources {
			if o := &h.Operations[at]; o.F == history.Insert && o.Outcome == history.Info {
				unseen[history.Text(o.Input)] = true
			}
		}
		for i := 0; i < len(k.sources) && len(unseen) > 0; i++ {
			rows, _ := history.SplitList(h.Operations[k.sources[i]].Output) // only that of a scan is a list
			for _, row := range rows {
				delete(unseen, string(row))
			}
		}
		k.sources = slices.DeleteFunc(k.sources, func(at int32) bool {
			o := &h.Operations[at]
			return o.F == history.Insert && o.Outcome == history.Info && unseen[history.Text(o.Input)]
		})
	}
	return keys
}

func parseRow(v history.Value) (int32, error) {
	n, err := strconv.ParseUint(history.Text(v), 10, 31)
	if err != nil {
		return 0, fmt.Errorf("%s is not the number of a row, from 0 to 2147483647", checker.ShowValue(v))
	}
	return int32(n), nil
}

func parseTable(_ *key, from *history.Operation, o *op) (keep bool, err error) {
	kind := slices.Index([]string{history.Scan, history.Insert, history.Delete}, from.F)
	o.kind, o.changes = int8(kind), from.F != history.Scan
	if kind < 0 {
		return false, fmt.Errorf("a table supports only insert, delete and scan, not %q", from.F)
	}
	if o.changes {
		o.value, err = parseRow(from.Input)
		return true, err
	}
	first, last, err := history.SplitRange(from.Input)
	if err != nil || from.Outcome != history.OK {
		return false, err
	}
	o.value, err = parseRow(history.Int(first))
	if err != nil {
		return false, err
	}
	rows, err := history.SplitList(from.Output)
	o.n, o.list = last, make([]int32, len(rows))
	for i := 0; i < len(rows) && err == nil; i++ {
		o.list[i], err = parseRow(rows[i])
	}
	slices.Sort(o.list)
	return true, err
}

func stepTable(_ *key, state any, o *op) (any, bool) {
	rows := unpack(state.(string))
	at, there := slices.BinarySearch(rows, o.value)
	switch {
	case o.kind == tableScan:
		return state, slices.Equal(o.among(rows), o.list)
	case o.kind == tableInsert && !there:
		return pack(slices.Insert(rows, at, o.value)), true
	case o.kind == tableDelete && there:
		return pack(slices.Delete(rows, at, at+1)), true
	}
	return state, true
}

// rowLife has the operations on one row that may have happened.
type rowLife struct {
	inserts, deletes []*op
	shown            *op // the scan that began last of those that show it
}

// deletedBy reports whether a delete of the row has begun before an event.
func (l *rowLife) deletedBy(event int64) bool { return len(l.deletes) > 0 && l.deletes[0].call < event }

// refuteTable finds the scans that a single row proves wrong, and names them. The search finds
// those that mix rows of different moments.
func refuteTable(ctx context.Context, k *key) []*finding {
	var found engine.Findings
	lives := make(map[int32]*rowLife)
	k.lives = lives
	for i := range k.ops {
		o := &k.ops[i]
		if o.changes && lives[o.value] == nil {
			lives[o.value] = new(rowLife)
		}
		switch l := lives[o.value]; o.kind {
		case tableInsert:
			l.inserts = append(l.inserts, o)
		case tableDelete:
			l.deletes = append(l.deletes, o)
		}
	}
	for i := range k.ops {
		for _, row := range k.ops[i].list {
			checkShownRow(k, &k.ops[i], row, lives[row], &found)
		}
	}
	rows := slices.Sorted(maps.Keys(lives))
	for i := 0; i < len(k.ops) && ctx.Err() == nil; i++ {
		scan := &k.ops[i]
		at, _ := slices.BinarySearch(rows, scan.value)
		for ; !scan.changes && at < len(rows) && scan.covers(rows[at]); at++ {
			if !scan.shows(rows[at]) {
				checkMissingRow(k, scan, lives[rows[at]], &found)
			}
		}
	}
	return found
}

func checkShownRow(k *key, scan *op, row int32, l *rowLife, found *engine.Findings) {
	s := k.source(scan)
	got := func() string { return fmt.Sprintf("%s returned the row %d", engine.ShowAt(s), row) }
	if l == nil || len(l.inserts) == 0 {
		found.Add(checker.DirtyRead, "no operation can have inserted this row.",
			func() string { return got() + ", which no successful insert added" }, s)
		return
	}
	l.shown = scan
	for _, d := range l.deletes {
		if len(l.inserts) == 1 && l.inserts[0].ret < d.call && d.ret < scan.call {
			found.Add(checker.Resurrected, "the row was inserted only once, and deleted after that.",
				func() string { return got() + ", although " + proofs.HadBeen(k.source(d), s) },
				s, k.source(l.inserts[0]), k.source(d))
		}
	}
}

func checkMissingRow(k *key, scan *op, l *rowLife, found *engine.Findings) {
	if len(l.inserts) == 0 || l.inserts[0].ret > scan.call || l.deletedBy(scan.ret) {
		return
	}
	s, insert, name := k.source(scan), k.source(l.inserts[0]), checker.StaleRead
	if len(l.deletes) == 0 && (l.shown == nil || l.shown.call < scan.call) {
		name = checker.LostWrite
	}
	found.Add(name, "no delete of this row had begun when the scan ended.", func() string {
		return fmt.Sprintf("%s did not return the row %d, although %s", engine.ShowAt(s), l.inserts[0].value,
			proofs.HadBeen(insert, s))
	}, s, insert)
}
