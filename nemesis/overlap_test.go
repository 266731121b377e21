package nemesis

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Each of two faults at the same node has its effect as if it were alone, and ends separately.
func TestOverlap_SameNode(t *testing.T) {
	for name, c := range map[string]struct{ entry, want string }{
		"a kill where a crash is awaited": {
			`{at: 0s, failpoint: {name: append.after-fsync, at: n2, action: crash}, meanwhile: [{kill: n2, for: 1s}]}`,
			"kill true: 1 of 1 processes gone",
		},
		"a clock that ends while its node is down": {
			"{at: 0s, for: 1s, clock: {at: [n1, n2], rate: 0.5}}, {at: 500ms, for: 2s, kill: n1}",
			"clock true: the clock of n2 runs at 0.9",
		},
		"a clock that ends while its only node is down": {
			"{at: 0s, for: 1s, clock: {at: n1, rate: 0.5}}, {at: 500ms, for: 2s, kill: n1}",
			"clock true: none of 1 nodes is running",
		},
		"a clock that ends while its node starts": {
			"{at: 0s, for: 1s, clock: {at: n1, rate: 0.5}}, {at: 500ms, for: 450ms, kill: n1}",
			"clock true: the clock of n1 runs at 0.9",
		},
		"a wall clock that ends while its node is down": {
			"{at: 0s, for: 1s, wall-clock: {at: [n1, n2], forward: 20s}}, {at: 500ms, for: 2s, kill: n1}",
			"wall-clock true: the wall clock of n2 is right, 2 of 2 processes reached",
		},
		"timers that run again while their node starts": {
			"{at: 0s, for: 1s, hold-elections: n1}, {at: 500ms, for: 450ms, kill: n1}",
			"hold-elections true: 1 of 1 election timers running",
		},
		"a trap that is disarmed while its node starts": {
			"{at: 0s, for: 1s, failpoint: {name: append.after-fsync, at: n1, action: hold}}, {at: 500ms, for: 450ms, kill: n1}",
			"failpoint true: n1 disarmed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newFakeControl()
				p.boot = 200 * time.Millisecond
				time.Sleep(p.boot)
				p.began = time.Now()
				got := strings.Join(proofs(playControl(t, p, 0, c.entry)), "\n")
				if !strings.Contains(got, c.want) {
					t.Errorf("\ngot\n%s\nwant %q in it", got, c.want)
				}
				for _, node := range five {
					if !p.runs(node) {
						t.Errorf("%s is down at the end", node)
					}
				}
			})
		})
	}
}

// A step inside a fault can end it, so that a later fault lasts longer. Each ends only once.
func TestEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := proofs(playControl(t, newFakeControl(), 0,
			`{at: 0s, kill: n1, name: a, meanwhile: [{kill: [n2, n3], meanwhile: [{end: a}, {wait: 1s}, {end: a}]}]}`))
		want := []string{
			"kill true: 1 of 1 processes gone",
			"kill true: 2 of 2 processes gone",
			"kill true: at its end: 1 of 1 processes gone",
			"kill true: 1 of 1 processes running again",
			"kill true: at its end: 2 of 2 processes gone",
			"kill true: 2 of 2 processes running again",
		}
		if !slices.EqualFunc(got, want, strings.HasSuffix) {
			t.Errorf("\ngot  %q\nwant %q", got, want)
		}
	})
}

func TestEnd_Errors(t *testing.T) {
	for text, want := range map[string]string{
		"sequence: [{kill: n1, name: a}, {end: a}]":          "no fault around this step has the name a",
		"kill: n1, name: a, meanwhile: [{end: a, wait: 1s}]": "end needs its own step",
		"kill: n1, meanwhile: [{end: ''}]":                   "this step has no fault",
	} {
		if _, err := parse(t, "nemesis: [{at: 1s, "+text+"}]"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n got  %v\n want %s", text, err, want)
		}
	}
}
