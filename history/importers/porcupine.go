package importers

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"schism/history"
)

// This file reads the operations of Porcupine, as json.Marshal writes a []porcupine.Operation.
// Their Input and Output have types of the user. Most are structs with an operation, a key and a
// value, and the names of the fields differ little.

// inputFields and outputFields have the meaning of a field by its name, in lower case and without
// underscores.
var (
	inputFields = map[string]string{
		"op": "op", "f": "op", "kind": "op", "type": "op", "optype": "op", "operation": "op", "method": "op",
		"key": "key", "k": "key",
		"value": "value", "val": "value", "v": "value",
		"from": "from", "old": "from", "oldvalue": "from", "expect": "from", "expected": "from",
		"to": "to", "new": "to", "newvalue": "to",
		"version": "version",
	}
	outputFields = map[string]string{
		"value": "value", "val": "value", "v": "value",
		"found": "found", "exists": "found",
		"ok": "ok", "success": "ok", "swapped": "ok",
		"unknown": "unknown", "err": "err", "error": "err", "version": "version",
	}
)

// functions has the operations by their names, in lower case and without separators. A number means
// the same as in Porcupine's own tests.
var functions = map[string]string{
	"get": history.Read, "read": history.Read, "0": history.Read,
	"put": history.Write, "set": history.Write, "write": history.Write, "1": history.Write,
	"append": history.Append, "delete": history.Delete, "del": history.Delete, "remove": history.Delete,
	"cas": history.CAS, "compareandset": history.CAS, "compareandswap": history.CAS,
}

func isPorcupine(head []byte) bool {
	r := ednReader{text: head, json: true}
	if _, _, err := r.enter(); err != nil {
		return false
	}
	m, err := r.form(1, 0)
	if err != nil {
		return false
	}
	_, err = operationFields(&m)
	return err == nil && !isEtcd(head)
}

// operationFields returns the fields of an operation by their names in lower case.
func operationFields(m *form) (map[string]*form, error) {
	fields, err := fieldsOf(m, func(name string) string { return name })
	if err != nil {
		return nil, err
	}
	for _, name := range []string{"input", "output", "call", "return"} {
		if fields[name] == nil {
			return nil, failAt(m.at, "the field %q is missing: want a porcupine.Operation", name)
		}
	}
	return fields, nil
}

func fieldsOf(m *form, meaning func(name string) string) (map[string]*form, error) {
	if m.kind != mapping {
		return nil, failAt(m.at, "want an object, found %s", m.what())
	}
	all := make(map[string]*form)
	for i := 0; i+1 < len(m.items); i += 2 {
		key, value := &m.items[i], &m.items[i+1]
		name := meaning(strings.ReplaceAll(strings.ToLower(string(key.word())), "_", ""))
		switch {
		case name == "" && !value.isZero():
			return nil, failAt(key.at, "unknown field %s: if it does not matter for the verdict, leave it out", key.text)
		case all[name] != nil:
			return nil, failAt(key.at, "the field %s has the same meaning as another field", key.text)
		case name != "":
			all[name] = value
		}
	}
	return all, nil
}

// isZero reports whether a form is what Go writes for a field that was not set.
func (f *form) isZero() bool {
	switch string(f.text) {
	case "", "nil", "false", "0", `""`:
		return len(f.items) == 0
	}
	return false
}

// porcupineReader collects the operations of a file.
type porcupineReader struct {
	m     Model
	calls []event
	ends  []event // of each call
	// writesSay is set if the field ok is true for some write. Otherwise it is not used for writes.
	writesSay bool
	doubtful  error // the first write that is not ok
	// nanoseconds is set if the times are known to count them from the start.
	nanoseconds bool
	// versions has the field Version of each call: from the Input, or for a read from the Output.
	versions []*form
	// versioned is set if a put has a Version, and an Err that says whether it applied.
	versioned bool
}

func readPorcupine(in io.Reader, m Model) (*Import, error) {
	text, err := readFor(m, in)
	if err != nil {
		return nil, err
	}
	p := &porcupineReader{m: m}
	r := &ednReader{text: text, json: true, record: p.operation}
	all, err := r.events()
	if err == nil {
		err = wellFormed(text, all)
	}
	if err == nil && p.writesSay {
		err = p.doubtful
	}
	a := newAssembler(text, m)
	if err == nil && p.versioned {
		a, err = p.asSwaps(text)
	}
	var imported *Import
	if err == nil {
		events, numbers, shared := p.events(a)
		if imported, err = a.assemble(events); err == nil {
			imported.lines, imported.operations, imported.Shared = numbers, true, shared
		}
	}
	return imported, inOperation(all, err)
}

