package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/final"
	"schism/run/internal/memory"
	"schism/scenario"
)

// No cas succeeds while many clients share a key, and a pause has no effect.
func TestHunt_LearnsFromVacuousRuns(t *testing.T) {
	in := few(t, "name: store\ncluster: {nodes: 3}\nworkload: {name: register}", "kill", "partition", "pause")
	h := &hunt{Space: in, o: options(t, 1), state: &State{Seed: 1, Verdicts: make(map[string]int)}}
	const runs = 100
	var why []string
	for n := 1; n <= runs; n++ {
		s, err := h.choose(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		r := &checker.Result{Verdict: checker.Vacuous, Stats: checker.Stats{OK: 1}}
		switch {
		case s.Workload.Mix.CAS > 0 && s.Workload.Clients > 5*s.Workload.Keys:
			r.Worth = []checker.Worth{{Code: checker.CodeNoSuccess}}
		case slices.Contains(faults(s.Scenario), "pause"):
			r.Worth = []checker.Worth{{Fault: "pause"}}
		default:
			r.Verdict = checker.Valid
		}
		if h.learn(s.Scenario, r, h.state.Learned.Ease); r.Verdict == checker.Vacuous {
			why = append(why, whyVacuous(r))
		}
	}
	h.state.Verdicts["valid"] = runs - len(why)
	if len(why) > runs/10 || !strings.Contains(h.state.Doubt(), "runs with pause were vacuous") {
		t.Errorf("%d of %d runs are vacuous: %q; the doubt is %q", len(why), runs, why, h.state.Doubt())
	}
}

// A lower load costs the bursts of 30 runs, so one unlucky run among good ones does not cause it.
// Runs that starve side by side lower it only once.
func TestHunt_KeepsProvenLoad(t *testing.T) {
	in := few(t, "name: store", "kill")
	s, err := in.Parse()
	if err != nil {
		t.Fatal(err)
	}
	results := map[rune]*checker.Result{
		'.': {Verdict: checker.Valid},
		'x': {Verdict: checker.Vacuous, Stats: checker.Stats{OK: 1}, Worth: []checker.Worth{{Code: checker.CodeNoSuccess}}},
	}
	for runs, want := range map[string]int{
		"..x": 1, "xxxx": 1, ".........x": 0, ".........x..x": 1, ".........x.........x": 0,
	} {
		h := &hunt{Space: in, o: options(t, 1), state: new(State)}
		for _, r := range runs {
			h.learn(s, results[r], 0) // they all began at full load
		}
		if got := h.state.Learned.Ease; got != want {
			t.Errorf("after %s, the ease is %d, want %d", runs, got, want)
		}
	}
}

// A system that does not start on disks that can fail costs few runs, and the hunt says so.
func TestHunt_DoesNotStartOnDisks(t *testing.T) {
	in := few(t, "name: store\ncluster: {nodes: 3}\nworkload: {name: register}", "kill", "power-loss", "full-disk")
	synctest.Test(t, func(t *testing.T) {
		h, state := &hunt{Space: in, o: options(t, 1)}, &State{For: 3 * time.Minute, Seed: 1}
		h.play = func(_ context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			time.Sleep(time.Second)
			if s.Nemesis.OnDisk() {
				return nil, errors.New("node n1 exited during startup")
			}
			return &checker.Result{Verdict: checker.Valid}, os.MkdirAll(dir, 0o755)
		}
		if err := h.run(t.Context(), state); err != nil {
			t.Fatal(err)
		}
		wasted, all := state.wastedRuns()
		if wasted == 0 || wasted > all/10 || !strings.Contains(state.Doubt(), "did not start on disks that can fail") {
			t.Errorf("%d of %d runs proved nothing; the doubt is %q", wasted, all, state.Doubt())
		}
	})
}

// If clusters fail to start on any disk, the disks that can fail do not get the blame.
func TestLearnStart_AnyDisk(t *testing.T) {
	var l experience
	for range 20 {
		for _, fault := range []string{"power-loss", "kill"} {
			s, err := scenario.Parse("", []byte("name: x\nnemesis: [{at: 1s, for: 1s, "+fault+": all}]"))
			if err != nil {
				t.Fatal(err)
			}
			l.learnStart(s, new(history.History), errors.New("the cluster did not become ready"))
		}
	}
	if l.Used[draw.Disks] != 20 || l.futile(draw.Disks) {
		t.Errorf("%v of %v runs count against the disks", l.InVain, l.Used)
	}
}

// A workload whose requests are wrong costs few runs, and the disks do not get the blame.
func TestHunt_WrongRequests(t *testing.T) {
	in := few(t, "name: store\ncluster: {nodes: 3}", "kill", "power-loss")
	synctest.Test(t, func(t *testing.T) {
		h, state := &hunt{Space: in, o: options(t, 1)}, &State{For: 3 * time.Minute, Seed: 1}
		h.play = func(_ context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			time.Sleep(time.Second)
			if s.Workload.Name == "append" {
				return nil, fmt.Errorf("set up: %w", &clients.TrialError{What: "wrong answers"})
			}
			return &checker.Result{Verdict: checker.Valid}, os.MkdirAll(dir, 0o755)
		}
		if err := h.run(t.Context(), state); err != nil {
			t.Fatal(err)
		}
		wasted, all := state.wastedRuns()
		if seldom := state.Learned.seldomUsed(); wasted > all/10 || !slices.Equal(seldom, []string{"append"}) {
			t.Errorf("%d of %d runs proved nothing; the hunt avoids %v", wasted, all, seldom)
		}
	})
}

// A hunt whose run does not end says where that hangs, and keeps it.
func TestHunt_RunDoesNotEnd(t *testing.T) {
	in := fixed(t)
	synctest.Test(t, func(t *testing.T) {
		h, said := &hunt{Space: in, o: options(t, 1)}, ""
		h.o.Say = func(format string, args ...any) { said += fmt.Sprintf(format+"\n", args...) }
		h.play = func(ctx context.Context, _ *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			run, err := history.MakeRunDir(dir)
			if err == nil {
				err = os.WriteFile(run.Log(), []byte("schism\nwaiting for n2\n"), 0o644)
			}
			<-ctx.Done()
			return nil, err
		}
		state := &State{For: 150 * time.Second, Seed: 1}
		if err := h.run(t.Context(), state); err != nil {
			t.Fatal(err)
		}
		if strings.Count(said, "waiting for n2") != 2 || !strings.Contains(said, "has run for 2m0s") {
			t.Errorf("the hunt says:\n%s", said)
		}
		if !exists(history.RunDir(h.runDir(1)).Log()) || !strings.Contains(state.Doubt(), "runs/1/schism.log") {
			t.Errorf("the run is gone, or not named: %s", state.Doubt())
		}
	})
}

// sluggish is a cluster whose nodes need 40 s to start.
type sluggish struct{ *memory.Cluster }

const sluggishStart = 40 * time.Second

func (c sluggish) StartNode(ctx context.Context, node string) error {
	c.Hang(node)
	time.AfterFunc(sluggishStart, func() { c.Wake(node) })
	return c.Cluster.StartNode(ctx, node)
}

// A restarted node gets as long as the cluster needed to start, also in a later run on that
// cluster. The next scenarios wait longer for a leader.
func TestHunt_SlowStart(t *testing.T) {
	const text = `
name: slow
seed: 1 # with some others, so few operations are all reads
cluster: {runtime: process, system: memory, nodes: 3}
workload: {name: register, clients: 3, keys: 1, rate: 2/s, mix: {read: 1, write: 1}, duration: 2m, stop: after-faults}
`
	in := surveyed(t, text)
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{Space: in, o: options(t, 1), state: &State{Seed: 1}, jobs: newJobs(1)}
		h.o.Run.Binary = "unused"
		on := &reuse{dir: h.path("cluster")}
		on.instead = func(ctx context.Context, r cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			time.Sleep(sluggishStart)
			c, err := memory.Start(ctx, r, spec)
			return sluggish{c.(*memory.Cluster)}, err
		}
		for n, fault := range []string{"pause: n3, for: 1s", "rolling-restart: n3"} {
			s, err := scenario.Parse("", []byte(text+"nemesis: [{at: 2s, "+fault+"}]"))
			if err != nil {
				t.Fatal(err)
			}
			if r, err := h.playWhole(t.Context(), s, h.runDir(n), &setup{reuse: on}); err != nil || r.Verdict != checker.Valid {
				t.Errorf("%s: %v, %+v", fault, err, r)
			}
		}
		next, err := h.choose(t.Context(), 1)
		if err = errors.Join(err, on.end(t.Context())); err != nil {
			t.Fatal(err)
		}
		if steps := fmt.Sprint(next.Nemesis); !strings.Contains(steps, "until: written, within 1m2") {
			t.Errorf("the next run has the steps %s", steps)
		}
	})
}

