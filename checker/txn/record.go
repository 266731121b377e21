package txn

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"

	"schism/checker"
	"schism/checker/search"
	"schism/history"
)

// step is one read or write of a transaction. If a transaction has no answer, only its writes are
// steps.
type step struct {
	txn, key int32
	from, to uint32 // position of the value in the text of the transaction
	action   action
}

// record is a parsed history of transactions. A transaction is identified by its index in the
// history, a key and a step by their index here.
type record struct {
	ops       []history.Operation
	texts     []history.Value // by transaction, the text that the positions in its steps refer to
	firstStep []int32         // transaction t has the steps from firstStep[t] to firstStep[t+1]
	steps     []step
	keys      []string
	// The steps on key k are byKey[start[k]:start[k+1]], in order.
	byKey []int32
	start []int32

	writersByValue map[int32]map[string][]int32 // by key; see writersOfValue

	initial     history.Initial
	ended       bool   // the history ends with reads of all keys
	writeAction action // what the steps do that are no reads
	jobs        int
	memory      uint64 // limit for the search for an order
}

const none = -1

func (r *record) value(s int32) history.Value {
	st := &r.steps[s]
	return r.texts[st.txn][st.from:st.to]
}

func (r *record) op(s int32) *history.Operation { return &r.ops[r.steps[s].txn] }

func (r *record) ok(t int32) bool { return r.ops[t].Outcome == history.OK }

func (r *record) failed(t int32) bool { return r.ops[t].Outcome == history.Fail }

func (r *record) stepsOn(k int32) []int32 { return r.byKey[r.start[k]:r.start[k+1]] }

// span is a range of items that one goroutine handles.
type span struct{ number, from, to int }

// spans splits n items into ranges, a few for each processor. Each range has at least the given
// number of items, if there are that many.
func (r *record) spans(n, least int) []span {
	parts := max(1, min(4*r.jobs, n/least))
	all := make([]span, parts)
	for i := range all {
		all[i] = span{i, n * i / parts, n * (i + 1) / parts}
	}
	return all
}

func (r *record) eachSpan(all []span, do func(span)) {
	search.Each(&search.Pool{Jobs: r.jobs}, all, do)
}

// portion is the part of a history that one goroutine parsed.
type portion struct {
	ids   map[string]int32
	keys  []string
	steps []step
	sizes []int32 // by transaction, its number of steps
	err   error
}

// newRecord parses a history of transactions that read and, apart from that, use one kind of write.
func newRecord(ctx context.Context, h *history.History, l checker.Limits, writes action) (*record, error) {
	r := &record{ops: h.Operations, texts: make([]history.Value, len(h.Operations)), initial: h.Header.Initial,
		ended:       h.FinalLooks != nil || len(h.FinalReads) > 0,
		writeAction: writes, jobs: cmp.Or(max(l.Jobs, 0), runtime.GOMAXPROCS(0)),
		memory: cmp.Or(l.Memory, defaultMemory), writersByValue: make(map[int32]map[string][]int32)}
	spans := r.spans(len(r.ops), 1024)
	portions := make([]portion, len(spans))
	r.eachSpan(spans, func(s span) { portions[s.number] = r.readPortion(ctx, s, writes) })
	for _, p := range portions {
		if p.err != nil {
			return nil, p.err
		}
	}
	r.merge(portions)
	r.sortByKey()
	return r, ctx.Err()
}

// sampleSize is the number of transactions from which the number of all steps is estimated.
const sampleSize = 64

func (r *record) readPortion(ctx context.Context, s span, writes action) portion {
	p := portion{ids: make(map[string]int32), sizes: make([]int32, s.to-s.from)}
	var asked, shown []parsedStep
	for i := s.from; i < s.to; i++ {
		if i%4096 == 0 && ctx.Err() != nil {
			p.err = ctx.Err()
			return p
		}
		op := &r.ops[i]
		var err error
		asked, shown, r.texts[i], err = parseOperation(asked[:0], shown[:0], op, writes)
		if err != nil {
			p.err = fmt.Errorf("event %d: %w", op.Call, err)
			return p
		}
		if i-s.from == sampleSize {
			p.steps = slices.Grow(p.steps, len(p.steps)*(s.to-i)/sampleSize*9/8)
		}
		before := len(p.steps)
		for _, m := range shown {
			if m.action == reads && op.Outcome != history.OK {
				continue
			}
			p.steps = append(p.steps, step{txn: int32(i), key: p.id(r.texts[i][m.keyFrom:m.keyTo]), from: m.from, to: m.to,
				action: m.action})
		}
		p.sizes[i-s.from] = int32(len(p.steps) - before)
	}
	return p
}

