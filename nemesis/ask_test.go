package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
)

// fakeAsker gives the wanted answers after some time, and remembers the operations.
type fakeAsker struct {
	mu     sync.Mutex
	began  time.Time
	takes  time.Duration
	answer func(q Question, at time.Duration) Reply // nil: ok
	heard  []string
}

func (o *fakeAsker) Ask(q Question, again func(Reply) bool) error {
	for again(o.reply(q)) {
	}
	return nil
}

func (o *fakeAsker) reply(q Question) Reply {
	at := time.Since(o.began)
	o.mu.Lock()
	o.heard = append(o.heard, strings.TrimSpace(fmt.Sprintf("%v %d %s %s at %s %s", at, q.Process, q.F, q.Key, q.Node,
		string(q.Value))))
	o.mu.Unlock()
	time.Sleep(o.takes)
	if o.answer == nil {
		return Reply{Kind: history.OK}
	}
	return o.answer(q, at)
}

// playAsks runs one entry with the fake asker.
func playAsks(t *testing.T, o *fakeAsker, entry string) (*world, *recording) {
	t.Helper()
	w := newWorld()
	o.began = time.Now()
	env := &Env{Cluster: w, Health: w, Asker: o}
	return w, playIn(t.Context(), t, env, fixedLeader("n2"), "nemesis: ["+entry+"]")
}

func TestAsk_Order(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &fakeAsker{takes: 100 * time.Millisecond}
		_, rec := playAsks(t, o, `{at: 1s, sequence: [
			{ask: {f: append, key: x, at: leader, name: e, background: true}},
			{ask: {f: append, key: x, at: n1}},
			{ask: {f: write, key: y, at: n3}},
			{kill: n4}]}`)
		want := []string{`1.1s 2 write y at n3 2000000002`, `1s 0 append x at n2 "e"`, `1s 1 append x at n1 2000000001`}
		slices.Sort(o.heard)
		if !slices.Equal(o.heard, want) {
			t.Errorf("\ngot  %q\nwant %q", o.heard, want)
		}
		if at := rec.at[0].Sub(o.began); at != 1200*time.Millisecond {
			t.Errorf("the kill struck at %v, before the operations had their answers", at)
		}
	})
}

func TestAsk_Waits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &fakeAsker{takes: 2 * time.Second}
		w, rec := playAsks(t, o, `{at: 1s, sequence: [
			{ask: {f: append, key: x, at: n1, name: e, background: true}},
			{until: answered e, within: 5s},
			{kill: n4},
			{ask: {f: append, key: x, at: n1, name: late, background: true}},
			{until: answered late, within: 1s},
			{kill: n5}]}`)
		want := []string{
			"3s kill n4",
			"4s until: answered late, within 1s: it did not strike: not true within 1s: late has not been answered",
			"4s kill: n5: it did not strike: until answered late: not true within 1s: late has not been answered",
		}
		if got := strikes(w, rec); !slices.Equal(got, want) {
			t.Errorf("\ngot  %q\nwant %q", got, want)
		}
	})
}

// Each round has its own clients, and writes other values.
func TestAsk_LaterRounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &fakeAsker{}
		playAsks(t, o, "{every: 2s, times: 2, ask: {f: append, key: x, at: n1, name: e}}")
		if want := []string{`2s 0 append x at n1 "e"`, `4s 1 append x at n1 "e:2"`}; !slices.Equal(o.heard, want) {
			t.Errorf("\ngot  %q\nwant %q", o.heard, want)
		}
	})
}

// Repeated operations continue as long as the steps beside them, but not longer.
func TestAsk_Repeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &fakeAsker{takes: 80 * time.Millisecond}
		playAsks(t, o, `{at: 0s, sequence: [
			{partition: [n1, rest], meanwhile: [{ask: {f: read, key: x, at: n1, repeat: true, expect: ok}}, {wait: 950ms}]},
			{wait: 2s}]}`)
		if n := len(o.heard); n != 10 {
			t.Errorf("%d reads in a second, want one in 100 ms: %q", n, o.heard)
		}
	})
}

