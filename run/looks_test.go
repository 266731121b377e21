package run

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/scenario"
	"schism/workload"
)

// At the end of a run, clients read the keys that they have used, and no others.
func TestFinalLooks_Keys(t *testing.T) {
	rec, err := history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	r := &run{tally: newTally(rec)}
	for i, op := range []workload.Op{
		{F: history.Write, Key: "y", Value: history.Int(1)},
		{F: history.Txn, Value: history.Value(`[["r","b",null],["append","a",1]]`)},
		{F: history.Read, Key: "y", Value: history.Nil},
	} {
		if _, err := workload.Do(r.tally, muteClient{&mute{asked: make(map[string]int)}, "n1"}, history.Process(i), "n1", op,
			time.Second); err != nil {
			t.Fatal(err)
		}
	}
	if got := r.tally.used(); !slices.Equal(got, []string{"a", "b", "y"}) {
		t.Errorf("used: %v", got)
	}
}

// using returns a tally of operations on these keys.
func using(keys ...string) *tally {
	t := newTally(nil)
	for _, key := range keys {
		t.keys[key] = true
	}
	return t
}

// outlet is a driver of a queue. next returns the answer to a dequeue.
type outlet struct {
	heard
	next func(asked int) workload.Answer
	n    int
	keys string // in the order in which they were asked for
}

func (o *outlet) Dial(cluster.Node) workload.Client { return o }
func (o *outlet) Do(_ context.Context, op workload.Op) workload.Answer {
	o.keys += op.Key
	o.n++
	return o.next(o.n)
}

// A queue is emptied as long as it has something new, and its end has a reason.
func TestFinalLooks_EmptiesQueue(t *testing.T) {
	const limit = 300 * time.Millisecond
	message := func(n int) workload.Answer { return workload.Answer{Kind: history.OK, Value: history.Int(int64(n))} }
	empty := workload.Answer{Kind: history.OK, Value: history.Nil}
	for name, c := range map[string]struct {
		next    func(asked int) workload.Answer
		sent    bool // message 1 was acknowledged, and the system may deliver it late
		asked   int  // at least
		missing string
	}{
		"longer than the limit": {next: func(n int) workload.Answer {
			if n > 20 {
				return empty
			}
			time.Sleep(limit / 10)
			return message(n)
		}, asked: 21},
		"no answer": {next: func(int) workload.Answer {
			return workload.Answer{Kind: history.Fail, Error: "no quorum"}
		}, asked: 2, missing: "the final read of x did not end, and brought nothing new for 300ms: n1: no quorum"},
		"the same again and again": {next: func(int) workload.Answer {
			time.Sleep(time.Millisecond)
			return message(7)
		}, asked: 2, missing: "returns the same messages again and again"},
		"a late message": {next: func(n int) workload.Answer {
			if n == 2 {
				return message(1)
			}
			return empty
		}, sent: true, asked: 3},
		"a lost message": {next: func(int) workload.Answer { return empty }, sent: true, asked: 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Parse("s.yaml", []byte("name: e\ncluster: {nodes: 1}\nworkload: {name: queue, keys: 1}"))
			if err != nil {
				t.Fatal(err)
			}
			driver := &outlet{next: c.next}
			r := &run{s: s, bounds: bounds{final: limit}, session: clients.Alone(driver),
				dir: history.RunDir(t.TempDir()), tally: using("x")}
			if r.log, err = openLog(r.dir.Log(), nil); err != nil {
				t.Fatal(err)
			}
			defer r.log.Close()
			if r.rec, err = history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{}); err != nil {
				t.Fatal(err)
			}
			defer r.rec.Close()
			if c.sent {
				r.generator = workload.NewBroker(workload.Options{Keys: 1})
				r.generator.Done(workload.Op{F: history.Enqueue, Key: "x", Value: history.Int(1)}, message(1))
			}
			looks, missing, err := r.finalLooks(t.Context(), 1,
				func(context.Context) ([]string, error) { return []string{"n1"}, nil })
			if err != nil || !strings.Contains(missing, c.missing) || (missing == "") != (looks.Read == 1) ||
				(missing == "") != (c.missing == "") || driver.n < c.asked {
				t.Errorf("%+v after %d dequeues, missing %q, error %v", looks, driver.n, missing, err)
			}
		})
	}
}