// inOperation adds the number of the operation to an error that has a position, from 0 on as in Go.
func inOperation(all []event, err error) error {
	var p *positioned
	if !errors.As(err, &p) {
		return err
	}
	after, _ := slices.BinarySearchFunc(all, p.at+1, func(e event, at int) int { return cmp.Compare(e.at, at) })
	return fmt.Errorf("operation %d: %w", max(after-1, 0), err)
}

// operation reads a porcupine.Operation. It returns the call and keeps the answer.
func (p *porcupineReader) operation(m form) (event, error) {
	call := event{at: m.at, index: -1, kind: history.Invoke}
	fields, err := operationFields(&m)
	if err != nil {
		return call, err
	}
	if id := fields["clientid"]; id != nil {
		if call.process, err = process(id); err != nil {
			return call, err
		}
	}
	end := call
	if call.time, err = timestamp(fields["call"]); err != nil {
		return call, err
	}
	if end.time, err = timestamp(fields["return"]); err != nil {
		return call, err
	}
	if end.time < call.time {
		return call, failAt(m.at, "it returns at %d, before its call at %d", end.time, call.time)
	}
	if err := p.input(fields["input"], &call); err != nil {
		return call, err
	}
	end.f, end.key, end.kind = call.f, call.key, history.OK
	if err := p.output(fields["output"], &end); err != nil {
		return call, err
	}
	p.calls, p.ends = append(p.calls, call), append(p.ends, end)
	return call, nil
}

// timestamp reads a time in any unit. It may be negative.
func timestamp(f *form) (int64, error) {
	n, err := strconv.ParseInt(string(f.text), 10, 64)
	if err != nil {
		return 0, failAt(f.at, "the time %.40s is not a whole number of 64 bits", f.what())
	}
	return n, nil
}

const lowerCase = "json.Marshal leaves out fields that begin with a lower-case letter; " +
	"let them begin with a capital letter"

func (p *porcupineReader) input(f *form, call *event) error {
	fields, err := fieldsOf(f, func(name string) string { return inputFields[name] })
	if err != nil {
		return fmt.Errorf("in Input: %w", err)
	}
	op := fields["op"]
	if op == nil {
		return failAt(f.at, "the Input has no field Op: %s", lowerCase)
	}
	word := strings.NewReplacer("_", "", "-", "", " ", "").Replace(strings.ToLower(string(op.word())))
	if op.kind == scalar {
		word = string(op.text)
	}
	call.f = functions[word]
	if word == "2" {
		call.f = history.CAS
		if p.m.Name == history.ModelKV {
			call.f = history.Append
		}
	}
	call.key, call.value = fields["key"].clone(), fields["value"].clone()
	p.versions = append(p.versions, fields["version"].clone())
	switch {
	case call.f == "":
		return failAt(op.at, "unknown operation %.40s: want get, put, append, delete or cas", op.what())
	case call.f == history.Read && op.kind == scalar && call.value != nil && !call.value.isZero():
		return failAt(op.at, "the Op %s means get, as in Porcupine's tests, but has the value %.40s: write the name of the "+
			"operation instead of a number", word, call.value.what())
	case call.f == history.Delete && call.value != nil && call.value.isZero():
		call.value = nil
	case call.f == history.CAS:
		to := cmp.Or(fields["to"], fields["value"])
		if fields["from"] == nil || to == nil {
			return failAt(f.at, "a cas needs the fields From and To; Op 2 is an append only in the model kv")
		}
		call.value = &form{kind: vector, at: f.at, items: []form{*fields["from"], *to}}
	}
	if p.m.Name == history.ModelKV { // its operations have other names
		call.f = cmp.Or(map[string]string{history.Read: Get, history.Write: Put}[call.f], call.f)
	}
	return nil
}

