package live

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// randomEvents are the events of a few clients on two keys. Reads return any earlier value, and
// mostly the newest. With recur, values repeat in the second half.
func randomEvents(r *rand.Rand, list, recur bool) []history.Event {
	busy := make(map[history.Process]history.Event)
	values := map[string][]string{}
	next, written := history.Process(3), 0
	clients := []history.Process{0, 1, 2}
	var all []history.Event
	for length := 8 + r.IntN(30); len(all) < length; {
		at := r.IntN(len(clients))
		p := clients[at]
		if e, ok := busy[p]; ok {
			delete(busy, p)
			e.Kind = history.OK
			if e.F == history.Read {
				e.Value = history.Value(randomAnswer(r, values[e.Key], list))
			} else if c := r.IntN(10); c == 0 {
				e.Kind, clients[at] = history.Info, next
				next++
			} else if c == 1 {
				e.Kind = history.Fail
			}
			all = append(all, e)
			continue
		}
		e := history.Event{Process: p, Kind: history.Invoke, F: history.Read, Key: []string{"x", "y"}[r.IntN(2)],
			Value: history.Nil}
		if r.IntN(2) == 0 {
			if written++; recur && len(all) > length/2 {
				written = 1 + r.IntN(written)
			}
			e.F, e.Value = history.Write, history.Int(int64(written))
			if list {
				e.F = history.Append
			}
			values[e.Key] = append(values[e.Key], fmt.Sprint(written))
		}
		busy[p] = e
		all = append(all, e)
	}
	return all
}

func randomAnswer(r *rand.Rand, values []string, list bool) string {
	n := len(values)
	if n > 0 && r.IntN(3) == 0 {
		n -= r.IntN(n)
	}
	switch {
	case list:
		text := "["
		for i, v := range values[:n] {
			if i > 0 {
				text += ","
			}
			text += v
		}
		return text + "]"
	case n == 0:
		return "null"
	}
	return values[n-1]
}

// TestLive_AgreesWithFinal: the final check finds every anomaly that live checking reports, on the
// same key, even if values repeat later. Live checking reports nothing about a valid history.
func TestLive_AgreesWithFinal(t *testing.T) {
	for _, c := range []struct {
		workload, check string
		recur           bool
	}{
		{"register", "linearizable", false}, {"append", "linearizable", false}, {"register", "sessions", false},
		{"append", "sessions", false},
		{"register", "linearizable", true}, {"append", "linearizable", true},
		{"counter", "linearizable", false}, {"mutex", "linearizable", false}, {"queue", "linearizable", false},
		{"set", "linearizable", false},
	} {
		t.Run(fmt.Sprintf("%s %s recur=%v", c.workload, c.check, c.recur), func(t *testing.T) {
			t.Parallel()
			s := scenario.Defaults()
			s.Workload.Name, s.Checks = c.workload, []string{c.check}
			of := make(map[checker.Verdict]int)
			early := 0
			seeds := uint64(80)
			if testing.Short() {
				seeds = 24
			}
			for seed := range seeds {
				r := rand.New(rand.NewPCG(seed, 1))
				var events []history.Event
				switch c.workload {
				case "register", "append":
					events = randomEvents(r, s.ModelName() == history.ModelAppend, c.recur)
				default:
					events = randomObjects(r, c.workload)
				}
				path := filepath.Join(t.TempDir(), "history.jsonl")
				reported, first := follow(t, s, path, events)
				h, err := history.Load(path)
				if err != nil {
					t.Fatal(err)
				}
				final := s.LiveChecks()[0].Check(context.Background(), h)
				for _, key := range reported {
					if !slices.ContainsFunc(final.Keys,
						func(k checker.KeyCheck) bool { return k.Key == key && k.Verdict == checker.Invalid }) {
						t.Fatalf("seed %d: reported %s during the run, but not at the end: %+v", seed, key, final.Keys)
					}
				}
				if final.Verdict == checker.Invalid != (len(reported) > 0) {
					t.Fatalf("seed %d: %v at the end, but live checking reported %v", seed, final.Verdict, reported)
				}
				if of[final.Verdict]++; first > 0 && first < len(events) {
					early++
				}
			}
			t.Logf("%v, %d of these reported before the end", of, early)
			undecided := of[checker.Unknown] > 0
			least := int(seeds / 8)
			if of[checker.Valid] < least || of[checker.Invalid] < least ||
				early < of[checker.Invalid]/2 ||
				undecided != (c.recur && c.workload == "append") {
				t.Errorf("%v, %d of these reported before the end: too little of one kind", of, early)
			}
		})
	}
}

