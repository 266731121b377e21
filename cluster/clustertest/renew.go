package clustertest

import (
	"slices"
	"strings"
	"testing"

	"schism/cluster"
)

// renew starts a spare, upgrades a node on its data, and wipes it.
func renew(faultyDisks bool) func(*testing.T, cluster.Runtime, cluster.Program) {
	return func(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
		if faultyDisks {
			needDisks(t, runtime)
		}
		next := program
		next.Env = func(cluster.View) []string { return []string{"WORD=upgraded"} }
		next.Files = func(cluster.View) map[string]string { return map[string]string{"greeting": "good evening"} }
		spec := Spec(t, program)
		spec.Spares, spec.Upgrades, spec.FaultyDisks = []string{"n3"}, map[string]cluster.Program{"next": next}, faultyDisks
		b := startSpec(t, runtime, spec)
		renewer, can := b.Cluster.(cluster.Renewer)
		if !can {
			t.Skip("the runtime has no upgrades and no changes of members")
		}
		if state, err := b.State(t.Context(), "n3"); err != nil || state != cluster.Stopped {
			t.Fatalf("the spare is %s: %v", state, err)
		}
		if renewer.Renew(t.Context(), "n2", cluster.Renewal{Wipe: true}) == nil {
			t.Fatal("the disk of a running node was wiped")
		}
		with := func(n *Node, r cluster.Renewal) {
			b.kill(t, n)
			must(t, renewer.Renew(t.Context(), n.Name, r))
			b.restart(t, n)
		}
		b.n2.Write(t, "note", "old")
		with(b.n2, cluster.Renewal{Upgrade: "next"})
		said, err := b.Exec(t.Context(), "n2", []string{program.Binary, "-say", "it is"})
		if !strings.HasPrefix(said, "it is upgraded good evening") || b.n2.Read(t, "note") != "old" {
			t.Errorf("after the upgrade, n2 says %q, %v, and has the note %q", said, err, b.n2.Read(t, "note"))
		}
		changes := &cluster.Changes{Members: []string{"n1", "n2", "n3"}, Added: map[string]int{"n2": 1, "n3": 1}}
		for _, n := range []*Node{b.n2, b.n3} {
			with(n, cluster.Renewal{Changes: changes, Joining: true, Wipe: true})
			var note string
			if n.call("GET", "/data/note", nil, "", &note) == nil && note != "" {
				t.Errorf("%s still has the note %q", n.Name, note)
			}
			v := n.View(t)
			if got := n.Read(t, "greeting"); got != "good morning "+n.Name || v.Added(n.Name) != 1 ||
				!slices.Equal(v.Spares, spec.Spares) {
				t.Errorf("%s has the greeting %q and the view %+v", n.Name, got, v)
			}
			b.n1.wantAnswer(t, n)
		}
	}
}
