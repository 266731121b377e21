package nemesis

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/history"
)

// erringWorld is a world in which only n1 makes calls to its disk, from a time on.
type erringWorld struct {
	*world
	cluster.DiskCalls
	calls time.Duration
	traps map[string]cluster.DiskTrap
	all   []cluster.DiskTrap // that were ever set
}

func (w *erringWorld) TrapDiskCall(_ context.Context, node string, t cluster.DiskTrap) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.traps[node], w.all = t, append(w.all, t)
	return nil
}

func (w *erringWorld) HeldDiskCall(_ context.Context, node string) (call cluster.DiskCall, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t := w.traps[node]; node == "n1" && time.Since(w.began) >= w.calls {
		call = cluster.DiskCall{Name: t.Call, File: "log", Failed: t.Fail}
	}
	return call, nil
}

func TestDiskError(t *testing.T) {
	const never = time.Hour
	for name, c := range map[string]struct {
		calls, exits time.Duration
		proof        string
		restarted    bool
	}{
		"it is outlived":      {2 * time.Second, never, "proof=true", false},
		"the node exits":      {2 * time.Second, 2500 * time.Millisecond, "proof=true", true},
		"there is no call":    {never, never, "proof=false", false},
		"the call comes late": {5 * time.Second, never, "proof=true", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := &erringWorld{world: newWorld(), calls: c.calls, traps: map[string]cluster.DiskTrap{}}
			env := &Env{Cluster: w}
			mayExit := func(at time.Duration, n1 bool) *time.Timer {
				return time.AfterFunc(at, func() {
					if env.BadDisk("n1") != n1 || env.BadDisk("n3") {
						t.Errorf("%s: at %v, n1 may exit: %t, and n3: %t", name, at, env.BadDisk("n1"), env.BadDisk("n3"))
					}
				})
			}
			defer mayExit(c.calls-time.Millisecond, false).Stop()
			defer mayExit(c.calls+900*time.Millisecond, true).Stop()
			defer time.AfterFunc(c.exits, func() { _ = w.KillNode(t.Context(), "n1") }).Stop()
			rec := playIn(t.Context(), t, env, fixedLeader("n2"), "nemesis: [{at: 1s, disk-error: {at: [n1, n3]}}]")
			if got := rec.lives()[1]; !slices.Equal(got, []string{"start", "active", c.proof, "end", "healed=true"}) {
				t.Errorf("%s: %v", name, got)
			}
			if last, _ := history.FaultOf(rec.events[len(rec.events)-1]); slices.Equal(last.Met, []string{"log"}) !=
				(c.calls != never) {
				t.Errorf("%s: it has met %v", name, last.Met)
			}
			if env.Restarted("n1") != c.restarted || env.Restarted("n3") || !w.runs("n1") {
				t.Errorf("%s: n1 was restarted: %t; kills: %v", name, env.Restarted("n1"), w.kills)
			}
			if env.BadDisk("n1") || env.KeepsDown("n1") || w.traps["n1"] != (cluster.DiskTrap{}) {
				t.Errorf("%s: the fault has stayed: %v", name, w.traps)
			}
		})
	}
}

// The error must replace the trap that holds the call. Closing that first would let the call pass.
func TestDiskError_Held(t *testing.T) {
	waits := cluster.DiskTrap{Call: "rename", Files: "l*"}
	for calls, want := range map[time.Duration][]cluster.DiskTrap{
		time.Second:     {waits, {Call: "rename", Files: "l*", Fail: 1}, {}},
		4 * time.Second: {waits, {}, {Call: "write", Fail: 1}, {}}, // the moment does not come
	} {
		synctest.Test(t, func(t *testing.T) {
			w := &erringWorld{world: newWorld(), calls: calls, traps: map[string]cluster.DiskTrap{}}
			playIn(t.Context(), t, &Env{Cluster: w}, fixedLeader("n2"), "nemesis: [{at: 0s, sequence: ["+
				"{until: {before: rename, files: l*, at: n1, optional: true}, within: 2s}, {disk-error: {at: n1, held: true}}]}]")
			if !slices.Equal(w.all, want) {
				t.Errorf("the traps were %+v, want %+v", w.all, want)
			}
		})
	}
}