// The wait for a recovery is long until the hunt has timed one. It grows if the system came back
// only after it, and not if it never did.
func TestHunt_SlowRecovery(t *testing.T) {
	h := &hunt{Space: fixed(t), o: options(t, 1), state: &State{Seed: 1}}
	late := []checker.Worth{{Code: history.CodeLateRecovery}}
	var waits []time.Duration
	verdicts := []checker.Verdict{checker.Valid, checker.Invalid, checker.Vacuous, checker.Valid, checker.Valid}
	for i, verdict := range verdicts {
		h.state.Learned.Turns = nil // the same run each time
		s, err := h.choose(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		steps := s.Nemesis[0].Steps
		waits = append(waits, steps[len(steps)-1].For-s.Workload.Timeout)
		h.learn(s.Scenario, &checker.Result{Verdict: verdict, Worth: late}, 0)
		h.state.Learned.Pace.learnRecovery([]time.Duration{1, 1, 1, 9, 1}[i] * time.Second)
	}
	const s = time.Second
	if want := []time.Duration{30 * s, 4 * s, 4 * s, 8 * s, 18 * s}; !slices.Equal(waits, want) {
		t.Errorf("the runs wait %v, want %v", waits, want)
	}
}

// The runs that time failovers write more to one key than any later run.
func TestHunt_FailoversDoNotEaseTheLoad(t *testing.T) {
	h := &hunt{Space: few(t, "name: store", "kill"), o: options(t, 1), state: new(State)}
	s, err := h.Parse("nemesis=[{at: 1s, sequence: [{kill: leader, for: 1s, name: failovers-1}]}]")
	if err != nil {
		t.Fatal(err)
	}
	starved := &checker.Result{Verdict: checker.Vacuous, Worth: []checker.Worth{{Code: history.CodeNotServed}}}
	for want, timed := range []bool{true, false} { // the next try needs a lower load
		h.state.Learned.Leader.Known = timed
		if h.learn(s, starved, 0); h.state.Learned.Ease != want {
			t.Errorf("if timed is %v, the ease is %d", timed, h.state.Learned.Ease)
		}
	}
}

// A system that never takes a removed node back is seldom asked to, and the hunt says so.
func TestLearnRejoins(t *testing.T) {
	gone := history.Members{Nodes: []string{"n1", "n2"}, Removed: []string{"n3"}}
	joining := history.Members{Nodes: gone.Nodes, Unsure: gone.Removed}
	back := history.Members{Nodes: []string{"n1", "n2", "n3"}}
	for name, c := range map[string]struct {
		changes []history.Members
		verdict checker.Verdict
		futile  bool
	}{
		"refused":            {[]history.Members{gone, joining, gone}, checker.Valid, true},
		"taken back":         {[]history.Members{gone, joining, back}, checker.Valid, false},
		"only removed":       {[]history.Members{gone, gone}, checker.Valid, false},
		"a spare is refused": {[]history.Members{joining}, checker.Vacuous, false},
		"an anomaly ends it": {[]history.Members{gone, joining}, checker.Invalid, false},
	} {
		var s State
		for range 2 {
			s.Learned.learnRejoins(&history.History{MemberChanges: c.changes}, &checker.Result{Verdict: c.verdict})
		}
		if says := strings.Contains(s.Doubt(), "{{.Added}}"); says != c.futile {
			t.Errorf("%s: the doubt is %q", name, s.Doubt())
		}
	}
}

// A run that does not start costs no opening and no theme its turn, unless that happens each time.
func TestHunt_FailedStartKeepsTurn(t *testing.T) {
	for _, c := range []struct {
		recipe draw.Recipe
		turn   string
		back   int // how often
	}{
		{draw.Recipe{Name: "plain-faults", Scope: draw.Opening}, "plain-faults/kill", 3},
		{draw.Recipe{Name: "long-outage", Scope: draw.Theme}, "long-outage", 3},
		{draw.Recipe{Name: draw.FullSpeed, Scope: draw.Opening}, "full-speed/append", 0},
	} {
		h, back := &hunt{state: new(State)}, 0
		for range 5 {
			h.state.Learned.Turns = draw.Turns{c.turn: {}}
			one := draw.Run{Scenario: new(scenario.Scenario), Recipe: &c.recipe, Opens: []string{c.turn}}
			h.charge(one, nil, new(history.History), time.Second)
			back += 1 - len(h.state.Learned.Turns)
		}
		if back != c.back {
			t.Errorf("%s has got its turn back %d times, want %d", c.turn, back, c.back)
		}
	}
}

// Only the leader lists the members. That costs the changes of members, and nothing else.
func TestHunt_WrongLists(t *testing.T) {
	in := few(t, store, "kill", "power-loss", "add", "remove", "replace")
	synctest.Test(t, func(t *testing.T) {
		h, state, whole := &hunt{Space: in, o: options(t, 1)}, &State{For: 3 * time.Minute, Seed: 1}, 0
		h.o.Say = func(format string, args ...any) { whole += strings.Count(fmt.Sprintf(format, args...), "the log") }
		h.play = func(_ context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			time.Sleep(time.Second)
			if s.Nemesis.ChangesMembers() || len(s.Layout().Spares) > 0 {
				return nil, fmt.Errorf("%w\nread the log", &final.ListError{Err: errors.New("n2 shows no list")})
			}
			return &checker.Result{Verdict: checker.Valid}, os.MkdirAll(dir, 0o755)
		}
		if err := h.run(t.Context(), state); err != nil {
			t.Fatal(err)
		}
		const want = "The hunt has hardly tested add, remove and replace, because such runs do not start: n2 shows no list."
		if wasted, all := state.wastedRuns(); wasted > all/10 || !strings.HasPrefix(state.Doubt(), want) || whole != 1 {
			t.Errorf("%d of %d runs proved nothing, and %d errors were whole. %s", wasted, all, whole, state.Doubt())
		}
		if state.Learned.futile(draw.Disks) {
			t.Error("the hunt blames the disks")
		}
	})
}
