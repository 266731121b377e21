package importers

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"schism/history"
)

// This file reads the operations of Jepsen's test of Kafka, which Maelstrom shares:
//
//	:send [[:send key value]]  is answered by  [[:send key [offset value]]]
//	:poll [[:poll]]            is answered by  [[:poll {key [[offset value] ...]}]]
//	:txn                       has several of them
//
// Each send, and each key of a poll, becomes an operation that lasts as long as the whole request.
// A poll gets the offset after the last one that its process got. It gets none if the position is
// unknown: in a key that was just assigned, after a poll that did not succeed, and always after a
// :subscribe, where a rebalance may move it.
//
// The test ends with consumers that seek to the beginning. Their polls are the final reads.
// Maelstrom writes those to history.edn without their answers, as [[:poll]].

// kafkaReader rewrites the events.
type kafkaReader struct {
	*assembler
	events    []event
	rewritten [][]event // what takes the place of each event
	consumers map[history.Process]*consumer
	logs      map[string]*kafkaLog // by the text of the key
	lastSend  int                  // this and the next two are indexes in events, or -1
	firstSeek int                  // the first assign of a final consumer
	omitted   int                  // the call of a final poll whose answer is not in the file
}

// consumer is what is known about one process.
type consumer struct {
	call       int              // its open invocation, or -1
	positions  map[string]int64 // by the text of the key
	subscribed bool
	final      bool
	idle       bool // its last poll was a final one that got nothing
}

// kafkaLog has the values of one key.
type kafkaLog struct {
	key           *form
	acked, polled map[string]bool
}

// part is one operation on one key.
type part struct {
	f                   string
	key, input, outcome *form
	final               bool
}

func (a *assembler) splitKafka(events []event, imported *Import) ([]event, error) {
	r := &kafkaReader{assembler: a, events: events, rewritten: make([][]event, len(events)), firstSeek: -1, omitted: -1,
		consumers: make(map[history.Process]*consumer), logs: make(map[string]*kafkaLog)}
	for i, e := range events {
		if e.f == history.Send || e.f == history.Txn {
			r.lastSend = i
		}
	}
	for i := range events {
		if err := r.add(i); err != nil {
			return nil, err
		}
	}
	for _, p := range slices.Sorted(maps.Keys(r.consumers)) {
		if c := r.consumers[p]; c.call >= 0 {
			if err := r.complete(c, c.call); err != nil {
				return nil, err
			}
		}
	}
	r.countUnseen(imported)
	return slices.Concat(r.rewritten...), nil
}

func (r *kafkaReader) add(i int) error {
	e := &r.events[i]
	c := r.consumers[e.process]
	if c == nil {
		c = &consumer{call: -1, positions: make(map[string]int64)}
		r.consumers[e.process] = c
	}
	switch {
	case !e.process.IsClient() || e.key != nil:
		r.rewritten[i] = []event{*e}
	case e.f == "crash":
		c.positions, c.final = make(map[string]int64), false
	case e.f == "subscribe":
		c.positions, c.final, c.subscribed = make(map[string]int64), false, true
	case e.f == "assign":
		r.assign(c, i)
	case e.f == "debug-topic-partitions":
	case e.f != history.Send && e.f != history.Poll && e.f != history.Txn:
		_, err := r.m.op(e.f)
		return &positioned{at: e.at, err: err}
	case e.kind == history.Invoke && c.call >= 0:
		return failAt(e.at, "process %v invokes %s while its %s is still open", e.process, e.f, r.events[c.call].f)
	case e.kind == history.Invoke:
		c.call = i
	case c.call < 0:
		return failAt(e.at, "process %v completes %s (%s) that it never invoked", e.process, e.f, e.kind)
	default:
		return r.complete(c, i)
	}
	return nil
}

// assign keeps the positions in the keys that it names again, unless it seeks to their beginning.
func (r *kafkaReader) assign(c *consumer, i int) {
	e, before := &r.events[i], c.positions
	if e.kind == history.Invoke || e.kind == history.Fail {
		return
	}
	c.positions, c.final, c.idle = make(map[string]int64), false, false
	if e.kind != history.OK || e.value == nil {
		return
	}
	for _, key := range e.value.items {
		next, known := before[string(key.text)]
		if e.rewinds {
			next, known = 0, true
		}
		if known {
			c.positions[string(key.text)] = next
		}
	}
	c.subscribed, c.final = false, e.rewinds && i > r.lastSend
	if c.final && r.firstSeek < 0 {
		r.firstSeek = i
	}
}

// complete adds the parts of the open request. end is its completion, or else its invocation.
func (r *kafkaReader) complete(c *consumer, end int) error {
	ok, source := r.events[end].kind == history.OK, r.events[c.call]
	if ok {
		source = r.events[end]
	}
	steps := source.unfold(r.text).value
	if !steps.isTransaction() {
		return failAt(source.at, "want [[:send key value]] or [[:poll]], as in Jepsen's test of Kafka")
	}
	for i := range steps.items {
		parts, err := r.parts(c, &steps.items[i], ok)
		if err != nil {
			return err
		}
		for _, p := range parts {
			r.emit(p, c.call, end)
		}
	}
	c.call = -1
	return nil
}

