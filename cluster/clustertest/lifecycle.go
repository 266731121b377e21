package clustertest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/cluster"
)

// started checks that every node runs, knows its cluster, reaches all other nodes, and writes its
// log to disk.
func started(t *testing.T, b *bench) {
	if got := b.Nodes(); !slices.Equal(got, b.spec.Nodes) {
		t.Errorf("Nodes() = %v, want %v", got, b.spec.Nodes)
	}
	for _, n := range b.nodes() {
		b.wantState(t, n, cluster.Running)
		v := n.View(t)
		if v.Node != n.Name || !slices.Equal(v.Nodes, b.spec.Nodes) {
			t.Errorf("%s was told that it is %s of %v", n.Name, v.Node, v.Nodes)
		}
		for _, other := range b.nodes() {
			n.wantAnswer(t, other)
		}
		Eventually(t, n.Name+"'s first line in its log", patience, func() (bool, string) {
			log := b.log(t, n)
			return strings.Contains(log, n.Name+" started"), log
		})
	}
	b.wantNoIncidents(t)
}

// addresses checks that each port of each node has its own address, and keeps it over a restart.
func addresses(t *testing.T, b *bench) {
	before := b.addresses()
	if all := slices.Compact(slices.Sorted(slices.Values(before))); len(all) != len(before) {
		t.Errorf("two ports share an address: %v", before)
	}
	b.kill(t, b.n2)
	b.restart(t, b.n2)
	if after := b.addresses(); !slices.Equal(before, after) {
		t.Errorf("addresses before the restart %v, after %v", before, after)
	}
}

// kill checks that the process is gone when KillNode returns, and that nothing answers.
func kill(t *testing.T, b *bench) {
	b.kill(t, b.n2)
	if err := b.n2.call("GET", "/pid", nil, "", new(int)); err == nil {
		t.Error("the killed node answered on its client port")
	}
	if r := b.n1.Ask(t, "n2", "anyone", silence); r.Failure == "" {
		t.Errorf("the killed node answered on its peer port: %q", r.Answer)
	}
	b.wantNoIncidents(t) // the kill was ordered
}

// killChildren checks that a kill also ends a node's children. A child that survived would keep the
// node's ports, or write to the data of the restarted node.
func killChildren(t *testing.T, b *bench) {
	b.n2.Spawn(t)
	b.kill(t, b.n2)
	b.restart(t, b.n2)
	beats := b.n2.Read(t, "beats")
	never(t, "a killed node's child goes on", func() (bool, string) {
		now := b.n2.Read(t, "beats")
		return now != beats, fmt.Sprintf("%d beats, then %d", len(beats), len(now))
	})
}

// shutdown checks that a node gets SIGTERM, and that a node which does not react is killed.
func shutdown(t *testing.T, b *bench) {
	stopper, ok := b.Cluster.(cluster.Stopper)
	if !ok {
		return // it is optional
	}
	if exit, err := stopper.StopNode(t.Context(), "n2", patience); err != nil || exit == nil || exit.Words != "farewell" {
		t.Fatalf("n2 ended with %+v, %v; want its farewell", exit, err)
	}
	must(t, b.PauseNode(t.Context(), "n3"))
	if exit, err := stopper.StopNode(t.Context(), "n3", silence); err != nil || exit != nil {
		t.Fatalf("the frozen n3 ended with %+v, %v; want a kill", exit, err)
	}
	for _, n := range []*Node{b.n2, b.n3} {
		b.wantState(t, n, cluster.Stopped)
		b.restart(t, n)
	}
	b.wantNoIncidents(t)
}

// restartWithData checks that data that a node synced before a kill is still there after its
// restart.
func restartWithData(t *testing.T, b *bench) {
	b.n2.Write(t, "note", "written by n2")
	b.n3.Write(t, "note", "written by n3")
	for range 2 {
		b.kill(t, b.n2)
		b.restart(t, b.n2)
		if got := b.n2.Read(t, "note"); got != "written by n2" {
			t.Fatalf("n2 reads %q after its restart", got)
		}
	}
	b.n1.wantAnswer(t, b.n2)
	b.n2.wantAnswer(t, b.n1)
}

// logs checks that a node writes to the same log file after a restart.
func logs(t *testing.T, b *bench) {
	b.n1.Log(t, "said in the first life")
	b.kill(t, b.n1)
	b.restart(t, b.n1)
	b.n1.Log(t, "said in the second life")
	Eventually(t, "both lives' lines in n1's log", patience, func() (bool, string) {
		log := b.log(t, b.n1)
		before, after, one := strings.Cut(log, "first life")
		between, _, other := strings.Cut(after, "second life")
		return one && other && strings.Contains(before, "n1 started") && strings.Count(between, "n1 started") == 1, log
	})
}

// exitByItself checks that an unexpected exit of a node is reported as an incident, and that the
// node can be started again.
func exitByItself(t *testing.T, b *bench) {
	b.n3.Write(t, "note", "kept")
	b.n3.Exit()
	Eventually(t, "an incident that names n3", patience, func() (bool, string) {
		got := b.reported()
		return len(got) == 1 && got[0].Kind == cluster.Exited && got[0].Node == "n3", fmt.Sprint(got)
	})
	b.wantState(t, b.n3, cluster.Stopped)
	b.restart(t, b.n3)
	if got := b.n3.Read(t, "note"); got != "kept" {
		t.Errorf("n3 reads %q after its restart", got)
	}
}

