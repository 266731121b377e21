package final

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
	"schism/run/internal/health"
	"schism/workload"
)

// unrecorded is a Recorder and a Log that drop everything.
type unrecorded struct{ health.Unrecorded }

func (unrecorded) Printf(string, ...any) {}
func (unrecorded) Event(string, ...any)  {}

// readerOf returns a Reader for the keys of a workload.
func readerOf(name string, dial func(string) workload.Client, limit time.Duration, keys ...string) *Reader {
	kind, _ := workload.Find(name)
	return &Reader{
		Recorder: unrecorded{}, Log: unrecorded{}, Limit: limit, Kind: kind, Keys: keys, Dial: dial,
		Timeout: 50 * time.Millisecond, Health: new(health.Monitor),
	}
}

// outlet is a driver of a queue. next returns the answer to a dequeue.
type outlet struct {
	next func(asked int) workload.Answer
	n    int
	keys string // in the order in which they were asked for
}

func (o *outlet) dial(string) workload.Client { return o }
func (o *outlet) Close()                      {}
func (o *outlet) Do(_ context.Context, op workload.Op) workload.Answer {
	o.keys += op.Key
	o.n++
	return o.next(o.n)
}

// A queue is emptied as long as it has something new, and its end has a reason.
func TestFinalReads_EmptiesQueue(t *testing.T) {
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
		}, asked: 2, missing: "the final read of x did not end, and brought nothing new for 300ms: n1: 5× no quorum"},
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
			synctest.Test(t, func(t *testing.T) {
				driver := &outlet{next: c.next}
				r := readerOf("queue", driver.dial, limit, "x")
				if c.sent {
					r.Generator = workload.NewBroker(workload.Options{Keys: 1})
					r.Generator.Done(workload.Op{F: history.Enqueue, Key: "x", Value: history.Int(1)}, message(1))
				}
				counts, missing, err := r.finalReads(t.Context(), 1,
					func(context.Context) ([]string, error) { return []string{"n1"}, nil })
				if err != nil || !strings.Contains(missing, c.missing) || (missing == "") != (counts.Read == 1) ||
					(missing == "") != (c.missing == "") || driver.n < c.asked {
					t.Errorf("%+v after %d dequeues, missing %q, error %v", counts, driver.n, missing, err)
				}
			})
		})
	}
}

// The time for late messages runs for all queues together, and not for one after the other.
func TestFinalReads_QueuesInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ok := workload.Answer{Kind: history.OK, Value: history.Nil}
		driver := &outlet{next: func(int) workload.Answer { return ok }}
		r := readerOf("queue", driver.dial, 300*time.Millisecond, "x", "y")
		r.Generator = workload.NewBroker(workload.Options{Keys: 2})
		for i, key := range r.Keys {
			r.Generator.Done(workload.Op{F: history.Enqueue, Key: key, Value: history.Int(int64(i))}, ok)
		}
		counts, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1"}, nil })
		if err != nil || missing != "" || counts.Read != 2 || !strings.HasPrefix(driver.keys, "xyxy") {
			t.Errorf("%+v after dequeues from %s, missing %q, error %v", counts, driver.keys, missing, err)
		}
	})
}

// stuckQueue is a driver whose queue x never answers. It notes the final reads of the other queues,
// which are empty.
type stuckQueue struct{ final []string }

func (*stuckQueue) Close() {}
func (q *stuckQueue) Do(_ context.Context, op workload.Op) workload.Answer {
	if op.Key == "x" {
		return workload.Answer{Kind: history.Fail, Error: "no leader"}
	} else if op.Name == history.Final {
		q.final = append(q.final, op.Key)
	}
	return workload.Answer{Kind: history.OK, Value: history.Nil}
}