func TestAsk_UnexpectedAnswer(t *testing.T) {
	info := func(Question, time.Duration) Reply { return Reply{Kind: history.Info, Error: "no answer in time"} }
	for name, c := range map[string]struct {
		answer func(Question, time.Duration) Reply
		entry  string
		want   []string
	}{
		"as expected": {info, "{at: 1s, sequence: [{ask: {f: append, key: x, at: n1, expect: info}}, {kill: n1, for: 1s}]}",
			[]string{"1s kill n1"}},
		"another": {
			info, "{at: 1s, sequence: [{ask: {f: append, key: x, at: n1, expect: ok}}, {kill: n1, for: 1s}]}",
			[]string{
				"1s ask: {f: append, key: x, at: n1, expect: ok}: it did not go as planned: expected the outcome ok, found " +
					"info no answer in time",
				"1s kill: n1: it did not strike: ask: {f: append, key: x, at: n1, expect: ok}: expected the outcome ok, found " +
					"info no answer in time",
			},
		},
		"in the background": {
			info, "{at: 1s, sequence: [{ask: {f: append, key: x, at: n1, expect: ok, background: true}}, {kill: n1, for: 1s}]}",
			[]string{
				"1s ask: {f: append, key: x, at: n1, expect: ok, background: true}: it did not go as planned: expected the " +
					"outcome ok, found info no answer in time",
				"1s kill n1",
			},
		},
		"repeated, once at least": {
			func(_ Question, at time.Duration) Reply {
				if at < 1500*time.Millisecond {
					return Reply{Kind: history.OK}
				}
				return Reply{Kind: history.Fail, Error: "421"}
			},
			"{at: 1s, kill: n2, meanwhile: [{ask: {f: read, key: x, at: n1, expect: ok, repeat: true}}, {wait: 1s}]}",
			[]string{"1s kill n2"},
		},
		"repeated, never": {
			info, "{at: 1s, kill: n2, meanwhile: [{ask: {f: read, key: x, at: n1, expect: ok, repeat: true}}, {wait: 1s}]}",
			[]string{
				"1s kill n2",
				"2s ask: {f: read, key: x, at: n1, expect: ok, repeat: true}: it did not go as planned: expected the outcome " +
					"ok, found info no answer in time",
			},
		},
		"inside a fault": {
			info, "{at: 1s, sequence: [{kill: n2, meanwhile: [{ask: {f: append, key: x, at: n1, expect: ok}}, {kill: n3}]}, " +
				"{kill: n4}]}",
			[]string{
				"1s kill n2",
				"1s ask: {f: append, key: x, at: n1, expect: ok}: it did not go as planned: expected the outcome ok, found " +
					"info no answer in time",
				"1s kill: n3: it did not strike: ask: {f: append, key: x, at: n1, expect: ok}: expected the outcome ok, found " +
					"info no answer in time",
				"1s kill: n4: it did not strike: ask: {f: append, key: x, at: n1, expect: ok}: expected the outcome ok, found " +
					"info no answer in time",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, rec := playAsks(t, &fakeAsker{answer: c.answer}, c.entry)
				got := strikes(w, rec)
				slices.Sort(got)
				slices.Sort(c.want)
				if !slices.Equal(got, c.want) {
					t.Errorf("\ngot  %q\nwant %q", got, c.want)
				}
			})
		})
	}
}

// A fault with meanwhile lasts as long as the steps in it, and is measured again after them. If the
// fault cannot strike, neither can these steps, and each of them is reported.
func TestMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, rec := playAsks(t, &fakeAsker{}, "{at: 1s, sequence: [{partition: [[n1, n2], rest], meanwhile: [{kill: n3, for: "+
			"1s}, {wait: 500ms}, {kill: n4, for: 1s}]}, {restart: n5}]}")
		want := []string{"1s partition n1 n2 | n3 n4 n5", "1s kill n3", "2.5s kill n4", "3.5s restart n5"}
		if got := strikes(w, rec); !slices.Equal(got, want) {
			t.Errorf("\ngot  %q\nwant %q", got, want)
		}
		if got := rec.lives()[1]; !slices.Equal(got, []string{"start", "active", "proof=true", "proof=true", "end",
			"healed=true"}) {
			t.Errorf("the partition's life: %q", got)
		}
	})
	synctest.Test(t, func(t *testing.T) {
		w, rec := playAsks(t, &fakeAsker{}, "{at: 1s, sequence: [{kill: [leader, n2], meanwhile: [{kill: n3}, {kill: "+
			"n4}]}, "+
			"{restart: n5}]}")
		got := strikes(w, rec)
		if len(got) != 4 || !strings.Contains(got[0], "n2 is the leader") &&
			!strings.Contains(got[0], "have picked the rest") ||
			!strings.Contains(got[1], "did not strike") || !strings.Contains(got[3], "did not strike") {
			t.Errorf("%q", got)
		}
	})
}
