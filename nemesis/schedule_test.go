package nemesis

import (
	"context"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
)

var five = []string{"n1", "n2", "n3", "n4", "n5"}

type file struct {
	Nemesis Schedule `yaml:"nemesis"`
}

func parse(t *testing.T, text string) (Schedule, error) {
	t.Helper()
	var f file
	d := strictyaml.Decode("s.yaml", []byte(text), &f)
	if d.Failures() == 0 {
		f.Nemesis.Check(five, 10*time.Second, d)
	}
	return f.Nemesis, d.Err()
}

// The text that a fault prints, and the YAML that a schedule writes, read as the same fault or
// schedule.
func TestRoundTrip(t *testing.T) {
	for _, text := range []string{
		"- {at: 1s, for: 2s, partition: [[leader, one], rest]}",
		"- {at: 1s, for: 2s, partition: [[n1, n2], [n3, n4, n5]]}",
		"- {at: 1s, for: 2s, partition: [minority, rest]}",
		"- {at: 1s, for: 2s, one-way: {from: leader, to: [n2, one]}}",
		"- {at: 1s, for: 2s, kill: all}",
		"- {at: 1s, for: 2s, kill: [leader, random(2)]}",
		"- {at: 1s, for: 2s, partition: leader}",
		"- {at: 1s, for: 2s, partition: halves}",
		"- {at: 1s, for: 2s, partition: ring}",
		"- {at: 1s, for: 2s, partition: bridge}",
		"- {at: 1s, for: 2s, cut: n1->n2}",
		"- {at: 1s, for: 2s, corrupt-tail: [n1, one]}",
		"- {at: 1s, for: 2s, power-loss: all}",
		"- {at: 1s, for: 2s, full-disk: leader}",
		"- {at: 1s, for: 2s, broken-disk: [leader, one]}",
		"- {at: 1s, for: 2s, slow-disk: {at: leader, by: 500ms}}",
		"- {at: 1s, copy-disk: all}",
		"- {at: 1s, restore-disk: n1}",
		"- {at: 1s, damage-files: {at: n1, files: '*.log', how: flip-bit}}",
		"- {at: 1s, for: 2s, cut: [leader<->one, one->n3, random(2)<->random(2)]}",
		"- {at: 1s, for: 2s, loss: {of: 30%, links: leader<->rest}}",
		"- {at: 1s, for: 2s, loss: {of: 5%, links: [n1->n2, n3->one]}}",
		"- {at: 1s, for: 2s, rate-limit: {to: 16KB/s, links: all<->all}}",
		"- {at: 1s, for: 2s, pause: [leader, one]}",
		"- {at: 1s, restart: leader}",
		"- {at: 1s, load: 0/s, for: 2s}",
		"- {at: 1s, load: 2k/s, meanwhile: [{load: 30/min, until: leader, within: 2s}]}",
		"- {at: 1s, partition: [[former-leader, one], rest], for: 1s}",
		"- {at: 1s, sequence: [{kill: [leader, one], name: pair, for: 1s}, {cut: nodes of pair<->rest, name: links}, " +
			"{partition: nodes of pair, meanwhile: [{wait: 1s}], name: again}, {pause: [nodes of links, n1], until: leader, " +
			"within: 1s}]}",
		"- {at: 1s, sequence: [{ask: {f: read, key: x, at: former-leader, name: e}}, {ask: {f: read, key: x, at: nodes " +
			"of e}}, {transfer: nodes of e}]}",
		"- {at: 1s, rolling-restart: [followers, leader]}",
		"- {at: 1s, for: 3s, rolling-restart: all}",
		"- {every: 3s, for: 1s, kill: one}",
		"- {at: 0s, every: 3s, jitter: 500ms, times: 2, for: 1s, partition: halves}",
		"- {at: 1s, partition: leader, until: leader changed, within: 3s}",
		"- {at: 1s, partition: [[leader, rest], [region-leader, one]], until: region-leader changed, within: 3s}",
		"- {at: 1s, for: 2s, cut: region-leader<->leader}",
		"- {at: 1s, sequence: [{until: region-leader, within: 1s}, {until: region-leader != n1, within: 1s}, {ask: {f: " +
			"read, key: x, at: region-leader}}]}",
		"- {at: 1s, sequence: [{until: leader, within: 1s}, {until: leader == n1, within: 1s}, {until: leader != n1, " +
			"within: 1s}, {kill: all}]}",
		"- {every: 4s, sequence: [{kill: leader, for: 1s}, {wait: 500ms}, {restart: one}]}",
		"- {at: 1s, sequence: [{kill: leader, for: 1s}, {wait: 500ms}, {restart: followers}]}",
		"- {at: 1s, ask: {f: read, key: x, at: leader}}",
		"- {at: 1s, for: 2s, clock: {at: [leader, n2], rate: 0.1}}",
		"- {at: 1s, for: 2s, wall-clock: {at: leader, back: 20s}}",
		"- {at: 1s, for: 2s, wall-clock: {at: [n1, one], rate: 1.1}}",
		"- {at: 1s, transfer: one}",
		"- {at: 1s, run: {command: pg_ctl promote -D /data, at: n2, within: 5s}}",
		"- {at: 1s, run: {command: [echo, 'a b'], at: leader}}",
		"- {at: 1s, elect: n3}",
		"- {at: 1s, campaign-in-vain: [n3, n4]}",
		"- {at: 1s, for: 2s, hold-elections: all}",
		"- {at: 1s, for: 2s, failpoint: {name: append.after-fsync, at: leader, action: crash, hit: 2, key: x}}",
		"- {at: 1s, for: 2s, failpoint: {name: ae.before-send, at: [n1, n2], action: sleep, for: 1s, every: true, peer: " +
			"n3}}",
		"- {at: 1s, sequence: [{ask: {f: append, key: x, at: n1, name: e}}, {until: 2 hold e, within: 1s}, {until: fired " +
			"ack.hold at n1 4 times, within: 1s}, {until: fired a.b, within: 1s}, {failpoint: {name: ae.before-send, at: " +
			"n1, action: hold, up-to: e}, for: 1s}]}",
		"- {at: 1s, ask: {f: append, key: x, at: n1, name: e, retry: same-identity, timeout: 2s, expect: info, " +
			"background: true}}",
		"- {at: 1s, partition: leader, meanwhile: [{ask: {f: read, key: x, at: n1, repeat: true, expect: ok}}, {kill: " +
			"n2, meanwhile: [{wait: 1s}]}]}",
	} {
		first, err := parse(t, "nemesis: ["+strings.TrimPrefix(text, "- ")+"]")
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		out, err := yaml.Marshal(file{first})
		if err != nil {
			t.Fatal(err)
		}
		second, err := parse(t, string(out))
		if err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%s was written as\n%swhich reads as %v (%v)", text, out, second, err)
		}
		for _, step := range first[0].Steps {
			if step.Fault == nil || strings.Contains(step.Fault.String(), "nodes of ") {
				continue // the fault alone has no step to refer to
			}
			rest := first[0].Steps[0].Ask // the fault may refer to its name
			ask := "ask: {f: read, key: x, at: n1}"
			if rest != nil {
				ask = rest.String()
			}
			again, err := parse(t, "nemesis: [{at: 0s, "+step.Fault.String()+", for: 2s}, {at: 0s, "+ask+"}]")
			if err != nil || !reflect.DeepEqual(again[0].Steps[0].Fault, step.Fault) {
				t.Errorf("%s reads as %v (%v)", step.Fault, again, err)
			}
		}
	}
}