// A queue that cannot be read does not hide the loss of another one, which gets its usual time.
func TestFinalReads_StuckQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 30 * time.Second
		driver, began := new(stuckQueue), time.Now()
		r := readerOf("broker", func(string) workload.Client { return driver }, limit, "x", "y", "z")
		r.Generator = workload.NewBroker(workload.Options{Keys: 3})
		r.Generator.Done(workload.Op{F: history.Enqueue, Key: "y", Value: history.Int(1)}, workload.Answer{Kind: history.OK})
		_, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1"}, nil })
		if err != nil || missing == "" || r.Unread != "x" || !slices.Equal(driver.final, []string{"y"}) ||
			time.Since(began) < 2*limit {
			t.Errorf("final reads of %q after %v, missing %q, error %v", driver.final, time.Since(began), missing, err)
		}
	})
}

// mute is a driver whose clients of n2 get no answer for a while, or for ever if wakes is 0.
type mute struct {
	wakes int // the attempt at n2 that is answered first
	asked map[string]int
}

func (m *mute) dial(node string) workload.Client { return muteClient{m, node} }
func (m *mute) Close()                           {}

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
func TestFinalReads_SilentNode(t *testing.T) {
	for name, c := range map[string]struct {
		wakes   int
		missing string
	}{
		"for ever":    {0, "n2 answered none of the last reads within 2s: no answer"},
		"for a while": {4, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				driver := &mute{wakes: c.wakes, asked: make(map[string]int)}
				r := readerOf("register", driver.dial, 2*time.Second)
				for i := range 50 {
					r.Keys = append(r.Keys, fmt.Sprint("k", i))
				}
				counts, missing, err := r.finalReads(t.Context(), 1,
					func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
				if err != nil || missing != c.missing || counts.Read != 50 || driver.asked["n1"] != 50 {
					t.Errorf("%+v, missing %q, error %v, asked %v", counts, missing, err, driver.asked)
				}
				if late := driver.asked["n2"]; c.wakes > 0 && late != 50+c.wakes-1 || late > 53 {
					t.Errorf("n2 was asked %d times", late)
				}
			})
		})
	}
}

// sluggish is a client that needs this long for each answer.
type sluggish time.Duration

func (sluggish) Close() {}
func (s sluggish) Do(ctx context.Context, _ workload.Op) workload.Answer {
	select {
	case <-ctx.Done():
		return workload.Answer{Kind: history.Fail, Error: "no answer"}
	case <-time.After(time.Duration(s)):
		return workload.Answer{Kind: history.OK, Value: history.Nil}
	}
}

func TestFinalReads_LongerThanTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := readerOf("register", func(string) workload.Client { return sluggish(time.Second) }, 30*time.Second, "x", "y")
		counts, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
		if err != nil || missing != "" || counts.Read != 2 {
			t.Errorf("%+v, missing %q, error %v", counts, missing, err)
		}
	})
}

// The time for a node that fails slowly does not grow with the number of keys.
func TestFinalReads_SlowFailures(t *testing.T) {
	const keys, limit, timeout = 1000, 30 * time.Second, 6 * time.Second
	for name, c := range map[string]struct {
		from, to int // the reads that fail
		take     time.Duration
		served   int
		missing  string
	}{
		"refusals":             {1, 2 * keys, timeout - time.Second, 0, ""},
		"refusals for a while": {1, 1, timeout - time.Second, keys, ""},
		"it falls silent":      {2, 2 * keys, timeout, 1, "n2 answered none of the last reads within 30s: no leader"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				served, began := 0, time.Now()
				nodes := map[string]workload.Client{"n1": sluggish(0), "n2": &outlet{next: func(n int) workload.Answer {
					if c.from <= n && n <= c.to {
						time.Sleep(c.take)
						return workload.Answer{Kind: history.Fail, Error: "no leader"}
					}
					served++
					return workload.Answer{Kind: history.OK, Value: history.Nil}
				}}}
				r := readerOf("register", func(node string) workload.Client { return nodes[node] }, limit)
				for r.Timeout = timeout; len(r.Keys) < keys; {
					r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
				}
				counts, missing, err := r.finalReads(t.Context(), 1,
					func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
				took := time.Since(began)
				if err != nil || missing != c.missing || counts.Read != keys || served != c.served || took > 2*limit {
					t.Errorf("%+v in %v, %d at n2, missing %q, error %v", counts, took, served, missing, err)
				}
			})
		})
	}
}

