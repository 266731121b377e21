package nemesis

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// lossy is a network in memory whose links can be impaired. Its fields set defects that the nemesis
// must notice.
type lossy struct {
	*world
	mu    sync.Mutex
	state map[cluster.Link]cluster.Impairment

	noImpair, noHeal bool
	// Links that lose half by themselves, and links that lose everything when impaired.
	already, deafness map[cluster.Link]bool
	// busy is a machine on which the last of several links is late.
	busy bool
	// stalls is one that falls behind on all links once they should be impaired.
	stalls, struck bool
}

func (n *lossy) Impair(_ context.Context, links map[cluster.Link]cluster.Impairment) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.struck = len(links) > 0
	if n.noImpair && len(links) > 0 || n.noHeal && len(links) == 0 {
		return nil
	}
	n.state = links
	return nil
}

func (n *lossy) SendLoad(
	_ context.Context, links []cluster.Link, load cluster.Load,
) (map[cluster.Link]cluster.Arrivals, error) {
	time.Sleep(load.Wait) // not under the lock: synctest cannot advance the time while a goroutine waits for a mutex
	n.mu.Lock()
	defer n.mu.Unlock()
	came := make(map[cluster.Link]cluster.Arrivals)
	for _, l := range links {
		is := n.state[l]
		share := (1 - is.Loss) * (1 - is.Corrupt)
		if n.already[l] || n.busy && len(links) > 1 && l == links[len(links)-1] {
			share /= 2
		}
		if n.deafness[l] && is.Loss > 0 || n.cut[l] {
			share = 0
		}
		a := cluster.Arrivals{Fastest: is.Delay - is.Jitter, Slowest: is.Delay}
		a.Messages = int(share * float64(load.Messages))
		if is.Rate > 0 {
			a.Messages = min(a.Messages, int(load.Wait.Seconds()*float64(is.Rate))/load.Size)
		}
		if n.stalls && n.struck {
			a.Messages, a.Late = a.Messages/2, load.Messages-load.Messages/2
		}
		came[l] = a
	}
	return came, nil
}

// Probe takes as long as the slowest of the links.
func (n *lossy) Probe(ctx context.Context, links []cluster.Link, wait time.Duration) (map[cluster.Link]bool, error) {
	slowest := time.Duration(0)
	n.mu.Lock()
	for _, l := range links {
		slowest = max(slowest, n.state[l].Delay)
	}
	n.mu.Unlock()
	time.Sleep(slowest)
	return n.world.Probe(ctx, links, wait)
}

// What is on its way when the step begins must meet the cut.
func TestImpair_CutDoesNotWaitForDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := &lossy{}
		playLossy(t, net, `nemesis:
  - {at: 1s, for: 9s, delay: {by: 2s, links: n1->n2}}
  - {at: 8s, partition: [n1, rest], at-once: true, meanwhile: [{kill: n3}]}`)
		if !slices.Equal(net.kills, []string{"n3 at 8s"}) {
			t.Errorf("the step after the cut killed %v", net.kills)
		}
	})
}

// A delay that ends inside a cut has still had its effect.
func TestImpair_EndsInsideCut(t *testing.T) {
	for _, links := range []string{"all->all", "n1->n2"} {
		synctest.Test(t, func(t *testing.T) {
			lives := playLossy(t, &lossy{}, "nemesis: [{at: 1s, delay: {by: 100ms, links: "+links+"}, at-most: 3s, "+
				"meanwhile: [{partition: [n1, rest], for: 9s}]}]").lives()
			if slices.Contains(lives[1], "proof=false") || !slices.Contains(lives[1], "healed=true") {
				t.Errorf("%s: %v", links, lives[1])
			}
		})
	}
}

func playLossy(t *testing.T, n *lossy, schedule string) *recording {
	t.Helper()
	n.world = newWorld()
	return playIn(t.Context(), t, &Env{Cluster: n}, fixedLeader("n2"), schedule)
}

