// Package predicate judges transactions that read through a condition. A key is a condition. An
// append inserts a row that meets it, and a read returns all rows that meet it, in any order.
//
// Such a read also depends on the rows that it did not return (Adya, "Weak Consistency", 1999,
// section 3.1.3). The history names all rows, and each has two versions: absent and present. So
// each row is a register, a read reads every row of its condition, and txn.RWRegister can judge the
// rest.
package predicate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/txn"
	"schism/history"
	"schism/internal/lazy"
)

// At returns the checker for a level of isolation.
func At(l checker.Limits, i txn.Isolation) checker.Checker { return check{l, i} }

type check struct {
	limits checker.Limits
	level  txn.Isolation
}

func (c check) Name() string { return txn.RWRegister{Isolation: c.level}.Name() }

// mostReads limits the reads of single rows that a history may stand for.
const mostReads = 50_000_000

func (c check) Check(ctx context.Context, h *history.History) checker.Check {
	t := table{rows: make(map[string][]history.Value)}
	registers, err := t.registers(h)
	if err != nil {
		return checker.Check{Name: c.Name(), Message: "The history cannot be judged: " + err.Error() + "."}
	}
	level := c.level
	if level == txn.RepeatableRead { // it allows phantoms, and noteVanished finds all else that reads can miss
		level = txn.ReadCommitted
	}
	result := txn.RWRegister{Limits: c.limits, Isolation: level}.Check(ctx, registers)
	item, phantom := checker.KindOf(checker.G2Item), checker.KindOf(checker.G2)
	for i := range result.Anomalies {
		a := &result.Anomalies[i]
		a.Message = missed().ReplaceAllString(a.Message, "read $1 without the row $2, which $3 inserted")
		if a.Key = t.condition(a.Key); a.Name == item.Name {
			a.Name, a.Message = phantom.Name, strings.Replace(a.Message, item.Title, phantom.Title, 1)
		}
	}
	result.Name, result.Message = c.Name(), strings.ReplaceAll(result.Message, item.Name, phantom.Name)
	if result.Verdict == checker.Valid && t.shown == 0 {
		result.Verdict, result.Message = checker.Vacuous, "No read returned a row."
	}
	add := func(a *checker.Anomaly, message string) {
		a.Faults = checker.FaultsAt(h, h.Operation(a.Focus))
		result.Verdict, result.Message, result.Anomalies = checker.Invalid, message, append(result.Anomalies, *a)
	}
	if result.Figures["keys"] = float64(len(t.rows)); t.twice != nil {
		add(t.twice, "A read returned one row twice.")
	}
	if t.vanished != nil && c.level == txn.RepeatableRead {
		add(t.vanished, "A transaction did not find a row again that it had read.")
	}
	return result
}

// table knows the rows of a history.
type table struct {
	rows            map[string][]history.Value // by condition: those that may have been inserted
	reads, shown    int                        // rows that reads depend on, and that they returned
	twice, vanished *checker.Anomaly
}

// present is the value of a row's register once the row is there.
var present = history.Value("1")

// missed matches what a message about registers says of a row that a read did not return.
var missed = lazy.Regexp(`read (\S+)\[(\S+)\] = nil, without (T\d+)'s write of 1`)

func register(condition string, row history.Value) string {
	return condition + "[" + history.Text(row) + "]"
}

// condition returns that of a row's register.
func (t *table) condition(register string) string {
	for i, c := range register {
		if c == '[' && t.rows[register[:i]] != nil {
			return register[:i]
		}
	}
	condition, _, _ := strings.Cut(register, "[")
	return condition
}

// registers returns the history with a register for each row.
func (t *table) registers(h *history.History) (*history.History, error) {
	for i := range h.Operations {
		o := &h.Operations[i]
		parts, _ := history.SplitTxn(o.Input) // translate reports an error
		for _, a := range parts {
			if a.Kind == history.Appends && o.Outcome != history.Fail {
				t.rows[a.Register] = append(t.rows[a.Register], history.Canonical(a.Value))
			}
		}
	}
	all := *h
	all.Operations, all.FinalReads = slices.Clone(h.Operations), nil
	for i := range all.Operations {
		if err := t.translate(&all.Operations[i]); err != nil {
			return nil, fmt.Errorf("event %d: %w", all.Operations[i].Call, err)
		}
	}
	return &all, nil
}

