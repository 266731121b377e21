package draw

import (
	"context"
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/run/internal/census"
	"schism/scenario"
	"schism/workload"
)

var draws = flag.Int("draws", 1, "how often TestRecipes_NeverWaitInVain runs each recipe on each cluster")

// No recipe waits for what its own faults prevent: a correct store passes them all.
func TestRecipes_NeverWaitInVain(t *testing.T) {
	const text = `
name: store
cluster: {system: memory, options: {defects: [offers]}}
workload: {name: register, mix: {read: 1, write: 2}, clients: 14, rate: 10/s, timeout: 500ms, watchers: false}
`
	l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: 400 * time.Millisecond},
		Pace: Pace{Latency: time.Millisecond, Capacity: 40},
		Moments: append(someCalls(),
			Moment{Line: "started", Causes: []census.Cause{{Fault: "kill: one"}}})}
	var spaces []*Space
	for _, set := range [][]string{
		{"cluster.nodes=3"}, {"cluster.nodes=5"}, {"cluster.nodes=3", "cluster.spares=1", "workload.retry=same-identity"},
		{"cluster.nodes=4"}, {"cluster.nodes=1"},
	} {
		spaces = append(spaces, surveyOf(t, Base{Text: []byte(text), Set: set}))
	}
	for i, r := range spaces[0].recipes {
		t.Run(r.Name, func(t *testing.T) {
			ran, why := 0, error(nil)
			for n := 0; ran < *draws*weightOf(r) && n < *draws*weightOf(r)*len(spaces); n++ {
				one, err := tryRecipe(t, spaces[(i+n)%len(spaces)], r.Name, l, 1+n)
				if why = err; err != nil {
					continue
				}
				ran++
				steps := describe(one)
				if result, _ := runInMemory(t, withStandIns(t, one)); result.Verdict != checker.Valid {
					why := filter(result.Why, func(why string) bool { return !strings.Contains(why, "of the scenario struck") })
					t.Errorf("run %d is %v: %q\n%s", 1+n, result.Verdict, why[:min(2, len(why))], steps)
				}
			}
			if ran == 0 && !slices.Contains(r.Needs, "drift") { // it has no clocks
				t.Errorf("it has had no run: %v", why)
			}
		})
	}
}

// someCalls returns disk calls of maintenance, of a recovery and of an election.
func someCalls() (all []Moment) {
	for _, c := range []census.Cause{{Fault: "maintain: {}"}, {Fault: "kill: one", Lasted: time.Second, Recovery: true},
		{Fault: "partition: [leader, rest]"}, {Fault: "kill: all", Lasted: time.Second, Recovery: true, Maintained: true}} {
		all = append(all, Moment{Call: "rename new", Causes: []census.Cause{c}, After: true})
	}
	for _, call := range []string{"truncate state", "write state"} {
		all = append(all, Moment{Call: call, Causes: all[1].Causes, After: true})
	}
	return append(all, Moment{Call: "write log/*.wal", Count: leastCalls, Causes: []census.Cause{{}},
		After: true})
}

// weightOf returns more runs for the recipes with many choices.
func weightOf(r *Recipe) int {
	if r.Name == "changes" || r.Text == "" && r.Scope == Episode {
		return 6
	}
	return 1
}

// withStandIns replaces what the store in memory cannot do. Its disk never makes a call, a fault of
// the disk that stops a node becomes a kill, and a strain only chooses its nodes.
func withStandIns(t *testing.T, s *scenario.Scenario) *scenario.Scenario {
	s.Nemesis.Each(func(step *nemesis.Step) {
		if m := step.Until.Moment(); m != nil && m.Log == "" {
			step.Until = nemesis.UntilMoment(&nemesis.Moment{Log: "never", At: m.At, Optional: true})
		}
		_, onDisk := step.Fault.(nemesis.OnDisk)
		switch kind := kindOf(*step); {
		case step.Fault == nil:
		case kind.Traits.Graceful && len(step.Meanwhile) > 0 && step.Meanwhile[0].Fault != nil: // no node is left to kill
			step.Meanwhile[0].Fault = harmless{step.Meanwhile[0].Fault}
		case onDisk && slices.Contains(kind.Effects(), "kill"):
			kill, err := nemesis.ParseFault(strings.Replace(step.Fault.String(), kind.Name, "kill", 1))
			if step.Fault = (aimedAs{step.Fault, kill}); err != nil {
				t.Fatal(err)
			}
		case kind.Name == "load":
			if load := step.Fault.(*nemesis.Load); load.Rate > 40 {
				load.Rate = 40
			}
		case onDisk, step.Names(history.Clients), kind.Form.Class == nemesis.StrainsLinks,
			kind.Form.Class == nemesis.StrainsNodes:
			step.Fault = harmless{step.Fault}
		}
	})
	s.Workload.Retry = workload.RetryNone // it has no sessions
	return s
}

type aimedAs struct {
	nemesis.Fault
	other nemesis.Fault
}

func (a aimedAs) Aim(ctx context.Context, p *nemesis.Picker) (nemesis.Strike, error) {
	return a.other.Aim(ctx, p)
}

type harmless struct{ nemesis.Fault }

func (h harmless) Aim(ctx context.Context, p *nemesis.Picker) (nemesis.Strike, error) {
	strike, err := h.Fault.Aim(ctx, p)
	return inert{strike}, err
}

type inert struct{ nemesis.Strike }

func (inert) Before(context.Context, *nemesis.Env) error { return nil }
func (inert) Apply(context.Context, *nemesis.Env) error  { return nil }
func (inert) Undo(context.Context, *nemesis.Env) error   { return nil }

func (inert) Bites(context.Context, *nemesis.Env) (bool, string, error) {
	return true, "it is harmless", nil
}

func (inert) Gone(context.Context, *nemesis.Env) (bool, string, error) { return true, "", nil }

// A system may have a leader that no node replaces. Its removal would look like a bug.
func TestChanges_FixedLeader(t *testing.T) {
	const text = `
name: store
cluster: {system: memory, nodes: 3, options: {defects: [no-failover]}}
workload: {name: register, clients: 14, rate: 10/s, timeout: 500ms, watchers: false}
`
	s, l := surveyOf(t, Base{Text: []byte(text)}), Lessons{Leader: Leadership{Known: true, Leads: true}}
	for n := range 6 * *draws {
		one, err := tryRecipe(t, s, "changes", l, 1+n)
		if err != nil {
			t.Fatal(err)
		}
		steps := describe(one)
		if r, _ := runInMemory(t, withStandIns(t, one)); r.Verdict != checker.Valid {
			t.Errorf("run %d is %v: %.300q\n%s", 1+n, r.Verdict, r.Why, steps)
		}
	}
}