// A node that misses one answer still gets the time to agree with the others.
func TestFinalReads_LateNodeConverges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var last history.Value
		began := time.Now()
		nodes := map[string]workload.Client{"n1": sluggish(0), "n2": &outlet{next: func(n int) workload.Answer {
			if n == 1 {
				time.Sleep(time.Second)
				return workload.Answer{Kind: history.Fail, Error: "no answer"}
			}
			if last = history.Nil; time.Since(began) < 5*time.Second {
				last = history.Int(1)
			}
			return workload.Answer{Kind: history.OK, Value: last}
		}}}
		r := readerOf("register", func(node string) workload.Client { return nodes[node] }, 30*time.Second, "x")
		r.Eventual = true
		_, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
		if err != nil || missing != "" || !history.IsNil(last) {
			t.Errorf("the last read at n2 has %s; missing %q, error %v", last, missing, err)
		}
	})
}

// notebook is a Recorder that keeps the events.
type notebook struct {
	sync.Mutex
	events []history.Event
}

func (n *notebook) Record(e history.Event) (history.Event, error) {
	n.Lock()
	defer n.Unlock()
	n.events = append(n.events, e)
	return e, nil
}

// Slow reads of many keys go on side by side. Each node still reads each key once, also one that
// was silent at first.
func TestFinalReads_SideBySide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys, each = 400, 100 * time.Millisecond
		began, book := time.Now(), new(notebook)
		r := readerOf("register", func(node string) workload.Client {
			if node == "n2" && time.Since(began) < 5*time.Second {
				return sluggish(time.Hour)
			}
			return map[string]sluggish{"n1": sluggish(each)}[node]
		}, 30*time.Second)
		for r.Recorder, r.Timeout, r.Clients = book, time.Second, 4; len(r.Keys) < keys; {
			r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
		}
		counts, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
		took := time.Since(began)
		if err != nil || missing != "" || counts.Read != keys || took < keys*each/4 || took > keys*each/3 {
			t.Errorf("%+v in %v, missing %q, error %v", counts, took, missing, err)
		}
		read, processes := make(map[string]bool), make(map[history.Process]bool)
		for _, e := range book.events {
			if processes[e.Process] = true; e.Kind == history.OK {
				read[e.Node+e.Key] = true
			}
		}
		if len(read) != 2*keys || 2*len(processes) != len(book.events) || processes[r.Free] {
			t.Errorf("%d reads succeeded; %d events have %d processes", len(read), len(book.events), len(processes))
		}
	})
}

// counted is a slow client that knows how many of its kind are open.
type counted struct {
	sluggish
	open *atomic.Int32
}

func (c counted) Close() { c.open.Add(-1) }

// Slow nodes all read at the same time, and none has more clients than in the workload.
func TestFinalReads_SharedClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys, each, clients = 25, 500 * time.Millisecond, 2
		open := map[string]*atomic.Int32{"n1": {}, "n2": {}, "n3": {}}
		r := readerOf("register", func(node string) workload.Client {
			if n := open[node].Add(1); n > clients {
				t.Errorf("%s has %d clients", node, n)
			}
			return counted{sluggish(each), open[node]}
		}, 30*time.Second)
		for r.Timeout, r.Clients = time.Second, clients; len(r.Keys) < keys; {
			r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
		}
		began := time.Now()
		counts, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1", "n2", "n3"}, nil })
		if took := time.Since(began); err != nil || missing != "" || counts.Read != keys || took > keys*each*3/4 {
			t.Errorf("%+v in %v, missing %q, error %v", counts, took, missing, err)
		}
		for node, n := range open {
			if n.Load() != 0 {
				t.Errorf("%d clients of %s are still open", n.Load(), node)
			}
		}
	})
}