// parseOperation returns the steps of an operation and the text that their positions refer to. If
// the operation was answered, its reads have their results.
func parseOperation(asked, shown []parsedStep, op *history.Operation, writes action) (
	a, s []parsedStep, text history.Value, err error,
) {
	if op.F != history.Txn {
		return asked, shown, nil, fmt.Errorf("its f is %q, but this check needs transactions, f %q", op.F, history.Txn)
	}
	asked, text, err = parseTxn(asked, op.Input)
	if err != nil {
		return asked, shown, nil, err
	}
	answered := op.Outcome == history.OK
	for _, m := range asked {
		switch {
		case m.action != reads && m.action != writes:
			return asked, shown, nil, fmt.Errorf("%.100s has other steps than %s", text, stepForms[writes])
		case m.action != reads && history.IsNil(text[m.from:m.to]):
			return asked, shown, nil, fmt.Errorf("%.100s writes nil, which means that a key was never written", text)
		}
	}
	onlyWrites := !slices.ContainsFunc(asked, func(m parsedStep) bool { return m.action == reads })
	if !answered || history.IsNil(op.Output) && onlyWrites {
		return asked, append(shown, asked...), text, nil
	}
	shown, answer, err := parseTxn(shown, op.Output)
	if err != nil || !sameSteps(asked, shown, text, answer) {
		return asked, shown, nil, fmt.Errorf("the answer %.100s does not match the transaction %.100s",
			op.Output, op.Input)
	}
	return asked, shown, answer, nil
}

var stepForms = [...]string{
	appends: `["r", key, null] and ["append", key, element]`,
	writes:  `["r", key, null] and ["w", key, value]`,
}

// sameSteps reports whether two transactions have the same steps, apart from the results of their
// reads.
func sameSteps(asked, shown []parsedStep, a, b history.Value) bool {
	if len(asked) != len(shown) {
		return false
	}
	for i, m := range asked {
		n := shown[i]
		if m.action != n.action || string(a[m.keyFrom:m.keyTo]) != string(b[n.keyFrom:n.keyTo]) ||
			m.action != reads && string(a[m.from:m.to]) != string(b[n.from:n.to]) {
			return false
		}
	}
	return true
}

// id returns the index of a key in this portion. merge joins the keys that have the same name, such
// as 3 and "3".
func (p *portion) id(text history.Value) int32 {
	if id, known := p.ids[string(text)]; known {
		return id
	}
	id := int32(len(p.keys))
	p.ids[string(text)] = id
	p.keys = append(p.keys, keyName(text))
	return id
}

// merge joins the portions, and gives each key one index.
func (r *record) merge(portions []portion) {
	all, ids := 0, make(map[string]int32)
	for _, p := range portions {
		all += len(p.steps)
	}
	r.steps, r.firstStep = make([]step, 0, all), make([]int32, 1, len(r.ops)+1)
	for i := range portions {
		p := &portions[i]
		number := make([]int32, len(p.keys))
		for local, name := range p.keys {
			id, known := ids[name]
			if !known {
				id = int32(len(r.keys))
				ids[name] = id
				r.keys = append(r.keys, name)
			}
			number[local] = id
		}
		from := len(r.steps)
		r.steps = append(r.steps, p.steps...)
		for j := range r.steps[from:] {
			r.steps[from+j].key = number[r.steps[from+j].key]
		}
		for _, n := range p.sizes {
			r.firstStep = append(r.firstStep, r.firstStep[len(r.firstStep)-1]+n)
		}
		p.steps = nil
	}
}

func (r *record) sortByKey() {
	r.start, r.byKey = make([]int32, len(r.keys)+1), make([]int32, len(r.steps))
	for i := range r.steps {
		r.start[r.steps[i].key+1]++
	}
	for k := range r.keys {
		r.start[k+1] += r.start[k]
	}
	at := slices.Clone(r.start)
	for i := range r.steps {
		k := r.steps[i].key
		r.byKey[at[k]] = int32(i)
		at[k]++
	}
}
