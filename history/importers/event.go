package importers

import (
	"bytes"
	"fmt"

	"schism/history"
)

// event is one event as another tool wrote it.
type event struct {
	at      int // offset of its first byte
	kind    history.Kind
	process history.Process
	unnamed bool // it has no :process
	f       string
	key     *form // nil: the file has no field for keys
	value   *form // nil: the event has no value
	time    int64 // -1: not in the file
	index   int64 // -1: not in the file
	node    string
	err     string
	final   bool // it has :final? true
	rewinds bool // it has :seek-to-beginning? true

	folded, json bool // see fold
}

// fold frees the steps of a transaction, whose forms are ten times as large as their text. Only the
// outline of a value is needed until the events are paired.
func (e event) fold(json bool) event {
	if (e.f == history.Txn || e.f == "") && e.value.isTransaction() && e.value.items[0].kind == vector {
		for i := range e.value.items {
			e.value.items[i].items = nil
		}
		e.folded, e.json = true, json
	}
	return e
}

// unfold reads a folded value again.
func (e event) unfold(text []byte) *event {
	if e.folded {
		whole, _ := (&ednReader{text: text, pos: e.value.at, json: e.json}).form(2, e.at) // it was read before
		e.value = &whole
	}
	return &e
}

// fields are the fields of an event that are read. All others are ignored.
type fields struct {
	kind, process, f, key, value, time, index, node, err, final, rewinds *form
}

// eventOf reads an event from its map. The event does not keep the map in memory.
func eventOf(m form) (event, error) {
	var fs fields
	m = m.withoutNamespace()
	if m.kind != mapping {
		return event{}, failAt(m.at, "want an event, a map with :type, :process and :f, found %s", m.what())
	}
	for i := 0; i+1 < len(m.items); i += 2 {
		key := &m.items[i]
		at := fs.field(key)
		if at == nil && fs.misspelled(key) {
			return event{}, failAt(key.at, "the field %s must be written in lower case", key.text)
		}
		if at == nil {
			continue
		}
		if *at != nil {
			return event{}, failAt(key.at, "duplicate field %s", key.text)
		}
		*at = &m.items[i+1]
	}
	fs.key, fs.value = fs.key.clone(), fs.value.clone()
	return fs.event(m.at)
}

// withoutNamespace returns the map in #:op{:type :ok}. Clojure prints a map so if all its fields
// have one namespace.
func (f form) withoutNamespace() form {
	if f.kind == tagged && len(f.items) == 2 && f.items[0].kind == keyword && f.items[1].kind == mapping {
		return f.items[1]
	}
	return f
}

func (fs *fields) field(key *form) **form {
	if key.kind != keyword && key.kind != fieldName {
		return nil
	}
	switch string(key.word()) {
	case "type":
		return &fs.kind
	case "process":
		return &fs.process
	case "f":
		return &fs.f
	case "key":
		return &fs.key
	case "value":
		return &fs.value
	case "time":
		return &fs.time
	case "index":
		return &fs.index
	case "node":
		return &fs.node
	case "error":
		return &fs.err
	case "final?":
		return &fs.final
	case "seek-to-beginning?":
		return &fs.rewinds
	}
	return nil
}

// misspelled reports whether key is a JSON field that would be read if it were in lower case.
// Ignoring a "Key" could merge many registers into one.
func (fs *fields) misspelled(key *form) bool {
	return key.kind == fieldName && fs.field(&form{kind: fieldName, text: bytes.ToLower(key.text)}) != nil
}

func (fs *fields) event(at int) (event, error) {
	e := event{at: at, key: fs.key, value: fs.value, time: -1, index: -1, unnamed: fs.process.isNil()}
	var err error
	if !e.unnamed {
		if e.process, err = process(fs.process); err != nil || !e.process.IsClient() {
			return e, err
		}
	}
	if e.kind, err = kind(fs.kind, at); err != nil {
		return e, err
	}
	if e.f, err = function(fs.f); err != nil {
		return e, err
	}
	if e.time, err = count(fs.time); err != nil {
		return e, fmt.Errorf(":time: %w", err)
	}
	if e.index, err = count(fs.index); err != nil {
		return e, fmt.Errorf(":index: %w", err)
	}
	if fs.node != nil && fs.node.kind == str {
		if e.node, err = fs.node.string(); err != nil {
			return e, err
		}
	}
	e.err, e.final, e.rewinds = e.reason(fs.err), fs.final.isTrue(), fs.rewinds.isTrue()
	return e, nil
}