// emit adds the events of a part. It has no completion if end is call.
func (r *kafkaReader) emit(p part, call, end int) {
	process := r.standIn(r.events[call].process)
	put := func(i int, value *form) {
		e := r.events[i]
		e.process, e.f, e.key, e.value, e.final, e.index, e.folded = process, p.f, p.key, value, p.final, -1, false
		r.rewritten[i] = append(r.rewritten[i], e)
	}
	put(call, p.input)
	if end != call {
		put(end, p.outcome)
	}
}

func (r *kafkaReader) parts(c *consumer, step *form, ok bool) ([]part, error) {
	switch items := step.items; {
	case len(items) == 3 && string(items[0].word()) == history.Send:
		send := part{f: history.Send, key: &items[1], input: &items[2], outcome: nilAt(step.at)}
		if ok && items[2].isPair() { // otherwise its offset is unknown
			send.outcome, send.input = &items[2].items[0], &items[2].items[1]
		}
		if ok {
			r.log(send.key).acked[textOf(send.input)] = true
		}
		return []part{send}, nil
	case len(items) == 0 || string(items[0].word()) != history.Poll:
	case !ok:
		clear(c.positions)
		return nil, nil
	case len(items) == 1 && c.final:
		r.omitted = c.call
		clear(c.positions)
		return nil, nil
	case len(items) == 1:
		return nil, nil
	case len(items) == 2 && (items[1].kind == mapping || items[1].isNil()):
		return r.polls(c, &items[1])
	}
	return nil, failAt(step.at, "want [:send key [offset value]] or [:poll {key [[offset value] ...]}]")
}

// polls returns a poll for each key with records. A final poll without any record reads all keys.
func (r *kafkaReader) polls(c *consumer, answer *form) (parts []part, err error) {
	poll := func(key, records *form) {
		from := nilAt(answer.at)
		if next, known := c.positions[string(key.text)]; known && !c.subscribed {
			from.text = strconv.AppendInt(nil, next, 10)
		}
		parts = append(parts, part{history.Poll, key, from, records, c.final})
	}
	for i := 0; i+1 < len(answer.items); i += 2 {
		key, records := &answer.items[i], &answer.items[i+1]
		if len(records.items) > 0 {
			poll(key, records)
		}
		for _, record := range records.items {
			if !record.isPair() {
				return nil, failAt(record.at, "a record is [offset value], not %s", record.what())
			}
			offset, err := record.items[0].whole()
			if err != nil {
				return nil, err
			}
			c.positions[string(key.text)] = offset + 1
			r.log(key).polled[textOf(&record.items[1])] = true
		}
	}
	idle := c.final && parts == nil
	if idle && !c.idle { // a consumer may wait for minutes, with thousands of keys
		for _, key := range slices.Sorted(maps.Keys(c.positions)) {
			if log := r.logs[key]; log != nil {
				poll(log.key, nilAt(answer.at))
			}
		}
	}
	c.idle = idle
	return parts, nil
}

func (r *kafkaReader) log(key *form) *kafkaLog {
	log := r.logs[string(key.text)]
	if log == nil {
		log = &kafkaLog{key: key, acked: make(map[string]bool), polled: make(map[string]bool)}
		r.logs[string(key.text)] = log
	}
	return log
}

// Maelstrom's final consumers stop when they have the last record of each key, or else after 10 s.
const caughtUpWithin = 9 * time.Second

// countUnseen notes the acknowledged records that no poll has. Jepsen calls each an error.
func (r *kafkaReader) countUnseen(imported *Import) {
	unseen := 0
	for _, key := range slices.Sorted(maps.Keys(r.logs)) {
		log := r.logs[key]
		maps.DeleteFunc(log.acked, func(value string, _ bool) bool { return log.polled[value] })
		unseen += len(log.acked)
		if len(log.acked) > 0 && r.omitted >= 0 { // that poll may have got them
			r.emit(part{f: history.Poll, key: log.key, input: nilAt(log.key.at), final: true}, r.omitted, r.omitted)
		}
	}
	if unseen == 0 {
		return
	}
	records := strconv.Itoa(unseen) + " of the acknowledged records"
	if r.omitted < 0 {
		imported.Undecided = "No poll has " + records + ", which Jepsen calls invalid."
		return
	}
	const why = "this file lacks the answers of the last polls: check history.txt"
	began, ended := r.events[r.firstSeek].time, r.events[r.omitted].time
	if began >= 0 && time.Duration(ended-began) < caughtUpWithin && r.events[len(r.events)-1].kind == history.OK {
		imported.NotJudged = append(imported.NotJudged, records+", which no poll has, because "+why)
	} else {
		imported.Undecided = "No poll has " + records + ", but " + why + "."
	}
}

func nilAt(at int) *form { return &form{at: at, text: []byte("nil")} }

// textOf returns the canonical text of a value. The assembler reports a form that is no value.
func textOf(f *form) string {
	v, _ := f.value()
	return string(v)
}
