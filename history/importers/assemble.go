package importers

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"schism/history"
	"schism/internal/lazy"
)

// assembler turns the events of another tool into a history.
type assembler struct {
	m          Model
	keying     keying
	h          *history.History
	pair       *history.Pairer
	open       map[history.Process]call
	keys       map[string]spelling // the first spelling of each key
	colonTexts map[string]*form    // the first form with each text that begins with a colon: a keyword or a string
	text       []byte              // the file, which the offsets of forms refer to
	last       int64               // the last :index
	clients    []history.Process   // for which standIn has made processes
	broadcasts bool                // the elements are messages of Maelstrom, which a node may get twice
}

// standIn returns a new process for an operation that overlaps another one of its client. It only
// serves to pair the events: in the history the operation has its client again.
func (a *assembler) standIn(client history.Process) history.Process {
	a.clients = append(a.clients, client)
	return math.MaxInt64 - history.Process(len(a.clients)-1)
}

// spelling is how a key is written at one place.
type spelling struct {
	value history.Value
	at    int
}

// call is an invocation that has no completion yet.
type call struct {
	key   string
	value history.Value
	op    Op
}

// assemble pairs the events. Their offsets refer to text, and each error names the line.
func assemble(text []byte, events []event, m Model) (*Import, error) {
	imported, err := newAssembler(text, m).assemble(events)
	return imported, inEvent(text, events, err)
}

func newAssembler(text []byte, m Model) *assembler {
	return &assembler{
		m: m, last: -1,
		h: &history.History{
			Header: history.Header{Schism: history.Format, Model: m.Name},
		},
		pair: history.NewPairer(), open: make(map[history.Process]call), keys: make(map[string]spelling),
		colonTexts: make(map[string]*form), text: text,
	}
}

func (a *assembler) assemble(events []event) (*Import, error) {
	a.broadcasts = slices.ContainsFunc(events, func(e event) bool { return e.f == "broadcast" })
	err := a.m.nameOperations(events)
	if err != nil {
		return nil, err
	}
	imported := &Import{History: a.h}
	if imported.Uninvoked = a.m.onlyCompletions(events); imported.Uninvoked {
		events = invokeAll(events)
	}
	if imported.Unnamed, err = assignProcesses(a.text, events); err != nil {
		return nil, err
	}
	if _, queue := a.m.op(history.Dequeue); queue == nil {
		if events, err = a.expandDrains(joinJournaled(events)); err != nil {
			return nil, err
		}
	}
	if a.m.Name == history.ModelLog {
		if events, err = a.splitKafka(events, imported); err != nil {
			return nil, err
		}
	}
	imported.lines, imported.Crowded = linesOf(a.text, events)
	if imported.Untimed, err = allLack(a.text, events, ":time", func(e *event) bool { return e.time < 0 }); err != nil {
		return nil, err
	}
	if a.keying, err = keyingOf(a.text, events, a.m); err != nil {
		return nil, err
	}
	for i := range events {
		e := &events[i]
		if !e.process.IsClient() {
			imported.Nemesis++
		}
		if err := a.add(e.unfold(a.text), int64(i)); err != nil {
			if _, ok := errors.AsType[*positioned](err); !ok {
				err = &positioned{at: e.at, err: err}
			}
			return nil, err
		}
	}
	a.h.Operations = a.pair.Operations()
	for i, o := range a.h.Operations {
		if n := math.MaxInt64 - int64(o.Process); n < int64(len(a.clients)) {
			a.h.Operations[i].Process = a.clients[n]
		}
	}
	return imported, nil
}

// inLine adds the line number to an error that has a position in the text.
func inLine(text []byte, err error) error { return inEvent(text, nil, err) }

// inEvent does the same, and also adds the number of the event if its line has several.
func inEvent(text []byte, events []event, err error) error {
	var p *positioned
	if !errors.As(err, &p) {
		return err
	}
	return fmt.Errorf("%s: %w", place(text, events, p.at), err)
}

