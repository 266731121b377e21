package run

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// changing returns a scenario for three nodes and a spare in memory. n1 leads at first.
func changing(t *testing.T, steps string, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("changing.yaml", []byte(`
name: changing
seed: 1
cluster:
  runtime: process
  system: memory
  nodes: 3
  spares: 1
  upgrades: {next: {options: {defects: [leader-only]}}, broken: {options: {defects: [cannot-start]}}}
workload: {name: register, clients: 4, rate: 20/s, duration: 10m, stop: after-faults, timeout: 300ms}
nemesis: [{at: 1s, sequence: [`+steps+`, {wait: 2s}]}]
`), set...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRun_Members(t *testing.T) {
	const abandoned = "{cut: all->all, at-once: true, meanwhile: [{remove: n3}]}"
	const noMajority = "{kill: [n1, n2], meanwhile: [%s]}"
	during := func(step string) string { return strings.Replace(noMajority, "%s", step, 1) }
	defect := func(name string) []string { return []string{"cluster.options.defects=[" + name + "]"} }
	const ledAgain = "{partition: [n1, rest], for: 2s}, {wait: 1s}, {transfer: n1}"
	refuses := defect("offers, deposed-refuses")
	for name, c := range map[string]struct {
		steps   string
		set     []string
		want    checker.Verdict
		says    string // in a proof, an anomaly, or a reason for the verdict
		members string // at the end
	}{
		"add":     {"{add: one}", nil, checker.Valid, "list n4, and so does its own list", "n1 n2 n3 n4"},
		"remove":  {"{remove: leader}", nil, checker.Valid, "2 of 2 other members no longer list n1", "n2 n3"},
		"replace": {"{replace: all}", []string{"require.changes=6"}, checker.Valid, "", "n1 n2 n3"},
		"selectors choose members": {"{remove: n1}, {add: n4}, {kill: all, for: 1s}", nil, checker.Valid,
			"3 of 3 processes gone", "n2 n3 n4"},
		"a partition also separates the spare": {"{partition: [n1, rest], meanwhile: [{wait: 1s}, {add: n4}]}", nil,
			checker.Valid, "6 of 6 links silent", "n1 n2 n3 n4"},
		"a kill in the middle": {"{add: n4, meanwhile: [{kill: leader, for: 1s}]}", nil, checker.Valid, "", "n1 n2 n3 n4"},
		"no wipe without a proof": {during("{replace: n3}"), nil, checker.Valid, "the removal of n3 has no outcome",
			"n1 n2"},
		"a fault hides the proof": {"{kill: n2, meanwhile: [{remove: n3}]}", nil, checker.Valid,
			"the removal of n3 has no outcome after 2s", "n1 n2"},
		"an addition ends later": {during("{add: n4}"), nil, checker.Valid, "the addition of n4 has no outcome",
			"n1 n2 n3 n4"},
		"no blame while either set may hold": {
			"{kill: [n1, n2], name: a, meanwhile: [{add: n4}, {kill: n3, meanwhile: [{end: a}, {kill: n4, for: 20s}]}]}",
			[]string{"limits.unavailable=1s"}, checker.Valid, "", "n1 n2 n3 n4"},
		"refused": {"{remove: n1}, {add: n4}", defect("declines"), checker.Valid, "no removal of n1: the system refuses",
			"n1 n2 n3"},
		"refused, but required": {"{remove: n1}", append(defect("declines"), "require.changes=1"), checker.Vacuous,
			"the members changed at least 1 time", "n1 n2 n3"},
		"no effect": {"{remove: n1}", defect("ignores-changes"), checker.Invalid,
			"Wrong members: the system has acknowledged the removal of n1, but 2 of 2 other members list n1", "n2 n3"},
		"an addition has no effect": {"{add: n4}", defect("ignores-changes"), checker.Invalid,
			"acknowledged the addition of n4, but 2 of 3 other members do not list n4", "n1 n2 n3"},
		"a removal is dropped, as it may be": {"{remove: n1}", defect("begins-changes"), checker.Valid,
			"no longer list n1", "n2 n3"},
		"an addition is dropped, as it may be": {"{add: n4}", defect("begins-changes"), checker.Valid,
			"list n4, and so does its own list", "n1 n2 n3 n4"},
		"a removal is undone": {"{remove: n3}, {kill: n1, for: 1s}", defect("reverts-changes"), checker.Invalid,
			"Wrong members: 2 times: n1, n2 lists n1, n2, n3 at the end", "n1 n2"},
		"again, after a fault": {"{add: n4, meanwhile: [{kill: n2, for: 10ms}]}, {add: n4}", nil, checker.Valid,
			"n4 is still a member", "n1 n2 n3 n4"},
		"again, without one": {"{add: n4}, {add: n4}", nil, checker.Vacuous, "n4 is a member already", "n1 n2 n3 n4"},
		"a member already":   {"{add: n1}", nil, checker.Vacuous, "n1 is a member already", "n1 n2 n3"},
		"a removed node reads": {"{remove: n3}", defect("stale-reads"), checker.Invalid,
			"n3 was removed from the cluster at 1.0", "n1 n2"},
		"a list stays wrong": {"{add: n4}, {restart: n2}", defect("restart-forgets"), checker.Invalid,
			"Wrong members: n2 lists n1, n2, n3 at the end", "n1 n2 n3 n4"},
		"a new node stays out": {"{add: n4}", defect("stays-out"), checker.Invalid,
			"Wrong members: n4 lists no node at the end, but the members are n1, n2, n3, n4", "n1 n2 n3"},
		"a new node is slow": {"{add: n4}", defect("joins-slowly"), checker.Unknown,
			"after the last fault, the addition of n4 has no outcome", "n1 n2 n3"},
		"an abandoned removal": {abandoned, nil, checker.Valid, "the removal of n3 has no outcome", "n1 n2"},
		"one list proves none of two removals": {
			"{cut: all->all, at-once: true, meanwhile: [{remove: n3, meanwhile: [{wait: 50ms}, {remove: n2}]}]}",
			defect("lists-early"), checker.Valid, "the removal of n3 has no outcome", "n1"},
		"lists show a removal before its commit": {"{cut: n2<->n3, meanwhile: [{remove: n3}]}",
			defect("takes-back"), checker.Valid, "2 of 2 other members no longer list n3", "n1 n2"},
		"one node keeps it": {abandoned + ", {until: recovered, within: 5s}", defect("keeps-removal"),
			checker.Invalid, "after the last fault, n1 lists the members n1, n2, but n2 lists n1, n2, n3", "n1 n2"},
		"a node joins late, and leads": {"{partition: [n4, rest], meanwhile: [{add: n4}]}, {wait: 1s}, {transfer: n4}, " +
			"{until: written, within: 8s}, {add: n4}", defect("offers, leader-only"), checker.Valid,
			"n4 is still a member", "n1 n2 n3 n4"},
		"a node that joins hands over": {"{partition: [n4, rest], meanwhile: [{add: n4}]}, {wait: 1s}, {transfer: n4}, " +
			"{wait: 1s}, {transfer: n1}", defect("offers"), checker.Valid, "n1 leads in place of n4", "n1 n2 n3 n4"},
		"a later step would repair the list": {"{add: n4}, {restart: n2}, {until: recovered, within: 5s}, {remove: n2}",
			defect("restart-forgets"), checker.Invalid, "Wrong members: n2 lists n1, n2, n3 at the end", "n1 n2 n3 n4"},
		"a member follows no leader": {"{add: n4}, {partition: [n1, rest], for: 2s}", defect("deposed-astray"),
			checker.Invalid, "No recovery: n1", "n1 n2 n3 n4"},

		"a removal is stuck": {"{replace: n2}, " + ledAgain + ", {remove: n2}", refuses, checker.Invalid,
			"Stuck change: 2m21s after the first request, no removal of n2: the system refuses: another change", "n1 n2 n3"},
		"only another removal has worked": {"{replace: n3}, " + ledAgain + ", {remove: n2}", refuses, checker.Valid,
			"no removal of n2", "n1 n2 n3"},
		"none has worked with so many members": {"{replace: n2}, " + ledAgain + ", {add: n4}, {remove: n2}", refuses,
			checker.Valid, "no removal of n2", "n1 n2 n3 n4"},
		"a leader may stay": {"{transfer: n2}, {replace: n1}, {transfer: n1}, " + ledAgain + ", {remove: n1}",
			refuses, checker.Valid, "no removal of n1", "n1 n2 n3"},
		"a fault explains the refusal": {"{replace: n2}, " + ledAgain + ", {kill: n3, meanwhile: [{remove: n2}]}", refuses,
			checker.Valid, "no removal of n2", "n1 n2 n3"},
		"only the check recovery demands it": {"{replace: n2}, " + ledAgain + ", {remove: n2}",
			append(refuses, "checks=[linearizable]"), checker.Valid, "no removal of n2", "n1 n2 n3"},

		"upgrade and back": {"{upgrade: {to: next}}, {upgrade: {to: original, at-once: true}}", nil, checker.Valid,
			"n1 restarted; n2 restarted; n3 restarted", "n1 n2 n3"},
		"upgrade under a partition": {"{partition: [n3, rest], meanwhile: [{upgrade: {at: n3, to: next}}]}", nil,
			checker.Valid, "n3 restarted, but another fault keeps n3 from a majority", "n1 n2 n3"},
		"a node does not come back": {"{upgrade: {at: n2, to: broken}}", nil, checker.Invalid, "Crashed node", "n1 n2 n3"},
		"a node may refuse": {"{upgrade: {at: [n2, n3], to: broken, may-refuse: true}}", nil, checker.Valid,
			"n2 refuses to: cannot read", "n1 n2 n3"},
		"a refused upgrade is taken back": {
			"{upgrade: {at: n2, to: broken, may-refuse: true}}, {upgrade: {at: n2, to: original}}, {kill: n1, for: 2s}",
			[]string{"require.during=[{fault: kill, ok: 1}]"}, checker.Valid, "", "n1 n2 n3"},
	} {
		virtually(t, name, func(t *testing.T) {
			outcome, h := mustRun(t.Context(), t, changing(t, c.steps, c.set...), inMemory(t))
			r := outcome.Result
			texts := slices.Clone(r.Why)
			for _, a := range r.Anomalies {
				texts = append(texts, a.Message)
			}
			for _, f := range h.Faults {
				texts = append(texts, f.Proof...)
			}
			if all := strings.Join(texts, "\n"); r.Verdict != c.want || !strings.Contains(all, c.says) {
				t.Errorf("%v, want %v with %q:\n%s", r.Verdict, c.want, c.says, all)
			}
			if got := strings.Join(h.Members(h.End).Nodes, " "); got != c.members {
				t.Errorf("the members at the end are %s, want %s", got, c.members)
			}
			for _, o := range h.Operations {
				if o.Node == "n4" && !h.Members(o.CallTime).Has("n4") && !strings.HasPrefix(o.Error, history.NotSent) {
					t.Fatalf("a client asked n4 at %v, before it was a member", o.CallTime)
				}
			}
			again(t, outcome)
		})
	}
}

// The last step may be a removal, so the run itself sends the removed node a write.
func TestRun_WritesAtRemovedNode(t *testing.T) {
	virtually(t, "", func(t *testing.T) {
		s := changing(t, "{wait: 1s}", "nemesis=[{at: 1s, remove: n3}]", "workload.clients=2")
		_, h := mustRun(t.Context(), t, s, inMemory(t))
		if !slices.ContainsFunc(h.Operations, func(o history.Operation) bool { return o.Node == "n3" && o.F == "write" }) {
			t.Error("n3 got no write")
		}
	})
}
