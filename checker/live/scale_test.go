package live

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// longRun writes the history of a long run to a file as fast as it can. It has 20 clients on a few
// keys. Half of the operations are reads, and one change in a thousand has no answer.
type longRun struct {
	text   bytes.Buffer
	index  int
	keys   int
	values []int // by key: its value
	client [20]int
	// ask returns the operation of event n, and holds the value of a key. lie adds an answer that
	// breaks the promise, with an earlier value of the key.
	ask   func(n int) step
	holds func(key int) string
	lie   func(key int, value string)
}

// step is one operation of a long run.
type step struct {
	f, in, out string
	key        int
}

// newLongRun is a run of the workload register. One operation in ten is a cas.
func newLongRun(keys int) *longRun {
	r := &longRun{keys: keys, values: make([]int, keys)}
	r.ask, r.holds, r.lie = r.askRegister, r.value, r.stale
	for c := range r.client {
		r.client[c] = c
	}
	r.text.WriteString(`{"schism":1}` + "\n")
	return r
}

// newLongSessions ends with a session that reads the value of a key, and then an earlier one.
func newLongSessions() *longRun {
	r := newLongRun(5)
	r.lie = func(key int, value string) {
		r.stale(key, r.value(key))
		r.stale(key, value)
	}
	return r
}

func (r *longRun) event(client int, kind history.Kind, f string, key int, value string) {
	const apart = 50_000 // nanoseconds: 10,000 operations a second
	fmt.Fprintf(&r.text, `{"index":%d,"time":%d,"process":%d,"type":"%s","f":"%s","node":"n%d","key":"k%d","value":%s}`+
		"\n",
		r.index, r.index*apart, client, kind, f, 1+client%5, key, value)
	r.index++
}

// round lets every client call once. The answers come in the order of the calls.
func (r *longRun) round() {
	const next = 20 // distance to the process that replaces one with an unknown operation
	var steps [20]step
	for c := range steps {
		steps[c] = r.ask(r.index + 1)
		r.event(r.client[c], history.Invoke, steps[c].f, steps[c].key, steps[c].in)
	}
	for c, s := range steps {
		kind := history.OK
		if s.f != history.Read && s.f != history.CAS && r.index%997 == 0 {
			kind = history.Info
		}
		r.event(r.client[c], kind, s.f, s.key, s.out)
		if kind == history.Info {
			r.client[c] += next
		}
	}
}

func (r *longRun) askRegister(n int) step {
	s := step{f: history.Read, in: "null", key: n % r.keys}
	switch n % 10 {
	case 0, 3, 5, 8:
		s.f, s.in = history.Write, strconv.Itoa(n)
		r.values[s.key] = n
	case 6:
		s.f, s.in = history.CAS, fmt.Sprintf("[%s,%d]", r.value(s.key), n)
		r.values[s.key] = n
	}
	if s.out = s.in; s.f == history.Read {
		s.out = r.value(s.key)
	}
	return s
}

func (r *longRun) value(key int) string {
	if r.values[key] == 0 {
		return "null"
	}
	return strconv.Itoa(r.values[key])
}

// stale lets the first client read an earlier value of a key.
func (r *longRun) stale(key int, value string) {
	r.step(step{history.Read, "null", value, key})
}

// step is an operation of the first client.
func (r *longRun) step(s step) {
	r.event(r.client[0], history.Invoke, s.f, s.key, s.in)
	r.event(r.client[0], history.OK, s.f, s.key, s.out)
}

// longRuns are the workloads that are judged live, with the expected anomalies at the end. Lists
// and sets need many keys. With few, each read would soon be too long for the disk.
var longRuns = []longKind{
	{"register", "linearizable", "k0", []string{checker.StaleRead}, func() *longRun { return newLongRun(5) }},
	{"append", "linearizable", "k0", []string{checker.StaleRead},
		func() *longRun { return newLongLists(1000, history.Append).longRun }},
	{"counter", "linearizable", "k0", []string{checker.StaleRead, checker.Reordered},
		func() *longRun { return newLongCounter(5) }},
	{"mutex", "linearizable", "k0", []string{checker.DuplicateApply}, func() *longRun { return newLongLocks(5) }},
	{"queue", "linearizable", "k0", []string{checker.DuplicateApply}, func() *longRun { return newLongQueue(5) }},
	{"set", "linearizable", "k0", []string{checker.LostWrite},
		func() *longRun { return newLongLists(1000, history.Add).longRun }},
	{"register", "sessions", "k0", []string{checker.MonotonicReads}, newLongSessions},
	{"multi-register", "linearizable", "x, y", []string{checker.StaleRead}, newLongGroup},
	{"multi-register", "linearizable", "x, y", []string{checker.GSingle}, newTornGroup},
}

// longKind is a workload and the check that judges it.
type longKind struct {
	workload, check string
	key             string   // the key of the anomaly
	anomalies       []string // any of them
	begin           func() *longRun
}

func (k longKind) name() string { return k.workload + "-" + k.check }

func (k longKind) checks() []checker.Checker {
	s := scenario.Defaults()
	s.Workload.Name, s.Checks = k.workload, []string{k.check}
	return s.LiveChecks()
}

// play writes a run to a file. It returns the value that the first key held after half of it.
func (r *longRun) play(tb testing.TB, path string, operations int) (old string) {
	tb.Helper()
	file, err := os.Create(path)
	if err != nil {
		tb.Fatal(err)
	}
	defer file.Close()
	for done := 0; done < operations; done += len(r.client) {
		if r.round(); done <= operations/2 {
			old = r.holds(0)
		}
		if _, err := r.text.WriteTo(file); err != nil {
			tb.Fatal(err)
		}
	}
	return old
}

// TestLive_LongRun: live checking reports nothing about a valid run, and the wrong answer at its
// end.
func TestLive_LongRun(t *testing.T) {
	for _, kind := range longRuns {
		t.Run(kind.name(), func(t *testing.T) {
			r, path := kind.begin(), filepath.Join(t.TempDir(), "history.jsonl")
			old := r.play(t, path, 10_000)
			var found []checker.Anomaly
			tail := &history.Tail{Path: path}
			l := New(kind.checks(), func(a checker.Anomaly) { found = append(found, a) })
			if err := l.look(t.Context(), tail); err != nil || len(found) > 0 {
				t.Fatalf("reported an anomaly in a valid history: %+v, %v", found, err)
			}
			r.lie(0, old)
			file, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := r.text.WriteTo(file); err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(file.Close(), l.look(t.Context(), tail)); err != nil {
				t.Fatal(err)
			}
			if len(found) != 1 || !slices.Contains(kind.anomalies, found[0].Name) || found[0].Key != kind.key {
				t.Errorf("reported %+v, want %v on key %s", found, kind.anomalies, kind.key)
			}
		})
	}
}

// BenchmarkLive judges the beginning of a run once: the first minute, ten minutes and hour with 300
// operations per second.
func BenchmarkLive(b *testing.B) {
	for _, kind := range longRuns {
		for _, operations := range []int{18_000, 180_000, 1_080_000} {
			if (kind.workload == "append" || kind.workload == "set") && operations > 180_000 {
				continue // its reads would show 30 GB
			}
			b.Run(fmt.Sprintf("%s/%d", kind.name(), operations), func(b *testing.B) {
				path := filepath.Join(b.TempDir(), "history.jsonl")
				kind.begin().play(b, path, operations)
				b.ReportAllocs()
				for b.Loop() {
					l := New(kind.checks(), func(a checker.Anomaly) { b.Fatalf("%+v", a) })
					if err := l.look(b.Context(), &history.Tail{Path: path}); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
