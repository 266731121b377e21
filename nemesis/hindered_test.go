package nemesis

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/configs/strictyaml"
	"schism/history"
)

// inVain is a cluster whose leader takes each order of a transfer, and stays the leader.
type inVain struct{ *fakeControl }

func (inVain) Transfer(context.Context, string, string) error { return nil }

// Maintenance that fails has struck only if another fault explains that. Inside that fault it does
// not wait for its end. n1 leads, and n3 neither comes back nor takes over.
func TestMaintenance_Hindered(t *testing.T) {
	const cut = "{at: 0s, partition: [n3, rest], "
	for _, c := range []struct {
		schedule, proof string
		took            time.Duration // at most
	}{
		{"{at: 0s, kill: n3, meanwhile: [{transfer: n3}]}",
			"true: n1 began to hand over, but another fault has stopped n3", time.Second},
		{cut + "meanwhile: [{transfer: n3}]}",
			"true: n1 began to hand over, but another fault keeps n3 from a majority", time.Second},
		{cut + "for: 20s}, {at: 1s, transfer: n3}", "true: n1 began to hand over", time.Minute},
		{"{at: 0s, partition: [n5, rest], meanwhile: [{transfer: n3}]}", "false: could not be applied", time.Minute},
		{cut + "meanwhile: [{rolling-restart: all}]}",
			"true: at its end: 5 of 5 nodes went down and came back, but another fault keeps n3", 2 * time.Second},
		{cut + "for: 20s}, {at: 1s, rolling-restart: all}", "true: at its end: 5 of 5 nodes", time.Minute},
		{"{at: 0s, partition: [n5, rest], meanwhile: [{rolling-restart: all}]}",
			"false: at its end: 2 of 5 nodes went down and came back: n3 did not come back", time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newFakeControl()
			p.dead = "n3"
			var schedule struct {
				Nemesis Schedule `yaml:"nemesis"`
			}
			if err := strictyaml.Decode("s.yaml", []byte("nemesis: ["+c.schedule+"]"), &schedule).Err(); err != nil {
				t.Fatal(err)
			}
			rec := &recording{}
			n := &Nemesis{Schedule: schedule.Nemesis, Length: time.Minute, Leaders: fixedLeader("n1"), Recorder: rec,
				Env: &Env{Cluster: p.world, Health: p.world, Control: inVain{p}}}
			if err := n.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			proofs := rec.proofs()
			if !slices.ContainsFunc(proofs, func(proof string) bool { return strings.HasPrefix(proof, c.proof) }) ||
				time.Since(p.began) > c.took {
				t.Errorf("%s took %v with the proofs %q, want %q", c.schedule, time.Since(p.began), proofs, c.proof)
			}
		})
	}
}

// refusing is a cluster whose leader takes no order of a transfer.
type refusing struct{ *fakeControl }

func (refusing) Transfer(context.Context, string, string) error { return errors.New("no such member") }

// A leader may refuse to hand over to a node that is no member. Another refusal proves nothing.
func TestTransfer_Refused(t *testing.T) {
	for node, proof := range map[string]string{"n5": "true: n5 may be no member", "n3": "false: could not be applied"} {
		synctest.Test(t, func(t *testing.T) {
			var schedule struct {
				Nemesis Schedule `yaml:"nemesis"`
			}
			text := "nemesis: [{at: 0s, partition: [n3, rest], meanwhile: [{transfer: " + node + "}]}]"
			if err := strictyaml.Decode("s.yaml", []byte(text), &schedule).Err(); err != nil {
				t.Fatal(err)
			}
			p, rec := newFakeControl(), &recording{}
			roster := NewRoster(p.world.Nodes(), history.Layout{Spares: []string{"n5"}})
			n := &Nemesis{Schedule: schedule.Nemesis, Length: time.Minute, Leaders: fixedLeader("n1"), Recorder: rec,
				Env: &Env{Cluster: p.world, Health: p.world, Control: refusing{p}, Roster: roster}}
			if err := n.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			if !slices.ContainsFunc(rec.proofs(), func(got string) bool { return strings.HasPrefix(got, proof) }) {
				t.Errorf("the transfer to %s has the proofs %q, want %q", node, rec.proofs(), proof)
			}
		})
	}
}