// output reads the answer. An operation with an unknown outcome becomes an info, and a cas that
// found another value a mismatch.
func (p *porcupineReader) output(f *form, end *event) error {
	fields := map[string]*form{"value": f}
	if f.kind == mapping {
		var err error
		if fields, err = fieldsOf(f, func(name string) string { return outputFields[name] }); err != nil {
			return fmt.Errorf("in Output: %w", err)
		}
	}
	is := func(name, value string) bool { return fields[name] != nil && string(fields[name].text) == value }
	reads := end.f == history.Read || end.f == Get
	failure, version := fields["err"], &p.versions[len(p.versions)-1]
	switch {
	case reads && (*version == nil || (*version).isZero()):
		*version = fields["version"].clone()
	case !reads && *version != nil && failure != nil && !failure.isZero():
		p.versioned = true
	case *version != nil && !(*version).isZero():
		return failAt(f.at, `in Input: unknown field "Version": only a put has one, and then its Output needs an Err`)
	}
	switch {
	case is("unknown", "true") || is("err", `"ErrMaybe"`):
		end.kind = history.Info
	case !reads && (is("err", `"ErrVersion"`) || is("err", `"ErrNoKey"`)):
		end.kind, end.err = history.Fail, string(failure.word())
	case failure != nil && (failure.kind == mapping || !failure.isZero()) && !is("err", `"OK"`) && !is("err", `"ErrNoKey"`):
		return failAt(failure.at, "the error %.40s does not say whether the operation took effect: leave the operation "+
			"out if it had none, or write \"Unknown\": true", failure.what())
	case reads:
		end.value = fields["value"].clone()
		switch {
		case is("found", "false") || is("err", `"ErrNoKey"`):
			end.value = nilAt(f.at)
		case end.value == nil:
			return failAt(f.at, "the Output has no field Value: %s", lowerCase)
		case f.isNil() && end.time == math.MaxInt64:
			end.kind = history.Info
		case f.isNil():
			return failAt(f.at, "a read has no Output: leave it out if it has no answer, or write {\"Value\": null}")
		case is("ok", "false") && fields["found"] == nil && end.value.isZero():
			return failAt(f.at, "the field Ok is false: leave the read out if it failed, or write \"Found\": false")
		}
		if p.m.Name == history.ModelKV && end.value.isNil() {
			end.value = &form{kind: str, at: f.at, text: []byte(`""`)}
		}
	case end.f == history.CAS:
		if f.kind == scalar {
			fields["ok"] = f
		}
		switch {
		case is("ok", "false"):
			end.kind, end.err = history.Fail, history.Mismatch
		case !is("ok", "true"):
			return failAt(f.at, "the Output of a cas must have the field Ok, which says whether it found its value")
		}
	case end.f == history.Delete: // whether it found a value does not count
	case is("ok", "true"):
		p.writesSay = true
	case is("ok", "false") && p.doubtful == nil:
		p.doubtful = failAt(f.at, "a write is not Ok: leave it out if it had no effect, or write \"Unknown\": true")
	}
	return nil
}

// events returns the calls and answers in the order of their times, with the number of the
// operation for each. As in Porcupine, operations that touch at one time overlap.
//
// Many programs give all operations the same ClientId. An operation that is called while another
// one of its client is open gets a stand-in, and shared is true if that one was answered.
func (p *porcupineReader) events(a *assembler) (all []event, numbers []int, shared bool) {
	type moment struct {
		at     int64
		number int
		ends   bool
	}
	moments := make([]moment, 0, 2*len(p.calls))
	until := int64(math.MinInt64)
	for i := range p.calls {
		moments = append(moments, moment{p.calls[i].time, i, false}, moment{p.ends[i].time, i, true})
		until = max(until, p.calls[i].time)
		if p.ends[i].time != math.MaxInt64 {
			until = max(until, p.ends[i].time)
		}
	}
	slices.SortStableFunc(moments, func(a, b moment) int {
		if c := cmp.Compare(a.at, b.at); c != 0 || a.ends == b.ends {
			return c
		} else if a.ends {
			return 1
		}
		return -1
	})
	if len(moments) == 0 {
		return nil, nil, false
	}
	clock := clockOf(moments[0].at)
	if p.nanoseconds {
		clock = func(at int64) int64 { return at }
	}
	open := make(map[history.Process]int) // the open operation of each process
	for _, m := range moments {
		e := &p.calls[m.number]
		if m.ends {
			e = &p.ends[m.number]
			e.process = p.calls[m.number].process
			delete(open, e.process)
		} else {
			if before, busy := open[e.process]; busy {
				shared = shared || p.ends[before].kind != history.Info && p.ends[before].time != math.MaxInt64
				e.process = a.standIn(e.process)
			}
			open[e.process] = m.number
		}
		e.time = clock(min(m.at, until))
		all, numbers = append(all, *e), append(numbers, m.number)
	}
	return all, numbers, shared
}

// clockOf returns a function that converts times to nanoseconds since the first one. Only the time
// since 1970 shows its unit, from 2001 to 2100. The times of others are -1.
func clockOf(first int64) func(int64) int64 {
	for _, unit := range []int64{1, 1e3, 1e6} {
		if second := int64(1e9) / unit; first/second >= 1e9 && first/second < 4.1e9 {
			return func(at int64) int64 { return min(at-first, math.MaxInt64/unit) * unit }
		}
	}
	return func(int64) int64 { return -1 }
}
