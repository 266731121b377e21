package nemesis

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// playLed runs one entry while n2 leads for 2 s, then n4, and from 5 s on n2 again.
func playLed(t *testing.T, entry string) (got []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w, o := newWorld(), &fakeAsker{began: time.Now()}
		leaders := &leaderTimes{began: time.Now(), since: []time.Duration{0, 2 * time.Second, 5 * time.Second},
			who: []string{"n2", "n4", "n2"}}
		env := &Env{Cluster: w, Health: w, Asker: o}
		got = append(strikes(w, playIn(t.Context(), t, env, leaders, "nemesis: ["+entry+"]")), o.heard...)
	})
	return got
}

func TestFormerLeader(t *testing.T) {
	for name, c := range map[string]struct {
		entry string
		want  []string
	}{
		"it waits for a change": {"{at: 1s, kill: former-leader, for: 1s}", []string{"2s kill n2"}},
		"the one before this one": {"{at: 6s, partition: [former-leader, rest], for: 1s}",
			[]string{"6s partition n4 | n1 n2 n3 n5"}},
		"beside the leader": {"{at: 3s, cut: former-leader<->leader, for: 1s}", []string{"3s cut n2 ↮ n4"}},
		"it is not taken by another selector": {"{at: 3s, kill: [n2, former-leader]}",
			[]string{"3s kill: [n2, former-leader]: it did not strike: n2 is the former leader, but another selector already " +
				"picked it"}},
		"an operation": {"{at: 3s, ask: {f: read, key: x, at: former-leader}}", []string{"3s 0 read x at n2"}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := playLed(t, c.entry); !slices.Equal(got, c.want) {
				t.Errorf("\ngot  %q\nwant %q", got, c.want)
			}
		})
	}
}

// A cluster in which only one node leads has no former leader. The run says so.
func TestFormerLeader_None(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		one := &leaderTimes{began: time.Now(), since: []time.Duration{0}, who: []string{"n2"}}
		rec := playUnder(t, one, w, 20*time.Second, "nemesis: [{at: 1s, kill: former-leader, for: 1s}]")
		want := []string{"11s kill: former-leader: it did not strike: waited for a leader and a former leader"}
		if got := strikes(w, rec); !slices.Equal(got, want) {
			t.Errorf("\ngot  %q\nwant %q", got, want)
		}
	})
}

func TestNodesOf(t *testing.T) {
	for name, c := range map[string]struct {
		entry string
		want  []string
	}{
		"the same leader, which leads no more": {
			"{at: 1s, sequence: [{kill: leader, name: old, for: 1500ms}, {pause: nodes of old, for: 1s}]}",
			[]string{"1s kill n2", "2.5s pause n2"},
		},
		"within the step": {
			"{at: 1s, partition: [[leader, n5], rest], name: split, meanwhile: [{kill: nodes of split, for: 1s}]}",
			[]string{"1s partition n2 n5 | n1 n3 n4", "1s kill n2 n5"},
		},
		"links, and a step that repeats another": {
			"{at: 1s, sequence: [{cut: n3<->rest, name: a}, {kill: nodes of a, name: b}, {one-way: {from: rest, to: nodes of " +
				"b}}]}",
			[]string{"1s cut n3 ↮ n1 n2 n4 n5", "1s kill n3", "1s one-way n1 n2 n4 n5 ↛ n3"},
		},
		"the node of an operation": {
			"{at: 1s, sequence: [{ask: {f: append, key: x, at: leader, name: e}}, {wait: 2s}, {kill: nodes of e}, {ask: {f: " +
				"read, key: x, at: nodes of e}}]}",
			[]string{"3s kill n2", `1s 0 append x at n2 "e"`, "3s 1 read x at n2"},
		},
		"another entry, which is late": {
			"{at: 1s, sequence: [{until: leader == n4, within: 2s}, {kill: n1, name: late}]}, {at: 3s, pause: nodes of late}",
			[]string{"2s kill n1", "3s pause n1"},
		},
		"a step that never struck": {
			"{at: 1s, sequence: [{until: leader == n5, within: 500ms}, {kill: n1, name: no}]}, {at: 2s, pause: nodes of no}",
			[]string{
				"1.5s until: leader == n5, within 500ms: it did not strike: not true within 500ms: n2 led last",
				"1.5s kill: n1: it did not strike: until leader == n5: not true within 500ms: n2 led last",
				"12s pause: nodes of no: it did not strike: the step no has not chosen its nodes yet",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := playLed(t, c.entry); !slices.Equal(got, c.want) {
				t.Errorf("\ngot  %q\nwant %q", got, c.want)
			}
		})
	}
}

// Whatever `one` chose, the second fault hits the same nodes.
func TestNodesOf_Random(t *testing.T) {
	got := playLed(t, "{at: 1s, sequence: [{kill: random(2), name: pair}, {kill: nodes of pair}]}")
	if len(got) != 2 || got[0] != got[1] {
		t.Errorf("%q", got)
	}
}

func TestNodesOf_Errors(t *testing.T) {
	for text, want := range map[string]string{
		"- {at: 1s, kill: nodes of a}": "s.yaml:2:20: the schedule has no step named a (write name: a beside a fault)",
		"- {at: 1s, sequence: [{kill: n1, name: pair}, {kill: nodes of pear}]}": "the schedule has no step named pear " +
			"(did you mean pair?)",
		"- {at: 1s, sequence: [{kill: nodes of a}, {kill: n1, name: a}]}": "s.yaml:2:32: nodes of a: the step a comes later",
		"- {at: 1s, kill: nodes of a, name: a}":                           "nodes of a: the step a comes later",
		"- {at: 2s, kill: nodes of a}\n  - {at: 3s, kill: n1, name: a}":   "nodes of a: the step a comes later",
		"- {at: 1s, sequence: [{partition: halves, name: a}, {kill: nodes of a}]}": "nodes of a: the step a has no " +
			"selectors",
		"- {at: 1s, sequence: [{kill: all, name: a}, {partition: [nodes of a, rest]}]}": "nodes of a are 5 nodes, so the " +
			"step needs more than the 5 of the cluster",
		"- {at: 1s, sequence: [{kill: random(3), name: a}, {cut: 'nodes of a->random(3)'}]}": "nodes of a are 3 nodes, so " +
			"the step needs more than the 5",
		"- {at: 1s, sequence: [{kill: [n1, n2], name: a}, {ask: {f: read, key: x, at: nodes of a}}]}": "nodes of a are 2 " +
			"nodes, but this step needs one node",
		"- {at: 1s, sequence: [{kill: [n1, n2], name: a}, {transfer: nodes of a}]}": "needs one node",
		"- {at: 1s, sequence: [{kill: n1, name: a}, {kill: n2, name: a}]}":          "two steps have the name a",
		"- {at: 1s, kill: n1, name: a b}":                                           `invalid name "a b"`,
		"- {at: 1s, sequence: [{wait: 1s, name: a}]}":                               "a name belongs beside a fault",
		"- {at: 1s, ask: {f: read, key: x, at: n1}, name: a}": "a name belongs beside a fault, or " +
			"inside ask",
	} {
		_, err := parse(t, "nemesis:\n  "+text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n got  %v\n want %s", text, err, want)
		}
	}
}