// pause checks that a paused node does not answer, and later continues where it stopped.
func pause(t *testing.T, b *bench) {
	b.needs(t, "pause")
	pid := b.n2.PID(t)
	b.pause(t, b.n2)
	if r := b.n1.Ask(t, "n2", "asleep", silence); r.Failure != "timeout" || r.Bytes > 0 {
		t.Errorf("a paused node was asked, and came: %+v", r)
	}
	must(t, b.ResumeNode(t.Context(), "n2"))
	b.wantState(t, b.n2, cluster.Running)
	b.n1.wantAnswer(t, b.n2)
	if got := b.n2.PID(t); got != pid {
		t.Errorf("n2 was process %d before the pause and %d after", pid, got)
	}
}

func killPaused(t *testing.T, b *bench) {
	b.needs(t, "pause")
	b.pause(t, b.n2)
	b.kill(t, b.n2)
	b.restart(t, b.n2)
	b.n1.wantAnswer(t, b.n2)
}

// unknownNames checks that an unknown node is an error with its name, and has no other effect.
func unknownNames(t *testing.T, b *bench) {
	ctx := t.Context()
	b.cut(t, both(b.n1, b.n2))
	stranger := []cluster.Link{{From: "n1", To: "n9"}}
	_, stateErr := b.State(ctx, "n9")
	_, probeErr := b.Probe(ctx, stranger, silence)
	for what, err := range map[string]error{
		"StartNode": b.StartNode(ctx, "n9"),
		"KillNode":  b.KillNode(ctx, "n9"),
		"State":     stateErr,
		"Probe":     probeErr,
		"SetCuts":   b.SetCuts(ctx, stranger),
	} {
		if err == nil || !strings.Contains(err.Error(), "n9") {
			t.Errorf("%s of n9: %v", what, err)
		}
	}
	b.n1.wantSilence(t, b.n2, "still cut")
}

// closeTwice checks that after Close nothing answers, whatever state the nodes were in, and that
// the logs are still there.
func closeTwice(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	b := start(t, runtime, program)
	b.cut(t, both(b.n1, b.n2))
	b.kill(t, b.n1)
	if runtime.Lacks("pause") == nil {
		b.pause(t, b.n2)
	}
	b.n3.Write(t, "note", "to be removed")
	for range 2 {
		must(t, b.Close(t.Context()))
	}
	for _, n := range b.nodes() {
		if err := n.call("GET", "/pid", nil, "", new(int)); err == nil {
			t.Errorf("%s answers after Close", n.Name)
		}
		b.log(t, n)
	}
	if err := b.StartNode(t.Context(), "n1"); err == nil {
		t.Error("a closed cluster started a node")
	}
	b.wantNoIncidents(t)
}

// twoClusters checks that two runs at the same time, with the same node names, do not affect each
// other.
func twoClusters(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	b, other := start(t, runtime, program), start(t, runtime, program)
	other.n2.Write(t, "note", "of the other")
	b.n2.Write(t, "note", "of the one")
	b.cut(t, cluster.AllLinks(b.Nodes()))
	other.n1.wantAnswer(t, other.n2)
	b.n1.wantSilence(t, b.n2, "cut")
	must(t, b.Close(t.Context()))
	other.n2.wantAnswer(t, other.n3)
	if got := other.n2.Read(t, "note"); got != "of the other" {
		t.Errorf("the other cluster's n2 reads %q", got)
	}
}

func (b *bench) kill(t *testing.T, n *Node) {
	t.Helper()
	must(t, b.KillNode(t.Context(), n.Name))
	b.wantState(t, n, cluster.Stopped)
}

func (b *bench) restart(t *testing.T, n *Node) {
	t.Helper()
	must(t, b.StartNode(t.Context(), n.Name))
	n.AwaitUp(t)
	b.wantState(t, n, cluster.Running)
}

func (b *bench) wantState(t *testing.T, n *Node, want cluster.State) {
	t.Helper()
	if got, err := b.State(t.Context(), n.Name); err != nil || got != want {
		t.Fatalf("state of %s: %v, %v; want %v", n.Name, got, err, want)
	}
}

func (b *bench) wantNoIncidents(t *testing.T) {
	t.Helper()
	if got := b.reported(); len(got) > 0 {
		t.Errorf("incidents: %v", got)
	}
}

// needs skips a test if the runtime lacks this kind of fault.
func (b *bench) needs(t *testing.T, fault string) {
	t.Helper()
	if err := b.runtime.Lacks(fault); err != nil {
		t.Skipf("%s: %v", fault, err)
	}
}

func (b *bench) pause(t *testing.T, n *Node) {
	t.Helper()
	must(t, b.PauseNode(t.Context(), n.Name))
	b.wantState(t, n, cluster.Paused)
}

func (b *bench) addresses() []string {
	var all []string
	for _, n := range b.Nodes() {
		for _, p := range b.spec.Program.Ports {
			all = append(all, b.Address(n, p.Name))
		}
	}
	return all
}

func (b *bench) log(t *testing.T, n *Node) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(b.spec.Dir, "nodes", n.Name, n.Name+".log"))
	must(t, err)
	return string(text)
}

// wantAnswer polls, because a system may need a moment after a heal.
func (n *Node) wantAnswer(t *testing.T, to *Node) {
	t.Helper()
	Eventually(t, n.Name+" hears "+to.Name+"'s answer", patience, func() (bool, string) {
		r := n.Ask(t, to.Name, "hello", time.Second)
		return r.Answer == to.Name+" hello", r.Failure
	})
}