func TestDecode_Errors(t *testing.T) {
	for text, want := range map[string]string{
		"- {at: 1s, partition: [[n1, n9], rest]}": `s.yaml:2:31: "n9" is neither a ` +
			`selector nor one of the 5 nodes (the nodes are n1 to n5)`,
		"- {at: 1s, partition: [leeder, rest]}": `s.yaml:2:26: "leeder" is neither ` +
			`a selector nor one of the 5 nodes (did you mean leader?)`,
		"- {at: 1s, partition: [n1, n2]}": "the groups have only 2 of 5 " +
			"nodes (add a group rest, or use cut for single links)",
		"- {at: 1s, partition: [all]}": "a partition needs two groups or more",
		"- {at: 1s, partition: [all, rest]}": "the groups need more nodes than " +
			"the 5 of the cluster",
		"- {at: 1s, partition: [[n1, n2], [n2, rest]]}": "n2 is in two groups",
		"- {at: 1s, kil: leader}": `s.yaml:2:14: unknown fault "kil" ` +
			`(did you mean kill?)`,
		"- {at: -1s, kill: leader}": "s.yaml:2:10: a duration cannot " +
			"be negative: -1s",
		"- {at: 1s}": "this step has no fault (known " +
			"faults: " + strings.Join(KindNames(), ", ") + ")",
		"- {at: 1s, kill: n1, restart: n2}": "restart and kill are in one " +
			"step, but a step has only one fault",
		"- {at: 1s, sequence: []}":                    "the sequence is empty",
		"- {at: 1s, for: 1s, sequence: [{kill: n1}]}": "for cannot be next to sequence",
		"- {at: 9s, for: 2s, kill: n1}": "the fault would end 11s after " +
			"the start, but the run lasts 10s",
		"- {at: 1s, kill: random(6)}": "random(6) would pick 6 nodes " +
			"(the cluster has 5 nodes)",
		"- {at: 1s, kill: random(99999999999999999999)}": "random(99999999999999999999) " +
			"would pick 6 nodes",
		"- {at: 1s, kill: []}":                "the group is empty",
		"- {at: 1s, one-way: {from: leader}}": "one-way needs both from and to",
		"- {at: 1s, one-way: [a]}": "want fields, each as `name: " +
			"value`, found a list",
		"- {at: 1s, sequence: [{wait: 1s, kill: n1}]}": "a step is either a fault or a " +
			"wait, not both",
		"- {at: 1s, partition: }": "s.yaml:2:25: want a list, found " +
			"nothing",
		"- {at: 1s, partition: haves}": `s.yaml:2:25: unknown way to ` +
			`split the nodes "haves" (did you mean halves?)`,
		"- {at: 1s, partition: n9}": `s.yaml:2:25: "n9" is neither a ` +
			`selector nor one of the 5 nodes`,
		"- {at: 1s, partition: all}": "s.yaml:2:25: the groups need " +
			"more nodes than the 5 of the cluster",
		"- {at: 1s, cut: n1}": `s.yaml:2:19: "n1" is not a link ` +
			`(write n1->n2, or n1<->n2 for both directions)`,
		"- {at: 1s, cut: [n1->n2, n1->n7]}": `s.yaml:2:28: "n7" is neither a ` +
			`selector nor one of the 5 nodes (the nodes are n1 to n5)`,
		"- {at: 1s, cut: [leader->leader]}": "s.yaml:2:20: leader->leader: a " +
			"node has no link to itself",
		"- {at: 1s, cut: []}": "the list of links is empty " +
			"(write [n1->n2])",
		"- {at: 1s, cut: random(3)->random(4)}": "s.yaml:2:19: the links need more " +
			"nodes than the 5 of the cluster",
		"- {at: 1s, loss: {of: 30%}}": "s.yaml:2:20: loss needs both of " +
			"and links",
		"- {at: 1s, run: {command: promote, at: followers}}": "followers selects several nodes, but a command runs on one",
		"- {at: 1s, run: {command: promote}}":                "run needs a command and a node (write run: {command: ",
		"- {at: 1s, run: promote}": `want fields, each as ` + "`name: value`" +
			`, found "promote"`,
		"- {at: 1s, loss: {of: 30, links: n1->n2}}": `s.yaml:2:25: want a share from ` +
			`5% to 90%, found "30"`,
		"- {at: 1s, loss: {of: 99%, links: n1->n2}}": `want a share from 5% to 90%, ` +
			`found "99%"`,
		"- {at: 1s, loss: {of: 9%, links: n1->n8}}": `s.yaml:2:36: "n8" is neither a ` +
			`selector nor one of the 5 nodes`,
		"- {at: 1s, rate-limit: {links: n1->n2}}":                       "rate-limit needs both to and links",
		"- {at: 1s, slow-disk: {at: n1, by: 1ms}}":                      "slow-disk needs at, and by with at least 50ms",
		"- {at: 1s, damage-files: {at: n1, how: truncate}}":             "damage-files needs at, and a pattern",
		"- {at: 1s, damage-files: {at: n1, files: '[', how: truncate}}": "damage-files needs at, and a pattern",
		"- {at: 1s, damage-files: {at: n1, files: x, how: flip}}":       `unknown damage "flip"`,
		"- {at: 1s, rate-limit: {to: 1MB/s, links: a}}": `"1MB/s": write a rate such as ` +
			`16KB/s, from 4KB/s to 64KB/s`,
		"- {at: 1s, pause: n6}": "s.yaml:2:21: \"n6\" is neither a " +
			"selector nor one of the 5 nodes",
		"- {at: 1s, rolling-restart: leeder}": "did you mean leader?",
		"- {every: 0s, kill: n1}": "s.yaml:2:13: every must be " +
			"greater than 0 (write every: 5s)",
		"- {every: 3s, times: 0, kill: n1}": "s.yaml:2:24: times must be 1 or " +
			"more, found 0",
		"- {at: 1s, jitter: 1s, kill: n1}": "s.yaml:2:22: jitter and times " +
			"need every (add every: 5s)",
		"- {at: 1s, times: 2, kill: n1}": "s.yaml:2:21: jitter and times " +
			"need every",
		"- {every: 2s, jitter: 1s, for: 2s, kill: n1}": "s.yaml:2:13: a round can take " +
			"3s, but the next one starts after 2s",
		"- {times: 4, sequence: [{kill: n1, for: 3s}]}": "round 4 of 4 would end 12s after the start",
		"- {every: 3s, times: 4, for: 1s, kill: n1}": "s.yaml:2:24: round 4 of 4 would " +
			"end 13s after the start, but the run lasts 10s",
		"- {every: 20s, kill: n1}": "the fault would end 20s after " +
			"the start, but the run lasts 10s",
		"- {every: 1us, kill: n1}": "s.yaml:2:13: the schedule has " +
			"more than 10000 steps (increase every, or reduce times)",
		"- {every: 1s, times: 999999999999, kill: n1}": "the schedule has more than 10000 " +
			"steps",
		"- {at: 2540400h, for: 2540400h, kill: n1}": "would end 2562047h47m16.854775807s after the start",
		"- {at: 1s, kill: n1, until: leader}": "s.yaml:2:24: until needs a time " +
			"limit (add within: 5s)",
		"- {at: 1s, kill: n1, within: 1s}": "s.yaml:2:24: within needs until",
		"- {at: 1s, kill: n1, until: leader, for: 1s}": "s.yaml:2:39: a fault has either " +
			"for or until, not both",
		"- {at: 1s, kill: n1, until: a leader}": `s.yaml:2:31: unknown condition ` +
			`"a leader" (known: written, recovered, leader, leader changed, leader == n1, leader != n1, the same with ` +
			`region-leader, fired ack.hold, ` +
			`fired ack.hold at n1 4 times, 3 hold NAME, answered NAME, {log: PATTERN}, {before: fsync})`,
		"- {at: 1s, sequence: [{until: leader != n8, within: 1s}]}": `s.yaml:2:33: unknown node "n8": ` +
			`the cluster has 5 nodes (the nodes are n1 to n5)`,
		"- {at: 1s, failpoint: {name: a, at: n1}}": "s.yaml:2:25: a failpoint needs " +
			"name, at and action",
		"- {at: 1s, failpoint: {name: a, at: n9, action: hold}}": `s.yaml:2:39: "n9" is neither a ` +
			`selector nor one of the 5 nodes`,
		"- {at: 1s, failpoint: {name: a, at: n1, action: holt}}": `unknown action "holt" (did you ` +
			`mean hold?)`,
		"- {at: 1s, failpoint: {name: a, at: n1, action: hold, for: 1s}}": "the action sleep needs for; " +
			"other actions do not have it",
		"- {at: 1s, failpoint: {name: a, at: n1, action: sleep}}": "the action sleep needs for; " +
			"other actions do not have it",
		"- {at: 1s, failpoint: {name: a, at: n1, action: hold, hit: 2, every: true}}": "hit must be 1 or more, and " +
			"cannot be combined with every",
		"- {at: 1s, failpoint: {name: a, at: n1, action: hold, peer: leader}}": `unknown node "leader": the ` +
			`cluster has 5 nodes`,
		"- {at: 1s, failpoint: {name: a, at: n1, action: hold, up-to: e}}": "the schedule has no operation named e",
		"- {at: 1s, clock: {at: n1}}":                                      "a clock needs both at and rate",
		"- {at: 1s, clock: {at: n1, rate: 1.001}}":                         "s.yaml:2:36: invalid clock rate 1.001",
		"- {at: 1s, wall-clock: {at: n1}}": "a wall clock needs at, and " +
			"one of forward, back and rate",
		"- {at: 1s, wall-clock: {at: n1, back: 20s, rate: 2}}": "a wall clock needs at, and " +
			"one of forward, back and rate",
		"- {at: 1s, wall-clock: {at: n1, back: 20ms}}": "a wall clock cannot be set forward or back by 20ms " +
			"(use 1s to 438000h0m0s)",
		"- {at: 1s, wall-clock: {at: n1, back: 500000h}}": "a wall clock cannot be set",
		"- {at: 1s, wall-clock: {at: n1, rate: 1.001}}":   "invalid clock rate 1.001",
		"- {at: 1s, wall-clock: {at: n7, forward: 20s}}": `"n7" is neither a selector nor ` +
			`one of the 5 nodes`,
		"- {at: 1s, clock: {at: n7, rate: 0.5}}": `"n7" is neither a selector nor ` +
			`one of the 5 nodes`,
		"- {at: 1s, transfer: followers}": "followers selects several nodes, " +
			"but only one can lead (name one node)",
		"- {at: 1s, elect: [n1, n2]}": "[n1, n2] selects several nodes, " +
			"but only one can lead",
		"- {at: 1s, hold-elections: n8}": `"n8" is neither a selector nor ` +
			`one of the 5 nodes`,
		"- {at: 1s, campaign-in-vain: n8}": `"n8" is neither a selector nor ` +
			`one of the 5 nodes`,
		"- {at: 1s, sequence: [{until: 3 hold e, within: 1s}]}": "s.yaml:2:33: the schedule has no " +
			"operation named e",
		"- {at: 1s, sequence: [{until: answered e, within: 1s}]}": "s.yaml:2:33: the schedule has no " +
			"operation named e",
		"- {at: 1s, sequence: [{until: fired a at n9, within: 1s}]}": `s.yaml:2:33: unknown node "n9": ` +
			`the cluster has 5 nodes`,
		"- {at: 1s, ask: {f: cas, key: x, at: n1}}": `s.yaml:2:23: the schedule cannot ` +
			`send the operation "cas" (use one of read, write, append)`,
		"- {at: 1s, ask: {f: read, at: n1}}": "s.yaml:2:19: an operation needs " +
			"a key (write key: x)",
		"- {at: 1s, ask: {f: read, key: x}}": "s.yaml:2:19: an operation needs " +
			"a node (write at: leader, or the name of a node)",
		"- {at: 1s, ask: {f: read, key: x, at: n9}}": `s.yaml:2:41: "n9" is neither a ` +
			`selector nor one of the 5 nodes`,
		"- {at: 1s, ask: {f: read, key: x, at: followers}}": "s.yaml:2:41: followers selects " +
			"several nodes, but an operation goes to one",
		"- {at: 1s, ask: {f: read, key: x, at: n1, expect: yes}}": `s.yaml:2:53: unknown outcome ` +
			`"yes" (write ok, info or fail)`,
		"- {at: 1s, ask: {f: read, key: x, at: n1, nam: e}}": `unknown field "nam" (did you ` +
			`mean name?)`,
		"- {at: 1s, ask: {f: read, key: x, at: n1, name: e 1}}":     `invalid name "e 1"`,
		"- {at: 1s, ask: {f: write, key: x, at: n1, repeat: true}}": "only reads can be repeated",
		"- {at: 1s, kill: n1, ask: {f: read, key: x, at: n1}}": "an operation needs its own step " +
			"(write two steps)",
		"- {at: 1s, wait: 1s, meanwhile: [{wait: 1s}]}": "meanwhile needs a fault in the " +
			"same step",
		"- {at: 1s, kill: n1, for: 1s, meanwhile: [{wait: 1s}]}": "a fault with meanwhile lasts as " +
			"long as these steps",
		"- {at: 1s, kill: n1, meanwhile: []}": "meanwhile is empty",
		"- {at: 8s, kill: n1, meanwhile: [{kill: n2, for: 3s}]}": "the fault would end 11s after " +
			"the start",
		"- {at: 1s, kill: n1, meanwhile: [{kill: n9}]}": `s.yaml:2:43: "n9" is neither a ` +
			`selector nor one of the 5 nodes`,
		"- {at: 9s, partition: one, until: leader, within: 2s}": "the fault would end 11s after " +
			"the start, but the run lasts 10s",
	} {
		_, err := parse(t, "nemesis:\n  "+text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n got  %v\n want %s", text, err, want)
		}
	}
}