func TestImpair_Life(t *testing.T) {
	full := []string{"start", "active", "proof=true", "proof=true", "end", "healed=true"}
	inVain := []string{"start", "active", "proof=false", "proof=false", "end", "healed=true"}
	const loss = "nemesis: [{at: 1s, for: 3s, loss: {of: 30%, links: leader<->rest}}]"
	const limit = "nemesis: [{at: 1s, for: 3s, rate-limit: {to: 16KB/s, links: [n1->n2, n3->n2]}}]"
	const late = "nemesis: [{at: 1s, for: 3s, delay: {by: 100ms, jitter: 20ms, links: leader<->rest}}]"
	n1n2 := map[cluster.Link]bool{link("n1", "n2"): true}
	for name, c := range map[string]struct {
		net      *lossy
		schedule string
		want     []string
	}{
		"loss":                   {&lossy{}, loss, full},
		"rate limit":             {&lossy{}, limit, full},
		"delay":                  {&lossy{}, late, full},
		"corrupt":                {&lossy{}, "nemesis: [{at: 1s, for: 3s, corrupt: {of: 10%, links: n1->n2}}]", full},
		"a busy machine":         {&lossy{busy: true}, limit, full},
		"no delay":               {&lossy{noImpair: true}, late, inVain},
		"loss that does nothing": {&lossy{noImpair: true}, loss, inVain},
		"late, but not lost":     {&lossy{noImpair: true, stalls: true}, loss, inVain},
		"late, and lost":         {&lossy{stalls: true}, loss, full},
		"no limit":               {&lossy{noImpair: true}, limit, inVain},
		"a cut and not a loss":   {&lossy{deafness: n1n2}, loss, inVain},
		"it stays": {&lossy{noHeal: true}, loss, []string{"start", "active", "proof=true", "proof=true", "end",
			"healed=false"}},
		"bad before": {&lossy{already: n1n2}, loss, []string{"start", "proof=false", "active", "proof=true",
			"proof=true", "end", "healed=false"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lives := playLossy(t, c.net, c.schedule).lives()
				if len(lives) != 1 || !slices.Equal(lives[1], c.want) {
					t.Errorf("got  %v\nwant %v", lives, c.want)
				}
			})
		})
	}
}

func TestImpair_ProofOfLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec := playLossy(t, &lossy{}, "nemesis: [{at: 1s, for: 3s, loss: {of: 50%, links: n1->n2}}]")
		want := []string{"true: 1 of 1 links impaired: 15 of 30 messages arrived",
			"true: at its end: 1 of 1 links impaired: 15 of 30 messages arrived"}
		if got := rec.proofs(); !slices.Equal(got, want) {
			t.Errorf("\ngot  %q\nwant %q", got, want)
		}
	})
}

// A link that two faults impair is as bad as both together, and whole again after the last one. The
// effect of the second fault cannot be distinguished from that of the first, and its proof says so.
func TestImpair_Overlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := &lossy{}
		done := make(chan *recording)
		began := time.Now()
		go func() {
			done <- playLossy(t, net, `nemesis:
  - {at: 1s, for: 4s, loss: {of: 50%, links: n1->n2}}
  - {at: 3s, for: 4s, loss: {of: 20%, links: [n1->n2, n3->n2]}}
  - {at: 4s, for: 1s, rate-limit: {to: 4KB/s, links: n4->n5}}`)
		}()
		for _, at := range []struct {
			time  time.Duration
			state map[cluster.Link]cluster.Impairment
		}{
			{2900 * time.Millisecond, map[cluster.Link]cluster.Impairment{link("n1", "n2"): {Loss: 0.5}}},
			{4900 * time.Millisecond, map[cluster.Link]cluster.Impairment{link("n1", "n2"): {Loss: 0.6},
				link("n3", "n2"): {Loss: 0.2}, link("n4", "n5"): {Rate: 4096}}},
			{6500 * time.Millisecond, map[cluster.Link]cluster.Impairment{link("n1", "n2"): {Loss: 0.2},
				link("n3", "n2"): {Loss: 0.2}}},
			{9500 * time.Millisecond, map[cluster.Link]cluster.Impairment{}},
		} {
			synctest.Sleep(at.time - time.Since(began))
			net.mu.Lock()
			if len(net.state) != len(at.state) {
				t.Errorf("%v after the start: %v, want %v", at.time, net.state, at.state)
			}
			for l, want := range at.state {
				if got := net.state[l]; got.Rate != want.Rate || math.Abs(got.Loss-want.Loss) > 1e-9 {
					t.Errorf("%v after the start: %v is %+v, want %+v", at.time, l, got, want)
				}
			}
			net.mu.Unlock()
		}
		rec := <-done
		for id, life := range rec.lives() {
			if life[len(life)-1] != "healed=true" {
				t.Errorf("fault %d: %v", id, life)
			}
		}
		if !slices.Contains(rec.proofs(), "false: cannot be measured: another fault already affects some of the links") {
			t.Errorf("%q", rec.proofs())
		}
	})
}

// The number of messages is enough to show any loss that a scenario may use, and not all of them
// get lost.
func TestImpair_EnoughToLose(t *testing.T) {
	for percent := 5; percent <= 90; percent++ {
		share := float64(percent) / 100
		n := float64(enoughToLose(share))
		if none, all := math.Pow(1-share, n), math.Pow(share, n); none > missProbability || all > missProbability ||
			n > 500 {
			t.Errorf("%d%%: of %v messages none is lost with %v, all with %v", percent, n, none, all)
		}
	}
	if got := fmt.Sprint(combine(cluster.Impairment{Loss: 0.5, Rate: 10}, cluster.Impairment{Loss: 0.5}),
		combine(cluster.Impairment{Rate: 10}, cluster.Impairment{Rate: 20, Reset: true}),
	); got != "{0.75 10 0s 0s 0 0 false} {0 10 0s 0s 0 0 true}" {
		t.Errorf("both: %s", got)
	}
}
