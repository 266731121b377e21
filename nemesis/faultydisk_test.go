package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// faultyWorld is a world whose disks can fail.
type faultyWorld struct {
	*world
	faults map[string]cluster.DiskFault
	// lost has the nodes that lost power, each with the nodes that ran at that moment.
	lost []string
	// noLoss, noFault and noCure make these changes fail without an error.
	noLoss, noFault, noCure bool
}

func (w *faultyWorld) CopyDisk(context.Context, string) error { return nil }

func (w *faultyWorld) ChangeDisk(_ context.Context, node string, _ cluster.DiskChange) (string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.noLoss {
		return "", errors.New("a file without fsync is still there")
	}
	var running []string
	for _, other := range five {
		if !w.down[other] {
			running = append(running, other)
		}
	}
	w.lost = append(w.lost, fmt.Sprint(node, " ", running))
	return "content of 2 files", nil
}

func (w *faultyWorld) SetDiskFault(_ context.Context, node string, f cluster.DiskFault) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	healthy := f == cluster.DiskFault{}
	if healthy && w.noCure || !healthy && w.noFault {
		return nil
	}
	w.faults[node] = f
	return nil
}

func (w *faultyWorld) TestDisk(_ context.Context, node string) (seen cluster.DiskTest, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch f := w.faults[node]; {
	case f.Full:
		seen.Error = syscall.ENOSPC.Error()
	case f.Broken:
		seen.Error = syscall.EIO.Error()
	default:
		seen.Took = time.Millisecond + f.Slow
	}
	return seen, nil
}

func playFaulty(t *testing.T, w *faultyWorld, schedule string) *recording {
	t.Helper()
	w.world, w.faults = newWorld(), map[string]cluster.DiskFault{}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	env := &Env{Cluster: w, Health: w}
	return playIn(ctx, t, env, fixedLeader("n2"), "nemesis:\n  - "+schedule)
}

func TestFaultyDisks_Life(t *testing.T) {
	whole := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}
	for _, c := range []struct {
		schedule string
		world    faultyWorld
		want     []string
	}{
		{"{at: 1s, for: 1s, power-loss: [n1, n3]}", faultyWorld{}, whole},
		{"{at: 1s, for: 1s, full-disk: n1}", faultyWorld{}, whole},
		{"{at: 1s, for: 1s, broken-disk: n1}", faultyWorld{}, whole},
		{"{at: 1s, for: 1s, slow-disk: {at: leader, by: 200ms}}", faultyWorld{}, whole},
		{"{at: 1s, for: 1s, full-disk: n1}", faultyWorld{noFault: true},
			[]string{"start", "active", "proof=false", "proof=false", "end", "healed=true"}},
		{"{at: 1s, for: 1s, slow-disk: {at: leader, by: 200ms}}", faultyWorld{noFault: true},
			[]string{"start", "active", "proof=false", "proof=false", "end", "healed=true"}},
		{"{at: 1s, for: 1s, broken-disk: n1}", faultyWorld{noCure: true},
			[]string{"start", "active", "proof=true", "proof=true", "end", "healed=false"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			lives := playFaulty(t, &c.world, c.schedule).lives()
			if got := lives[1]; len(lives) != 1 || !slices.Equal(got, c.want) {
				t.Errorf("%s %+v: %v, want %v", c.schedule, c.world, lives, c.want)
			}
		})
	}
}

// A disk stays slow when a fault inside the slowness ends, and stays full if that one lasts longer.
func TestFaultyDisks_Overlap(t *testing.T) {
	whole := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}
	for _, second := range []string{
		"for: 1s, full-disk: [n1, n2]", "for: 6s, full-disk: n1", "for: 1s, slow-disk: {at: n1, by: 1s}",
		"for: 6s, slow-disk: {at: n1, by: 1s}",
	} {
		synctest.Test(t, func(t *testing.T) {
			w := &faultyWorld{}
			lives := playFaulty(t, w, "{at: 1s, for: 4s, slow-disk: {at: n1, by: 200ms}}\n  - {at: 2s, "+second+"}").lives()
			if !slices.Equal(lives[1], whole) || !slices.Equal(lives[2], whole) || w.faults["n1"] != (cluster.DiskFault{}) {
				t.Errorf("%s: %v, and in the end %+v", second, lives, w.faults)
			}
		})
	}
}

// A node that still runs while another one loses its power could have heard of a write that the
// other one loses.
func TestPowerLoss_AllNodesAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &faultyWorld{}
		playFaulty(t, w, "{at: 1s, for: 1s, power-loss: [n1, n3, n5]}")
		slices.Sort(w.lost)
		if want := []string{"n1 [n2 n4]", "n3 [n2 n4]", "n5 [n2 n4]"}; !slices.Equal(w.lost, want) {
			t.Errorf("lost power, with the nodes that ran: %v, want %v", w.lost, want)
		}
		if !w.runs("n1") || !w.runs("n3") || !w.runs("n5") {
			t.Error("a node did not start again")
		}
	})
}

func TestPowerLoss_PrefersALiveFollower(t *testing.T) {
	for _, kind := range []string{"power-loss", "torn-power-loss"} {
		synctest.Test(t, func(t *testing.T) {
			w := &faultyWorld{}
			playFaulty(t, w, "{at: 1s, times: 3, sequence: [{kill: [n1, n3, n5], meanwhile: [{"+kind+
				": one-follower, for: 1s}]}]}")
			if want := slices.Repeat([]string{"n4 [n2]"}, 3); !slices.Equal(w.lost, want) {
				t.Errorf("%s struck, with the nodes that ran: %v, want %v", kind, w.lost, want)
			}
		})
	}
}

func TestPowerLoss_WithoutLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec := playFaulty(t, &faultyWorld{noLoss: true}, "{at: 1s, for: 1s, power-loss: n1}")
		if got := rec.lives()[1]; slices.Contains(got, "proof=true") {
			t.Errorf("a disk that kept everything proves a power loss: %v", got)
		}
	})
}

// Databases exit when their disk fails. That is no incident, and the end of the fault starts them
// again.
func TestBrokenDisk_NodeExits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &faultyWorld{world: newWorld(), faults: map[string]cluster.DiskFault{}}
		env := &Env{Cluster: w, Health: w}
		done := make(chan *recording)
		go func() {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			done <- playIn(ctx, t, env, fixedLeader("n2"), "nemesis:\n  - {at: 1s, for: 2s, broken-disk: n1}")
		}()
		time.Sleep(2 * time.Second)
		if !env.BadDisk("n1") || env.BadDisk("n2") {
			t.Error("n1 alone may exit")
		}
		if err := w.KillNode(t.Context(), "n1"); err != nil {
			t.Fatal(err)
		}
		lives := (<-done).lives()
		if !w.runs("n1") || env.BadDisk("n1") {
			t.Errorf("n1 runs: %t, and may still exit: %t; %v", w.runs("n1"), env.BadDisk("n1"), lives)
		}
	})
}

func TestSchedule_OnDisk(t *testing.T) {
	for text, want := range map[string]bool{"slow-disk: {at: n1, by: 1s}": true, "kill: n1": false} {
		s, err := parse(t, "nemesis: [{at: 1s, for: 1s, "+text+"}]")
		if err != nil {
			t.Fatal(err)
		}
		if s.OnDisk() != want {
			t.Errorf("%s needs disks that can fail: %t, want %t", text, s.OnDisk(), want)
		}
	}
}