// The time for late messages runs for all queues together, and not for one after the other.
func TestFinalLooks_QueuesInTurn(t *testing.T) {
	s, err := scenario.Parse("s.yaml", []byte("name: e\nworkload: {name: queue, keys: 2}"))
	if err != nil {
		t.Fatal(err)
	}
	ok := workload.Answer{Kind: history.OK, Value: history.Nil}
	driver := &outlet{next: func(int) workload.Answer { return ok }}
	r := &run{s: s, bounds: bounds{final: 300 * time.Millisecond}, session: clients.Alone(driver), tally: using("x", "y"),
		generator: workload.NewBroker(workload.Options{Keys: 2})}
	if r.rec, err = history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{}); err != nil {
		t.Fatal(err)
	}
	defer r.rec.Close()
	for i, key := range s.Keys() {
		r.generator.Done(workload.Op{F: history.Enqueue, Key: key, Value: history.Int(int64(i))}, ok)
	}
	looks, missing, err := r.finalLooks(t.Context(), 1,
		func(context.Context) ([]string, error) { return []string{"n1"}, nil })
	if err != nil || missing != "" || looks.Read != 2 || !strings.HasPrefix(driver.keys, "xyxy") {
		t.Errorf("%+v after dequeues from %s, missing %q, error %v", looks, driver.keys, missing, err)
	}
}

// mute is a driver whose clients of n2 get no answer for a while, or for ever if wakes is 0.
type mute struct {
	heard
	wakes int // the attempt at n2 that is answered first
	asked map[string]int
}

func (m *mute) Dial(n cluster.Node) workload.Client { return muteClient{m, n.Name} }

type muteClient struct {
	*mute
	node string
}

func (c muteClient) Do(ctx context.Context, op workload.Op) workload.Answer {
	c.asked[c.node]++
	if c.node == "n2" && (c.wakes == 0 || c.asked["n2"] < c.wakes) {
		<-ctx.Done()
		return workload.Answer{Kind: history.Fail, Error: "no answer"}
	}
	return workload.Answer{Kind: history.OK, Value: history.Nil}
}

// A node without answers delays the run only once, and is no part of a valid run. If it answers in
// the end, all its keys are read.
func TestFinalLooks_SilentNode(t *testing.T) {
	for name, c := range map[string]struct {
		wakes   int
		missing string
	}{
		"for ever":    {0, "n2 answered none of the last reads within 2s: no answer"},
		"for a while": {4, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Parse("s.yaml",
				[]byte("name: e\ncluster: {nodes: 2}\nworkload: {name: register, keys: 50, timeout: 50ms}"))
			if err != nil {
				t.Fatal(err)
			}
			driver := &mute{wakes: c.wakes, asked: make(map[string]int)}
			r := &run{s: s, bounds: bounds{final: 2 * time.Second}, session: clients.Alone(driver), tally: using(s.Keys()...),
				dir: history.RunDir(t.TempDir())}
			if r.rec, err = history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{}); err != nil {
				t.Fatal(err)
			}
			defer r.rec.Close()
			looks, missing, err := r.finalLooks(t.Context(), 1,
				func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
			if err != nil || missing != c.missing || looks.Read != 50 || driver.asked["n1"] != 50 {
				t.Errorf("%+v, missing %q, error %v, asked %v", looks, missing, err, driver.asked)
			}
			if late := driver.asked["n2"]; c.wakes > 0 && late != 50+c.wakes-1 || late > 53 {
				t.Errorf("n2 was asked %d times", late)
			}
		})
	}
}
