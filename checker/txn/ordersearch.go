package txn

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sort"

	"schism/checker"
)

// orderSearch looks for an order of the snapshots and commits that keeps two rules: each read shows
// the last committed value, and of two transactions that write the same register, one committed
// before the other took its snapshot. At read-committed, a read may show any value that was
// committed before it.
//
// The search starts with the order in which the transactions were invoked. It adds clauses only for
// rules that the current order breaks, because most rules hold anyway.
type orderSearch struct {
	*registers
	*ordering
	choices map[int32][]literal // by read of a value with several possible writers: which of them it saw
}

// brokenRule is a rule that the current order breaks.
type brokenRule struct {
	read   int32 // the step that does not show the current value; none if two writers overlap
	source int   // the index of the source that the read may have seen
	writer int32 // the transaction of that source; none for the initial value
	other  int32 // a transaction that wrote another value in between; none if the source comes too late
}

// findOrder looks for an order that respects the graph. If there is none, why names some
// transactions that have no order.
func (rs *registers) findOrder(ctx context.Context, g *graph) (o *ordering, why *conflict, err error) {
	if o, err = rs.ordering(rs.level, g); err != nil {
		return nil, nil, err
	}
	if g.after != nil && len(rs.candidates) > 0 {
		recent := *rs
		recent.candidates = rs.recentCandidates()
		rs = &recent
	}
	s := &orderSearch{registers: rs, ordering: o, choices: make(map[int32][]literal)}
	why, err = o.satisfy(ctx, func() (broken bool, contradiction *clause) {
		found := s.brokenRules()
		for _, b := range found {
			if s.limit(ctx) != nil {
				break // solve returns this error
			}
			if c := s.addRuleFor(b); c != nil {
				return true, c
			}
		}
		return len(found) > 0, nil
	})
	return o, why, err
}

// addRuleFor adds the rule that was broken.
func (s *orderSearch) addRuleFor(b brokenRule) (contradiction *clause) {
	if b.read == none {
		return s.forbidOverlap(b.writer, b.other)
	}
	var any []literal
	if s.recurs[s.steps[b.read].key] {
		choices, contradiction := s.choicesFor(b.read)
		if contradiction != nil || b.other == none {
			return contradiction
		}
		if len(choices) > 1 {
			any = append(any, choices[b.source].opposite())
		}
	}
	any = append(any, s.earlier(s.snapshot(s.steps[b.read].txn), s.commit(b.other)))
	if b.writer != none {
		any = append(any, s.earlier(s.commit(b.other), s.commit(b.writer)))
	}
	return s.addRule(any...)
}

// choicesFor returns a literal for each possible source of a read. It adds the rule that the read
// saw one of them.
func (s *orderSearch) choicesFor(read int32) (choices []literal, contradiction *clause) {
	if choices, known := s.choices[read]; known {
		return choices, nil
	}
	reader, sources := s.steps[read].txn, s.possibleSources(read)
	latest, at := 0, int32(none)
	for i, from := range sources {
		if from != initial {
			if p := s.place[s.commit(s.steps[from].txn)]; p > at && p < s.place[s.snapshot(reader)] {
				latest, at = i, p
			}
		}
	}
	for i := range sources {
		choices = append(choices, s.newChoice(i == latest))
	}
	s.choices[read] = choices
	wrong := s.addRule(slices.Clone(choices)...)
	for i, from := range sources {
		if from != initial && wrong == nil {
			wrong = s.addRule(choices[i].opposite(), s.earlier(s.commit(s.steps[from].txn), s.snapshot(reader)))
		}
	}
	return choices, wrong
}

// brokenRules returns the rules that the current order breaks.
func (s *orderSearch) brokenRules() (all []brokenRule) {
	spans := s.spans(len(s.keys), 1)
	parts := make([][]brokenRule, len(spans))
	s.eachSpan(spans, func(at span) {
		v := ruleChecker{orderSearch: s}
		for k := at.from; k < at.to && len(v.broken) < maxBroken; k++ {
			v.checkKey(int32(k))
		}
		parts[at.number] = v.broken
	})
	return slices.Concat(parts...)
}

// ruleChecker finds the broken rules of each register, one register at a time.
type ruleChecker struct {
	*orderSearch
	written []int32 // the steps that write the register, in the order of their commits
	broken  []brokenRule
}

func (v *ruleChecker) checkKey(k int32) {
	v.written = v.written[:0]
	for _, s := range v.stepsOn(k) {
		if v.steps[s].action != reads && !v.intermediate[s] && v.committed[v.steps[s].txn] {
			v.written = append(v.written, s)
		}
	}
	if len(v.written) == 0 {
		return
	}
	slices.SortFunc(v.written, func(a, b int32) int { return cmp.Compare(v.commitPlace(a), v.commitPlace(b)) })
	if v.twoEvents {
		v.checkOverlaps()
	}
	for _, s := range v.stepsOn(k) {
		if v.steps[s].action == reads && v.precedesOwnWrites(s) && len(v.broken) < maxBroken {
			v.checkRead(s)
		}
	}
}

// commitPlace returns the place of the commit of a step's transaction.
func (v *ruleChecker) commitPlace(s int32) int32 { return v.place[v.commit(v.steps[s].txn)] }

func (v *ruleChecker) checkOverlaps() {
	for i, s := range v.written {
		t := v.steps[s].txn
		for j := i - 1; j >= 0 && v.commitPlace(v.written[j]) > v.place[v.snapshot(t)]; j-- {
			v.broken = append(v.broken, brokenRule{read: none, writer: v.steps[v.written[j]].txn, other: t})
		}
	}
}

// These limit the broken rules that are reported at a time. The next order may break the others.
const (
	maxBetween = 8       // writers between a source and its read
	maxBroken  = 1 << 20 // rules of some registers
)

// checkRead compares a read with the value of the register at that time.
func (v *ruleChecker) checkRead(s int32) {
	k := v.steps[s].key
	at := v.place[v.snapshot(v.steps[s].txn)]
	n := sort.Search(len(v.written), func(i int) bool { return v.commitPlace(v.written[i]) >= at })
	sources := v.possibleSources(s)
	if !v.level.Forbidden(checker.GSingle) {
		if !slices.ContainsFunc(sources, func(from int32) bool { return from == initial || v.commitPlace(from) < at }) {
			v.broken = append(v.broken, brokenRule{read: s, other: none})
		}
		return
	}
	is := func(w int32) bool {
		return slices.Contains(sources, w) || v.recurs[k] && bytes.Equal(v.value(w), v.value(s))
	}
	if n > 0 && is(v.written[n-1]) || n == 0 && slices.Contains(sources, initial) {
		return
	}
	if v.recurs[k] {
		v.broken = append(v.broken, brokenRule{read: s, other: none})
	}
	for i, from := range sources {
		b := brokenRule{read: s, source: i, writer: none}
		if from != initial {
			b.writer = v.steps[from].txn
		}
		for j, left := n-1, maxBetween/len(sources); j >= 0 && v.written[j] != from && left >= 0; j-- {
			if !is(v.written[j]) {
				b.other = v.steps[v.written[j]].txn
				v.broken = append(v.broken, b)
				left--
			}
		}
	}
}