// follow writes events, and lets live checking look after every third. It returns the reported
// keys, and the number of events before the first report.
func follow(t *testing.T, s *scenario.Scenario, path string, events []history.Event) (keys []string, first int) {
	t.Helper()
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	disk := json.NewEncoder(file)
	if err := disk.Encode(history.Header{Schism: history.Format}); err != nil {
		t.Fatal(err)
	}
	n, tail := 0, &history.Tail{Path: path}
	l := New(s.LiveChecks(), func(a checker.Anomaly) {
		if keys = append(keys, a.Key); first == 0 {
			first = n
		}
	})
	for _, e := range events {
		e.Index, e.Time = int64(n), int64(n)
		if err := disk.Encode(e); err != nil {
			t.Fatal(err)
		}
		if n++; n%3 > 0 && n < len(events) {
			continue
		}
		if err := l.look(t.Context(), tail); err != nil {
			t.Fatal(err)
		}
	}
	return keys, first
}

// TestLive_Follows: live checking follows the file until its context ends or the history is too
// long, and reports each anomaly once.
func TestLive_Follows(t *testing.T) {
	for name, most := range map[string]int64{"to the end": 100, "up to the limit of events": 8} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "history.jsonl")
			rec, err := history.Create(path, history.Header{})
			if err != nil {
				t.Fatal(err)
			}
			defer rec.Close()
			step := func(f, value string) {
				for _, kind := range []history.Kind{history.Invoke, history.OK} {
					if _, err := rec.Record(history.Event{Process: 1, Kind: kind, F: f, Key: "x",
						Value: history.Value(value)}); err != nil {
						t.Fatal(err)
					}
				}
			}
			reported, ended := make(chan checker.Anomaly, 100), make(chan error, 1)
			l := New(scenario.Defaults().LiveChecks(), func(a checker.Anomaly) { reported <- a })
			l.limits = bounds{pause: time.Millisecond, events: most}
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			go func() { ended <- l.Follow(ctx, path) }()
			step(history.Write, "1")
			step(history.Read, "null")
			if a := <-reported; a.Name != checker.StaleRead || a.Key != "x" {
				t.Errorf("reported %+v", a)
			}
			for range 3 {
				step(history.Read, "null")
			}
			if most == 100 {
				stop()
			}
			if err := <-ended; (err == nil) != (most == 100) {
				t.Errorf("it ended with %v", err)
			}
			if len(reported) > 0 {
				t.Errorf("reported twice: %+v", <-reported)
			}
			if err := l.Follow(t.Context(), path+".none"); !os.IsNotExist(err) {
				t.Errorf("a missing history: %v", err)
			}
		})
	}
}

// TestLive_Rests: live checking takes at most a tenth of a processor, or up to half of one if that
// keeps reports fast. The older a run is, the more seldom it looks.
func TestLive_Rests(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ took, age, want time.Duration }{
		{ms, 0, 100 * ms}, {100 * ms, 0, 900 * ms}, {400 * ms, 0, 1200 * ms}, {700 * ms, 0, 6300 * ms},
		{ms, 6 * time.Second, 300 * ms}, {ms, time.Hour, time.Second}, {600 * ms, time.Hour, 800 * ms},
	} {
		if got := usualBounds().restAfter(c.took, c.age); got != c.want {
			t.Errorf("after %v of work in a run of %v it rests %v, want %v", c.took, c.age, got, c.want)
		}
	}
}

func TestLive_Spares(t *testing.T) {
	l := New(nil, nil)
	l.Spare()
	for took := time.Millisecond; took < time.Minute; took *= 2 {
		if rest := l.limits.restAfter(took, time.Minute); 40*took > took+rest {
			t.Errorf("after %v of work it rests only %v", took, rest)
		}
	}
}