// neighbours matches the border between two events.
var neighbours = lazy.Regexp(`\}\s*,?\s*[{#]`)

// place names the line of an offset. If the line has several events, it also names the event,
// counted from 0.
func place(text []byte, events []event, at int) string {
	line := fmt.Sprintf("line %d", lineOf(text, at))
	begin := bytes.LastIndexByte(text[:min(at, len(text))], '\n') + 1
	if !neighbours().Match(firstLine(text[begin:])) {
		return line
	}
	number := -1
	for i := 0; i < len(events) && events[i].at <= at; i++ {
		number++
	}
	if number < 0 {
		return line
	}
	return fmt.Sprintf("%s, event %d", line, number)
}

// lineOf returns the number of the line that contains an offset, from 1 on.
func lineOf(text []byte, at int) int {
	return 1 + bytes.Count(text[:min(at, len(text))], []byte("\n"))
}

// linesOf returns the line of each event, and reports whether two events share a line.
func linesOf(text []byte, events []event) (lines []int, crowded bool) {
	var ends []int // of the lines
	for at := 0; ; at++ {
		next := bytes.IndexByte(text[at:], '\n')
		if next < 0 {
			break
		}
		at += next
		ends = append(ends, at)
	}
	lines = make([]int, len(events))
	for i := range events {
		before, _ := slices.BinarySearch(ends, events[i].at)
		lines[i] = before + 1
		crowded = crowded || i > 0 && lines[i] == lines[i-1] && events[i].at != events[i-1].at
	}
	return lines, crowded
}

// allLack reports whether all events of clients lack a field. If only some do, it returns an error,
// because the missing values are unknown.
func allLack(text []byte, events []event, field string, lacks func(*event) bool) (bool, error) {
	var with, without *event
	for i := range events {
		e := &events[i]
		switch {
		case !e.process.IsClient():
			continue
		case lacks(e):
			without = cmp.Or(without, e)
		default:
			with = cmp.Or(with, e)
		}
		if with != nil && without != nil {
			return false, failAt(without.at, "%s is missing, although %s has it",
				field, place(text, events, with.at))
		}
	}
	return with == nil, nil
}

func (a *assembler) add(e *event, index int64) error {
	if e.index >= 0 && e.index <= a.last {
		return fmt.Errorf(":index %d after :index %d: events are out of order", e.index, a.last)
	}
	a.last = max(a.last, e.index)
	ours := history.Event{
		Index: index, Time: max(e.time, 0), Process: e.process, Kind: e.kind, F: e.f, Node: e.node, Error: e.err,
	}
	if e.process.IsClient() {
		fill := a.complete
		if e.kind == history.Invoke {
			fill = a.invoke
		}
		if err := fill(e, &ours); err != nil {
			return err
		}
	}
	if _, _, err := a.pair.Add(ours); err != nil {
		return err
	}
	a.h.Events++
	a.h.End = max(a.h.End, ours.At())
	return nil
}

// invoke fills in the argument of an invocation.
func (a *assembler) invoke(e *event, ours *history.Event) error {
	op, err := a.m.op(e.f)
	if err != nil {
		return err
	}
	c := call{key: a.m.Object, op: op, value: history.Nil}
	value := e.value
	if a.keying != single {
		var key *form
		key, value = a.split(e)
		if c.key, err = a.keyName(key); err != nil {
			return err
		}
	}
	switch {
	case value.isNil(), op.Value.resultOnly(): // some tools copy the answer of a read into its invocation
	case op.Value == Bare:
		err = fmt.Errorf("a %s has no value, but here it has %s", e.f, value.what())
	case op.Value == Transacts:
		c.value, err = a.transaction(value, true)
	default:
		c.value, err = a.value(op, value)
	}
	if err == nil && op.Value == Transacts {
		err = a.m.transaction(op, c.value)
	}
	if err != nil {
		return err
	}
	if ours.Key, ours.Value = c.key, c.value; e.final {
		ours.Name = history.Final
	}
	if _, busy := a.open[e.process]; !busy { // otherwise the pairer reports an error
		a.open[e.process] = c
	}
	return nil
}

