package run

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"schism/checker"
	"schism/cluster/disk"
	"schism/history"
	"schism/internal/testenv"
	"schism/nemesis"
	"schism/run/runtest"
	"schism/scenario"
)

// TestEveryFault lets each kind of fault strike real nodes, and then lets each strike do nothing.
// The proofs must show the difference.
func TestEveryFault(t *testing.T) {
	runtest.OnEachRuntime(t, func(t *testing.T, runtime string) {
		if runtime == "docker" {
			testenv.Need(t, "slow", nil)
		}
		for name, strikes := range map[string]bool{"in force": true, "without effect": false} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				s := everyFault(t, runtime)
				if !strikes {
					s.Expect.Verdict = checker.Vacuous
					s.Nemesis.Each(func(step *nemesis.Step) {
						if step.Fault != nil && step.Meanwhile == nil { // others prepare the nodes for those within
							step.Fault = swallowed{step.Fault}
						}
					})
				}
				outcome, h := runToVerdict(t, s, options(t, runtime))
				if r := outcome.Result; !r.AsExpected {
					t.Errorf("%v: %v", r.Verdict, r.Why)
				}
				again(t, outcome)
				for _, k := range nemesis.Kinds() {
					if k.Name == "loss" && runtime == "process" {
						continue // it carries streams, not packets
					}
					if k.Form.Class == nemesis.Changes {
						continue // these stay; TestRun_Members has them, with and without an effect
					}
					if k.Name == "maintain" {
						continue // the bundled store offers none; see TestRun_Offers
					}
					found := slices.ContainsFunc(h.Faults, func(f history.FaultLife) bool {
						return f.F == k.Name && f.Bit != nil && *f.Bit == strikes
					})
					if !found {
						t.Errorf("%s: no fault whose proof says %t", k.Name, strikes)
					}
				}
			})
		}
	})
}

// everyFault is a scenario with each kind of fault that the runtime has.
func everyFault(t *testing.T, runtime string) *scenario.Scenario {
	t.Helper()
	s := loadScenario(t, "../configs/raft/every-fault.yaml")
	program, loss := "/schism", "{loss: {of: 50%, links: n1<->n2}, for: 300ms}"
	if runtime == "process" {
		testenv.Need(t, "fuse", disk.Available())
		program, loss = testenv.Schism(t), "{wait: 1ms}"
	}
	more, err := scenario.Parse("more.yaml", []byte(fmt.Sprintf(`
name: more
cluster: {options: {control: true}}
nemesis:
  - at: 0s
    sequence:
      - {run: %s version, at: n1, within: 10s}
      - {transfer: n3} # two in a row, because one of the nodes may lead already
      - {transfer: n2}
      - {shutdown: n1, for: 300ms} # Kubernetes lacks it
      - %s
`, program, loss)))
	if err != nil {
		t.Fatal(err)
	}
	s.Nemesis[0].Steps = slices.Concat(more.Nemesis[0].Steps, s.Nemesis[0].Steps)
	return s
}

// swallowed is a fault whose strike changes nothing, as if the runtime had lost the order.
type swallowed struct{ nemesis.Fault }

func (swallowed) OnDisk() {}

func (s swallowed) Aim(ctx context.Context, p *nemesis.Picker) (nemesis.Strike, error) {
	strike, err := s.Fault.Aim(ctx, p)
	return idle{strike}, err
}

type idle struct{ nemesis.Strike }

func (idle) Apply(context.Context, *nemesis.Env) error { return nil }