// If each read takes long, helpers do not wait for the first key, nor all for the same node.
func TestFinalReads_HighLatency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys, each = 20, 1200 * time.Millisecond
		nodes, began := []string{"n1", "n2", "n3", "n4"}, time.Now()
		r := readerOf("register", func(string) workload.Client { return sluggish(each) }, 30*time.Second)
		for r.Timeout, r.Clients = 10*time.Second, 5; len(r.Keys) < keys; {
			r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
		}
		counts, missing, err := r.finalReads(t.Context(), 1, func(context.Context) ([]string, error) { return nodes, nil })
		if took := time.Since(began); err != nil || missing != "" || counts.Read != keys || took > 6*each {
			t.Errorf("%+v in %v, missing %q, error %v", counts, took, missing, err)
		}
	})
}

// The workload's time-out may be about as long as a read takes.
func TestFinalReads_CloseTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys = 40
		var dialed atomic.Int32
		book := new(notebook)
		r := readerOf("register", func(string) workload.Client {
			return sluggish(900*time.Millisecond + time.Duration(1-dialed.Add(1)%2)*300*time.Millisecond)
		}, 30*time.Second)
		for r.Recorder, r.Timeout, r.Clients = book, time.Second, 4; len(r.Keys) < keys; {
			r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
		}
		counts, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
		if reads := len(book.events) / 2; err != nil || missing != "" || counts.Read != keys || reads != 2*keys {
			t.Errorf("%+v after %d reads, missing %q, error %v", counts, reads, missing, err)
		}
	})
}

// behind is a slow client whose node wakes at some time, and has the value 1 from another time on.
type behind struct{ wakes, catchesUp time.Time }

func (behind) Close() {}
func (b behind) Do(ctx context.Context, op workload.Op) workload.Answer {
	if time.Now().Before(b.wakes) {
		return sluggish(time.Hour).Do(ctx, op)
	}
	a := sluggish(200*time.Millisecond).Do(ctx, op)
	if !time.Now().Before(b.catchesUp) {
		a.Value = history.Int(1)
	}
	return a
}

// A node that has missed its first answers reads its keys side by side too. The run still waits
// until each other node has caught up.
func TestFinalReads_LateNodeSideBySide(t *testing.T) {
	const keys = 100
	for lag, limit := range map[time.Duration]time.Duration{0: 15 * time.Second, 20 * time.Second: 2 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			began, book := time.Now(), new(notebook)
			nodes := map[string]behind{"n1": {catchesUp: began.Add(lag)}, "n2": {wakes: began.Add(3 * time.Second)}}
			r := readerOf("register", func(node string) workload.Client { return nodes[node] }, 30*time.Second)
			r.Complete = func(_ string, v history.Value) bool { return !history.IsNil(v) }
			for r.Recorder, r.Timeout, r.Clients = book, time.Second, 4; len(r.Keys) < keys; {
				r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
			}
			_, missing, err := r.finalReads(t.Context(), 1,
				func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
			whole := make(map[string]bool)
			for _, e := range book.events {
				if e.Kind == history.OK && !history.IsNil(e.Value) {
					whole[e.Node+e.Key] = true
				}
			}
			if took := time.Since(began); err != nil || missing != "" || len(whole) != 2*keys || took > limit {
				t.Errorf("lag %v: %d whole reads in %v, missing %q, error %v", lag, len(whole), took, missing, err)
			}
		})
	}
}

// longPoller is a client of logs with one record, at the offset 7. It waits if it finds no record.
type longPoller struct{ lost string } // the key whose record it lacks

const longPoll = 300 * time.Millisecond

func (longPoller) Close() {}
func (c longPoller) Do(_ context.Context, op workload.Op) workload.Answer {
	if from, _ := history.Whole(op.Value); from <= 7 && op.Key != c.lost {
		return workload.Answer{Kind: history.OK, Value: history.Value("[[7,1]]")}
	}
	time.Sleep(longPoll)
	return workload.Answer{Kind: history.OK, Value: history.Nil}
}

