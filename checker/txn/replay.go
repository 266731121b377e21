package txn

import (
	"schism/checker"
	"schism/history"
)

// replays executes the transactions in an order of their snapshots and commits. It reports whether
// the order contains all committed transactions, whether each read returns what it returned in the
// history, and whether the order keeps the promises of the level.
func (rs *registers) replays(e *events, order []int32) bool {
	p := replay{registers: rs, events: e, values: make([]string, len(rs.keys)), changedAt: make([]int, len(rs.keys)),
		snapshotAt: make([]int, len(rs.ops)), latestCall: make(map[history.Process]int64)}
	if !rs.level.Forbidden(checker.GSingle) {
		p.everCommitted = make(map[version]bool)
	}
	for k := range p.values {
		p.values[k] = string(rs.initial.Of(rs.keys[k]))
		if p.everCommitted != nil {
			p.everCommitted[version{int32(k), p.values[k]}] = true
		}
	}
	left := 0
	for _, committed := range rs.committed {
		if committed {
			left++
		}
	}
	for at, event := range order {
		t, commits := e.txn(event)
		if t == none || !rs.committed[t] {
			continue
		}
		if event == e.snapshot(t) {
			p.snapshotAt[t] = at + 1
			if !p.readsMatch(t) {
				return false
			}
		}
		if commits {
			left--
			if p.snapshotAt[t] == 0 || !p.commitWrites(t, at+1) {
				return false
			}
		}
	}
	return left == 0
}

// replay is a store that executes transactions.
type replay struct {
	*registers
	*events
	values        []string         // by key
	changedAt     []int            // by key: the time of the last commit
	everCommitted map[version]bool // everything that was ever committed, if a transaction may read that
	snapshotAt    []int            // by transaction: the time of its snapshot
	latestCall    map[history.Process]int64
}

type version struct {
	key   int32
	value string
}

// readsMatch reports whether the reads of a transaction return what they returned in the history.
func (p *replay) readsMatch(t int32) bool {
	for s := p.firstStep[t]; s < p.firstStep[t+1]; s++ {
		if p.steps[s].action != reads {
			continue
		}
		k, shown := p.steps[s].key, string(p.value(s))
		held, own := p.values[k], false
		for w := p.firstStep[t]; w < s; w++ {
			if p.steps[w].key == k && p.steps[w].action != reads {
				held, own = string(p.value(w)), true
			}
		}
		if shown != held && (own || !p.everCommitted[version{k, shown}]) {
			return false
		}
	}
	o := &p.ops[t]
	p.latestCall[p.session(o)] = max(p.latestCall[p.session(o)], o.Call)
	return true
}

// commitWrites makes the writes of a transaction visible. It reports whether the transaction may
// commit at this time.
func (p *replay) commitWrites(t int32, now int) bool {
	if o := &p.ops[t]; o.Outcome == history.OK && p.level.Order != NoOrder && o.Return < p.latestCall[p.session(o)] {
		return false // another transaction took its snapshot without this one, which had been acknowledged before
	}
	for s := p.firstStep[t]; s < p.firstStep[t+1]; s++ {
		if p.steps[s].action == reads || p.intermediate[s] {
			continue
		}
		k := p.steps[s].key
		if p.changedAt[k] > p.snapshotAt[t] {
			return false
		}
		p.values[k], p.changedAt[k] = string(p.value(s)), now
		if p.everCommitted != nil {
			p.everCommitted[version{k, p.values[k]}] = true
		}
	}
	return true
}

// session returns whose order the level keeps: that of each client, or that of all clients
// together.
func (p *replay) session(o *history.Operation) history.Process {
	if p.level.Order == SessionOrder {
		return o.Process
	}
	return 0
}