// The error waits for a start that has begun, so a start must not wait for the held call.
func TestStart_WhileACallIsHeld(t *testing.T) {
	for timers, want := range map[bool]time.Duration{false: 0, true: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeControl()
			c.boot = time.Second
			env := &Env{Cluster: c, Control: c}
			env.trapped.Store("n1", true)
			env.timersUsed.Store(timers)
			if err := env.restart(t.Context(), "n1"); err != nil || time.Since(c.began) != want {
				t.Errorf("with stopped timers %t, the start took %v, want %v: %v", timers, time.Since(c.began), want, err)
			}
		})
	}
}

// remoteDisks needs time to set a trap, as an agent does.
type remoteDisks struct{ *erringWorld }

func (w remoteDisks) TrapDiskCall(ctx context.Context, node string, t cluster.DiskTrap) error {
	time.Sleep(time.Millisecond)
	return w.erringWorld.TrapDiskCall(ctx, node, t)
}

func TestMaintain_WaitBeginsFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &erringWorld{world: newWorld(), calls: time.Second, traps: map[string]cluster.DiskTrap{}}
		var trapped []string
		task := Task{Do: func(context.Context, cluster.Node) (string, error) {
			w.mu.Lock()
			defer w.mu.Unlock()
			trapped = append(trapped, w.traps["n1"].Call)
			return "", nil
		}}
		env := &Env{Cluster: remoteDisks{w}, Offers: Offers{Tasks: map[string]Task{"compact": task}}}
		playIn(t.Context(), t, env, fixedLeader("n2"),
			"nemesis: [{at: 0s, maintain: {at: n1}, meanwhile: [{until: {after: rename, at: n1}, within: 2s}]}]")
		if !slices.Equal(trapped, []string{"rename"}) {
			t.Errorf("the task met the traps %q", trapped)
		}
	})
}

func TestMaintain_Order(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var done []string
		tasks := make(map[string]Task)
		for name, order := range map[string]int{"snapshot": 0, "purge": 1, "backup": 1} {
			tasks[name] = Task{Order: order, Do: func(context.Context, cluster.Node) (string, error) {
				done = append(done, name)
				return "", nil
			}}
		}
		env := &Env{Cluster: newWorld(), Offers: Offers{Tasks: tasks}}
		playIn(t.Context(), t, env, fixedLeader("n2"), "nemesis: [{at: 0s, maintain: {at: n1}}]")
		if want := []string{"snapshot", "backup", "purge"}; !slices.Equal(done, want) {
			t.Errorf("the tasks ran as %q, want %q", done, want)
		}
	})
}

func TestDiskError_Mistakes(t *testing.T) {
	for fields, want := range map[string]string{
		"call: fsync": "needs at", "at: n1, call: read": "unknown call", "at: n1, times: 0": "must be 1 or more",
		"at: n1, files: /log": "not a pattern", "at: n1, call: fsync, partial: true": "can be partial",
	} {
		_, err := parse(t, "nemesis: [{at: 1s, disk-error: {"+fields+"}}]")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", fields, err, want)
		}
	}
}

// A node that has exited at a disk error can still lose power. Any other one that is down cannot.
func TestPowerLoss_AfterExit(t *testing.T) {
	w := newWorld()
	w.down["n1"], w.down["n2"] = true, true
	env := &Env{Cluster: w}
	if err := env.badDisks.change([]string{"n1"}, +1, func(_, _ []string) error { return nil }); err != nil {
		t.Fatal(err)
	}
	for node, refused := range map[string]bool{"n1": false, "n2": true} {
		err := newCutPower(victims{nodes: []string{node}}, cluster.DiskChange{}).Before(t.Context(), env)
		if (err != nil) != refused {
			t.Errorf("%s: %v", node, err)
		}
	}
}
