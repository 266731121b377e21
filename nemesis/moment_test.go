package nemesis

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/history"
)

// observed is a world with logs and disks. A node that starts writes a line.
type observed struct {
	*world
	dir        string
	traps      map[string]cluster.DiskTrap
	held       map[string]cluster.DiskCall
	recovering chan struct{} // the start of n1 lasts until its second kill; nil: it does not
	leaky      bool          // a disk lets its call go on before the kill
}

func newObserved(t *testing.T) *observed {
	w := &observed{world: newWorld(), dir: t.TempDir(), traps: map[string]cluster.DiskTrap{},
		held: map[string]cluster.DiskCall{}}
	for _, node := range five {
		w.log(node, "elected long ago")
	}
	return w
}

func (w *observed) LogFile(node string) string { return filepath.Join(w.dir, node) }

func (w *observed) log(node, line string) {
	f, _ := os.OpenFile(w.LogFile(node), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	defer f.Close()
	fmt.Fprintln(f, line)
}

func (w *observed) StartNode(ctx context.Context, node string) error {
	err := w.world.StartNode(ctx, node)
	w.log(node, "recovering")
	if node == "n1" && w.recovering != nil {
		<-w.recovering
	}
	return err
}

func (w *observed) KillNode(ctx context.Context, node string) error {
	if w.recovering != nil && len(w.kills) == 1 {
		close(w.recovering)
	}
	return w.world.KillNode(ctx, node)
}

func (w *observed) TrapDiskCall(_ context.Context, node string, t cluster.DiskTrap) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.held, node)
	if w.traps[node] = t; t.Call == "" {
		delete(w.traps, node)
	}
	return nil
}

func (w *observed) HeldDiskCall(_ context.Context, node string) (cluster.DiskCall, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.leaky && w.down[node] {
		delete(w.held, node)
	}
	return w.held[node], nil
}

func (w *observed) CountDiskCalls(context.Context, string) (map[string]int, error) { return nil, nil }

func (w *observed) fsync(node string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.traps[node].Call == "fsync" {
		w.held[node] = cluster.DiskCall{Name: "fsync", File: "wal"}
	}
}

func TestRun_Moments(t *testing.T) {
	const kill = ", within: 1s, name: m}, {kill: nodes of m}"
	for name, c := range map[string]struct {
		steps string
		leaky bool
		kill  string // the last one
		proof string // a part of one that holds; with "!": of one that fails
	}{
		"a line": {steps: "{until: {log: 'elect.d'}" + kill, kill: "n4 at 1.501s",
			proof: "0s after n4 logged: elected in term 7"},
		"at other nodes": {steps: "{until: {log: elected, at: leader}" + kill, proof: "!none of n2 wrote such a line"},
		"optional": {steps: "{until: {log: never, at: n3, optional: true}" + kill, kill: "n3 at 2s",
			proof: "1 of 1 processes gone"},
		"optional, beside frozen nodes": {kill: "n3", proof: "1 of 1 processes gone",
			steps: "{pause: [n1, n2, n4, n5], meanwhile: [{until: {log: never, optional: true}" + kill + "]}"},
		"it ends a fault": {steps: "{kill: n1, until: {log: elected}, within: 2s}, {kill: n2}", kill: "n2 at 1.501s",
			proof: "1 of 1 processes gone"},
		"inside a fault": {steps: "{pause: n1, meanwhile: [{until: {log: elected}, within: 1s}, {kill: n1}]}", kill: "n1",
			proof: "!at its end: n1 not paused"},
		"during a restart": {steps: "{kill: n1, name: k, meanwhile: [{end: k, until: {log: recovering}" + kill + "]}",
			kill: "n1 at 1", proof: "after n1 logged: recovering"}, // at the first look at the log, or at the second
		"a call": {steps: "{until: {after: fsync}" + kill, kill: "n5 at 1.505s",
			proof: "after the fsync of wal at n5"},
		"no kill at a call": {steps: "{until: {before: fsync}, within: 1s}, {pause: n1}", proof: "the call went on"},
		"no call":           {steps: "{until: {before: rename}" + kill, proof: "!made such a call"},
		"too late": {steps: "{until: {before: fsync}" + kill, leaky: true, kill: "n5",
			proof: "!had already released the call"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newObserved(t)
				if w.leaky = c.leaky; name == "during a restart" {
					w.recovering = make(chan struct{})
				}
				time.AfterFunc(1500500*time.Microsecond, func() {
					w.log("n4", "elected in term 7")
					w.fsync("n5")
				})
				rec := playIn(t.Context(), t, &Env{Cluster: w}, fixedLeader("n2"),
					"nemesis: [{at: 1s, sequence: ["+c.steps+"]}]")
				part, fails := strings.CutPrefix(c.proof, "!")
				var proofs []string
				failed, file := false, ""
				for _, e := range rec.events {
					f, _ := history.FaultOf(e)
					if file += f.File; f.Bit != nil {
						proofs, failed = append(proofs, f.Proof), failed || !*f.Bit
					}
				}
				if (file == "wal") != strings.Contains(c.steps, "fsync") {
					t.Errorf("the history names the file %q", file)
				}
				if failed != fails || !slices.ContainsFunc(proofs, func(p string) bool { return strings.Contains(p, part) }) {
					t.Errorf("proofs %q, of which one failed: %t; want %q", proofs, failed, c.proof)
				}
				if n := len(w.kills); (n == 0) != (c.kill == "") || n > 0 && !strings.HasPrefix(w.kills[n-1], c.kill) {
					t.Errorf("kills %q, want %q as the last one", w.kills, c.kill)
				}
				if len(w.traps) > 0 || slices.ContainsFunc(five, func(node string) bool { return !w.runs(node) }) {
					t.Errorf("traps %v are left, or nodes are down: %v", w.traps, w.down)
				}
			})
		})
	}
}

func TestParse_Moments(t *testing.T) {
	for steps, want := range map[string]string{
		"{until: {}, within: 1s}":                                               "exactly one of log, before and after",
		"{until: {log: 'a('}, within: 1s}":                                      "log is a regular expression",
		"{until: {log: a, files: b}, within: 1s}":                               "files needs before or after",
		"{until: {log: a, hit: 2}, within: 1s}":                                 "hit counts the calls",
		"{until: {after: fsync, hit: 0}, within: 1s}":                           "hit counts the calls",
		"{until: {log: a, at: n9}, within: 1s}":                                 `"n9" is neither a selector`,
		"{until: {log: a}}":                                                     "until needs a time limit",
		"{until: {after: sync}, within: 1s}, {kill: n1}":                        `unknown call "sync"`,
		"{until: {after: fsync, files: /a}, within: 1s}, {kill: n1}":            "not a pattern for files",
		"{kill: n1, name: k, meanwhile: [{end: k, until: leader, within: 1s}]}": "end needs its own step",
	} {
		_, err := parse(t, "nemesis: [{at: 1s, sequence: ["+steps+"]}]")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", steps, err, want)
		}
	}
}