type fixedLeader string

func (l fixedLeader) Leader(context.Context) (string, error) { return string(l), nil }

// RegionLeader is always n4.
func (l fixedLeader) RegionLeader(context.Context) (string, error) { return "n4", nil }

// LastLeaders says that n5 led before.
func (l fixedLeader) LastLeaders(context.Context) (leader, former string, err error) {
	return string(l), "n5", nil
}

func TestPicker_RegionLeader(t *testing.T) {
	for seed := range uint64(50) {
		p := NewPicker(five, fixedLeader("n3"), rand.New(rand.NewPCG(seed, 1)))
		groups, err := p.Groups(t.Context(), []Group{{RegionLeader, Rest}, {Leader, One}})
		if err != nil || groups[1][0] == "n4" || groups[1][1] == "n4" || !slices.Contains(groups[1], "n3") ||
			!slices.Contains(groups[0], "n4") {
			t.Fatalf("%v, %v", groups, err)
		}
	}
	_, err := NewPicker(five, fixedLeader("n4"), rand.New(rand.NewPCG(1, 1))).Groups(t.Context(),
		[]Group{{Leader}, {RegionLeader}})
	if err == nil || !strings.Contains(err.Error(), "n4 is the region leader, but another selector already picked it") {
		t.Errorf("one node is both: %v", err)
	}
}