func (t *table) translate(o *history.Operation) error {
	parts, err := o.Accesses()
	if err != nil {
		return err
	}
	var all []history.Access
	for i, a := range parts {
		switch {
		case a.Kind == history.Writes:
			return fmt.Errorf("a transaction writes to %s, but it can only read and append", checker.ShowKey(a.Register))
		case a.Kind == history.Appends:
			all = append(all, history.Access{Kind: history.Writes, Register: register(a.Register, a.Value), Value: present})
		case o.Outcome == history.OK:
			if all, err = t.read(all, o, a); err != nil {
				return err
			}
			t.noteVanished(o, parts[:i], a)
		}
	}
	o.Input = history.JoinTxn(all) // the values of its reads do not count
	if o.Outcome == history.OK {
		o.Output = o.Input
	}
	return nil
}

// read appends a read of each row of a condition.
func (t *table) read(all []history.Access, o *history.Operation, a history.Access) ([]history.Access, error) {
	rows, err := history.SplitList(a.Value)
	if err != nil {
		return nil, err
	}
	if t.reads += len(t.rows[a.Register]); t.reads > mostReads {
		return nil, fmt.Errorf("the reads so far depend on more than %d rows: use more keys with fewer rows", mostReads)
	}
	t.shown += len(rows)
	shown := make(map[string]int, len(rows))
	for _, row := range rows {
		all = append(all, history.Access{Register: register(a.Register, row), Value: present})
		if shown[string(row)]++; shown[string(row)] > max(1, t.inserts(a.Register, row, shown)) && t.twice == nil {
			t.twice = &checker.Anomaly{Name: checker.DuplicateApply, Key: a.Register, Ops: []int64{o.Call}, Focus: o.Call,
				Message: fmt.Sprintf("%s: %s returned the row %s more often than it was inserted.",
					checker.KindOf(checker.DuplicateApply).Title, checker.ShowWrite(o), checker.ShowValue(row)),
				Proof: "an insert adds one row."}
		}
	}
	for _, row := range t.rows[a.Register] {
		if shown[string(row)] == 0 {
			all = append(all, history.Access{Register: register(a.Register, row)})
		}
	}
	return all, nil
}

// noteVanished finds a row that a read lacks, although an earlier read of its transaction has it.
func (t *table) noteVanished(o *history.Operation, earlier []history.Access, read history.Access) {
	for _, before := range earlier {
		if t.vanished != nil || before.Kind != history.Reads || before.Register != read.Register {
			continue
		}
		rows, _ := history.SplitList(before.Value) // read has parsed both
		now, _ := history.SplitList(read.Value)
		at := slices.IndexFunc(rows, func(row history.Value) bool {
			return !slices.ContainsFunc(now, func(other history.Value) bool { return string(other) == string(row) })
		})
		if at >= 0 {
			t.vanished = &checker.Anomaly{Name: checker.Internal, Key: read.Register, Ops: []int64{o.Call}, Focus: o.Call,
				Message: fmt.Sprintf("%s: client %v's transaction at %s read %s = %s, and then %s, without the row %s.",
					checker.KindOf(checker.Internal).Title, o.Process, checker.ShowTime(o.CallTime),
					checker.ShowKey(read.Register), checker.ShowValue(before.Value), checker.ShowValue(read.Value),
					checker.ShowValue(rows[at])),
				Proof: "a row that a transaction has read does not change until it ends; only new rows may appear."}
		}
	}
}

// inserts counts the inserts of a row, if a read has shown it again.
func (t *table) inserts(condition string, row history.Value, shown map[string]int) (n int) {
	for i := 0; shown[string(row)] > 1 && i < len(t.rows[condition]); i++ {
		if string(t.rows[condition][i]) == string(row) {
			n++
		}
	}
	return n
}