func (f *form) isTrue() bool { return f != nil && string(f.text) == "true" }

// count reads an :index or a :time. It returns -1 if the event has none; Jepsen itself also writes
// -1 in this case.
func count(f *form) (int64, error) {
	if f.isNil() || string(f.text) == "-1" {
		return -1, nil
	}
	return f.whole()
}

func process(f *form) (history.Process, error) {
	if string(f.word()) == "nemesis" {
		return history.Nemesis, nil
	}
	n, err := f.whole()
	if err != nil {
		return 0, failAt(f.at, "the process %.40s: want a number of 0 or more, or :nemesis", f.what())
	}
	return history.Process(n), nil
}

func kind(f *form, at int) (history.Kind, error) {
	if f == nil {
		return "", failAt(at, "the field :type is missing")
	}
	switch k := history.Kind(f.word()); k {
	case history.Invoke, history.OK, history.Fail, history.Info:
		return k, nil
	}
	return "", failAt(f.at, "the type %.40s: want :invoke, :ok, :fail or :info", f.what())
}

// function returns the name of an operation, or "" if the event has none.
func function(f *form) (string, error) {
	if f.isNil() {
		return "", nil
	}
	word := f.word()
	if len(word) == 0 {
		return "", failAt(f.at, "the operation %.40s: want a keyword such as :read", f.what())
	}
	return string(word), nil
}

// reason returns the reason for fail or info. Older versions of Jepsen wrote it in place of the
// value.
func (e *event) reason(err *form) string {
	if e.kind != history.Fail && e.kind != history.Info {
		return ""
	}
	if err.isNil() && e.value != nil && e.value.kind == keyword {
		err = e.value
	}
	if err.isNil() {
		return ""
	}
	if err.kind == str {
		if text, bad := err.string(); bad == nil {
			return foreignReason(text)
		}
	}
	if v, bad := err.value(); bad == nil && err.kind != keyword {
		return foreignReason(string(v))
	}
	return foreignReason(err.what())
}

// foreignReason makes sure that the text of another tool never equals history.Mismatch. That text
// is evidence about the value that a cas found, but in other tools a fail only means that the
// operation had no effect.
func foreignReason(text string) string {
	if text == history.Mismatch {
		return "reported as a mismatch"
	}
	return text
}

// events reads all events of a text. They are maps, either one after the other or all in one
// vector. If there is an error, it also returns the events up to the bad one.
func (r *ednReader) events() ([]event, error) {
	opened, end, err := r.enter()
	if err != nil {
		return nil, err
	}
	var all []event
	for {
		ok, err := r.more(0)
		switch {
		case err != nil:
			return nil, err
		case !ok && opened >= 0:
			return nil, r.unfinished(opened)
		case !ok:
			return all, nil
		case opened >= 0 && r.text[r.pos] == end:
			r.pos++
			if err := r.nothingLeft(); err != nil {
				return nil, err
			}
			return all, nil
		}
		e, err := r.event()
		all = append(all, e)
		if err != nil {
			return all, err
		}
	}
}

func (r *ednReader) event() (event, error) {
	from := r.pos
	m, err := r.form(1, from)
	switch {
	case err != nil:
		return event{at: from}, err
	case r.pos-from > maxEvent:
		return event{at: from}, failAt(from, "this event is longer than %d bytes", maxEvent)
	}
	r.spare = m.items[:0]
	record := eventOf
	if r.record != nil {
		record = r.record
	}
	e, err := record(m)
	if err != nil {
		return event{at: from}, err
	}
	return e.fold(r.json), nil
}

// enter enters the vector around all events, if there is one. opened is its offset, or -1.
func (r *ednReader) enter() (opened int, end byte, err error) {
	ok, err := r.more(0)
	if err != nil || !ok {
		return -1, 0, err
	}
	switch r.text[r.pos] {
	case '[':
		end = ']'
	case '(':
		end = ')'
	default:
		return -1, 0, nil
	}
	r.pos++
	return r.pos - 1, end, nil
}

func (r *ednReader) nothingLeft() error {
	ok, err := r.more(0)
	if ok {
		return failAt(r.pos, "unexpected text after the end of the history: %.40q", firstLine(r.text[r.pos:]))
	}
	return err
}

func firstLine(text []byte) []byte {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	return line
}