func TestPicker_EachNodeOnce(t *testing.T) {
	for seed := range uint64(200) {
		p := NewPicker(five, fixedLeader("n3"), rand.New(rand.NewPCG(seed, 1)))
		groups, err := p.Groups(t.Context(), []Group{{Rest}, {Leader, One}})
		if err != nil {
			t.Fatal(err)
		}
		if len(groups[0]) != 3 || len(groups[1]) != 2 || !slices.Contains(groups[1], "n3") {
			t.Fatalf("seed %d: [rest] [leader, one] became %v", seed, groups)
		}
		all := slices.Sorted(slices.Values(slices.Concat(groups...)))
		if !slices.Equal(all, five) {
			t.Fatalf("seed %d: %v are not the five nodes", seed, groups)
		}
		if got := p.Targets()["leader"]; !slices.Equal(got, []string{"n3"}) {
			t.Fatalf("targets of leader: %v", got)
		}
	}
}

func TestPicker_NamesFirst(t *testing.T) {
	for seed := range uint64(50) {
		p := NewPicker(five, fixedLeader("n3"), rand.New(rand.NewPCG(seed, 1)))
		groups, err := p.Groups(t.Context(), []Group{{OneFollower, "n4"}, {Rest}})
		if err != nil || len(groups[0]) != 2 || !slices.Contains(groups[0], "n4") || slices.Contains(groups[0], "n3") {
			t.Fatalf("seed %d: [one-follower, n4] [rest] became %v, %v", seed, groups, err)
		}
	}
}

func TestPicker_EmptyGroup(t *testing.T) {
	p := NewPicker(five, fixedLeader("n3"), rand.New(rand.NewPCG(1, 1)))
	_, err := p.Groups(t.Context(), []Group{{"n3"}, {Leader}, {Rest}})
	if err == nil || !strings.Contains(err.Error(), "n3 is the leader, but another selector already picked it") {
		t.Fatalf("the leader was taken already, and yet: %v", err)
	}
}
