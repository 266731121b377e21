package importers

import (
	"fmt"

	"schism/history"
)

// asSwaps rewrites the operations of a store in which a put applies only at the version that it
// names, and raises it by 1, as in MIT's course 6.5840. Each key becomes a register with the value
// [version, value], and each put a cas. It returns the assembler for such registers.
//
// A put does not name the value that it replaces. That is the one which an answer shows at this
// version. If none does, the value does not matter, and the register holds [version].
func (p *porcupineReader) asSwaps(text []byte) (*assembler, error) {
	type state struct {
		key     string
		version int64
	}
	states := make([]state, len(p.calls)) // that each get saw, or that each put makes
	values := make(map[state]*form)
	reads := func(e *event) bool { return e.f == history.Read || e.f == Get }
	for i := range p.calls {
		call, end := &p.calls[i], &p.ends[i]
		if reads(call) && end.kind != history.OK {
			continue
		}
		if !reads(call) && (call.f != history.Write && call.f != Put || call.value == nil) || p.versions[i] == nil {
			return nil, failAt(call.at, "the puts have versions, so each operation must be a put with Value and Version, "+
				"or a get with Version in its Output")
		}
		version, err := p.versions[i].whole()
		if err != nil {
			return nil, fmt.Errorf("in Version: %w", err)
		}
		value := end.value
		if !reads(call) {
			version, value = version+1, call.value
		}
		states[i].version = version
		if call.key != nil {
			states[i].key = textOf(call.key)
		}
		if end.kind == history.OK && values[states[i]] == nil {
			values[states[i]] = value
		}
	}
	for i := range p.calls {
		call, end, s := &p.calls[i], &p.ends[i], states[i]
		held := func(version int64, value *form) *form {
			f := &form{kind: vector, at: call.at, items: []form{{at: call.at, text: history.Int(version)}}}
			switch {
			case version == 0 && (value == nil || value.isZero()):
				return nilAt(call.at)
			case value != nil:
				f.items = append(f.items, *value)
			}
			return f
		}
		if reads(call) {
			call.f, end.f, end.value = history.Read, history.Read, held(s.version, end.value)
			continue
		}
		from, to := held(s.version-1, nil), held(s.version, nil)
		if s.version > 1 {
			from = held(s.version-1, values[state{s.key, s.version - 1}])
		}
		if values[s] != nil {
			to = held(s.version, call.value)
		}
		call.f, end.f, call.value = history.CAS, history.CAS, &form{kind: vector, at: call.at, items: []form{*from, *to}}
		if end.kind == history.Fail {
			end.err = history.Mismatch
		}
	}
	m, _ := modelNamed(history.ModelCASRegister)
	a := newAssembler(text, m)
	a.h.Header.Initial.Every = history.Nil
	return a, nil
}