// Logs are read side by side. The final read at a node asks for the first record that it lacks.
func TestFinalReads_LogsSideBySide(t *testing.T) {
	const keys = 20
	nodes := []string{"n1", "n2", "n3"}
	for _, lost := range []string{"", "k15"} {
		synctest.Test(t, func(t *testing.T) {
			began, book := time.Now(), new(notebook)
			r := readerOf("log", func(node string) workload.Client {
				return map[string]longPoller{"n2": {lost}}[node]
			}, 30*time.Second)
			r.Generator = r.Kind.New(workload.Options{Keys: keys, Mix: r.Kind.Mix})
			r.Recorder, r.Timeout, r.Clients, r.Keys = book, time.Second, 4, r.Generator.Keys()
			counts, missing, err := r.finalReads(t.Context(), 1,
				func(context.Context) ([]string, error) { return nodes, nil })
			took, inTurn := time.Since(began), 2*keys*3*longPoll
			if err != nil || missing != "" || counts.Read != keys {
				t.Errorf("%+v, missing %q, error %v", counts, missing, err)
			}
			if lost == "" && took > inTurn/3 || lost != "" && took < r.Limit {
				t.Errorf("the reads took %v, and n2 lacks %q", took, lost)
			}
			from := make(map[string]string)
			for _, e := range book.events {
				if e.Kind == history.Invoke && e.Name == history.Final {
					from[e.Node+e.Key] = string(e.Value)
				}
			}
			for _, node := range nodes {
				for _, key := range r.Keys {
					want := "8"
					if node == "n2" && key == lost {
						want = "7"
					}
					if got := from[node+key]; got != want {
						t.Errorf("the final read of %s at %s begins at %q, want %s", key, node, got, want)
					}
				}
			}
		})
	}
}

// locked is a slow client that refuses some keys.
type locked func(key string) bool

func (locked) Close() {}
func (l locked) Do(ctx context.Context, op workload.Op) workload.Answer {
	if l(op.Key) {
		return workload.Answer{Kind: history.Fail, Error: "locked"}
	}
	return sluggish(100*time.Millisecond).Do(ctx, op)
}

// When one reader gives up, the keys that the others have begun are left for later too.
func TestFinalReads_RestOfAllReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := []string{"k50", "k51", "k52"}
		r := readerOf("register", func(string) workload.Client {
			return locked(func(key string) bool { return slices.Contains(stuck, key) })
		}, 30*time.Second)
		for r.Recorder, r.Timeout, r.Clients = new(notebook), time.Second, 4; len(r.Keys) < 100; {
			r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
		}
		_, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1"}, nil })
		left := slices.Sorted(slices.Values(append(r.rest, r.Unread)))
		if err != nil || missing == "" || !slices.Equal(left, stuck) {
			t.Errorf("left for later: %v, want %v; missing %q, error %v", left, stuck, missing, err)
		}
	})
}

// starting is a quick client that needs time to start.
type starting struct {
	sluggish
	start sync.Once
}

func (s *starting) Open(context.Context) { s.start.Do(func() { time.Sleep(2 * time.Second) }) }

// The start of a client program is no reason to start more of them.
func TestFinalReads_SlowStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int32
		r := readerOf("register", func(string) workload.Client {
			started.Add(1)
			return &starting{sluggish: sluggish(10 * time.Millisecond)}
		}, 30*time.Second)
		for r.Timeout, r.Clients = time.Second, 4; len(r.Keys) < 50; {
			r.Keys = append(r.Keys, fmt.Sprint("k", len(r.Keys)))
		}
		counts, missing, err := r.finalReads(t.Context(), 1,
			func(context.Context) ([]string, error) { return []string{"n1", "n2"}, nil })
		if err != nil || missing != "" || counts.Read != len(r.Keys) || started.Load() != 2 {
			t.Errorf("%+v with %d clients, missing %q, error %v", counts, started.Load(), missing, err)
		}
	})
}
