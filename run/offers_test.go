package run

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
)

func TestRun_Offers(t *testing.T) {
	const cutOff = "{partition: [n3, rest], meanwhile: [{maintain: {at: n3}}]}"
	for name, c := range map[string]struct {
		steps, settings string
		want            checker.Verdict
		says            string // in a proof, an anomaly, or a reason for the verdict
	}{
		"transfer":      {"{transfer: n3}", "", checker.Valid, "n3 leads in place of n1"},
		"leads already": {"{transfer: n1}", "", checker.Valid, "n1 leads"},
		"steps down until the node leads": {"{transfer: n3}", "steps-down", checker.Valid,
			"n3 leads in place of n2"},
		"steps down once for any node": {"{transfer: one-follower}", "steps-down", checker.Valid,
			"n2 leads in place of n1"},
		"transfer in vain": {"{kill: n3, meanwhile: [{transfer: n3}]}", "", checker.Valid,
			"n1 took the order, but no other node leads; another fault has stopped n3"},
		"transfer to the dead leader": {"{kill: n1, meanwhile: [{transfer: n1}]}", "", checker.Valid,
			"n2 took the order"},
		"transfer without a leader": {"{kill: [n1, n2], meanwhile: [{transfer: n3}]}", "", checker.Vacuous,
			"no leader could take the order"},
		"transfer without an effect": {"{transfer: n2}", "ignores-changes", checker.Vacuous,
			"no other fault explains that, so check cluster.transfer"},
		"transfer is refused after a fault": {"{kill: n3, for: 1s}, {transfer: n2}", "declines", checker.Valid,
			"the order to n1 failed: the system refuses"},

		"maintenance": {"{maintain: {task: compact}}", "", checker.Valid, "compact at n3 succeeded after 1ms: "},
		"maintenance is refused": {"{maintain: {at: leader}}", "declines", checker.Vacuous,
			"no other fault explains that, so check cluster.maintenance.compact"},
		"it is refused during a fault": {cutOff, "declines", checker.Valid, "compact at n3 failed: the system refuses"},
		"its node is down": {"{kill: n3, meanwhile: [{maintain: {at: n3}}]}", "", checker.Vacuous,
			"compact at n3 did not begin"},
		"it waits for its node": {
			"{kill: n3, name: a, meanwhile: [{maintain: {at: n3}, meanwhile: [{wait: 1s}, {end: a}]}]}",
			"", checker.Valid, "compact at n3 succeeded"},
		"a crash has no excuse": {cutOff, "compaction-crashes", checker.Invalid, "Crashed node"},
		"nor has that of a new node": {"{partition: [n4, rest], meanwhile: [{add: n4, meanwhile: [{maintain: {at: n4}}]}]}",
			"compaction-crashes", checker.Invalid, "while it was being added"},
	} {
		virtually(t, name, func(t *testing.T) {
			s := changing(t, c.steps, "cluster.options.defects=[offers, "+c.settings+"]")
			outcome, h := mustRun(t.Context(), t, s, inMemory(t))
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
			again(t, outcome)
		})
	}
}