// complete fills in the result. It only reads the answers of operations that were ok: other
// completions contain whatever the client had at hand.
func (a *assembler) complete(e *event, ours *history.Event) error {
	c, ok := a.open[e.process]
	if !ok {
		return nil // the pairer reports an error
	}
	delete(a.open, e.process)
	ours.Key, ours.Value = c.key, c.value
	if e.kind != history.OK || c.op.Value == Bare {
		return nil
	}
	value := e.value
	if a.keying == tuples && !value.isNil() || a.keying == named && e.key != nil {
		var key *form
		if key, value = a.split(e); key == nil {
			return fmt.Errorf("the answer of %s %s is not [key value]: %s", e.f, c.key, e.value.what())
		}
		var err error
		if ours.Key, err = a.keyName(key); err != nil { // if it is a different key, the pairer reports an error
			return err
		}
	}
	answer := history.Nil
	if !value.isNil() {
		var err error
		if answer, err = a.value(c.op, value); err != nil {
			return err
		}
	}
	if err := a.checkAnswer(e, c.op); err != nil {
		return err
	}
	switch {
	case c.op.Value.answers():
		ours.Value = answer
	case c.op.Value == Names && history.IsNil(c.value): // the answer is a token of the lock, not its owner
	case !history.IsNil(answer) && !bytes.Equal(answer, c.value):
		return fmt.Errorf("process %v was answered that its %s of %s was one of %s", e.process, e.f, c.value, answer)
	}
	return nil
}

// checkAnswer returns an error if the answer is missing although it is the whole point of the
// operation. If a missing answer counted as nil, which is a possible answer, any history could be
// valid.
func (a *assembler) checkAnswer(e *event, op Op) error {
	switch {
	case !op.Value.resultOnly() && op.Value != Asks:
		return nil
	case e.value == nil:
		return fmt.Errorf("a %s is :ok without :value", e.f)
	case a.keying == tuples && e.value.isNil():
		return fmt.Errorf("a %s is :ok with nil, and not with [key value] like the others", e.f)
	}
	return nil
}

// split returns the key and the value of an event. The key is nil if there is none.
func (a *assembler) split(e *event) (key, value *form) {
	switch {
	case a.keying == named:
		return e.key, e.value
	case e.value.isPair():
		return &e.value.items[0], &e.value.items[1]
	}
	return nil, e.value
}

// keyName returns the name of a key: its text, without the quotes of a string.
func (a *assembler) keyName(key *form) (string, error) {
	if key.kind == fieldName { // fields in JSON are always strings, so "1" may also stand for 1
		return key.string()
	}
	v, err := a.plain(key)
	if key.isSymbol() {
		v, err = history.Value(key.text), nil
	}
	if err != nil {
		return "", err
	}
	name := string(v)
	switch key.kind {
	case keyword:
		name = string(key.text)
	case str:
		if name, err = key.string(); err != nil {
			return "", err
		}
	}
	err = a.oneKey(name, v, key.at)
	if also := strings.TrimPrefix(strings.TrimSuffix(name, ".0"), ":"); err == nil && key.kind != str && also != name {
		err = a.oneKey(also, v, key.at) // as 3 and 3.0, or "x" and :x, a key would have two registers
	}
	return name, err
}

// oneKey returns an error if the key v has the same text as another one.
func (a *assembler) oneKey(text string, v history.Value, at int) error {
	before, known := a.keys[text]
	if !known {
		a.keys[text] = spelling{v, at}
	} else if !bytes.Equal(before.value, v) {
		return failAt(at, "the key %s differs from %s in line %d only by its type; schism cannot distinguish them",
			v, before.value, lineOf(a.text, before.at))
	}
	return nil
}
