package hunt

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// A scenario that still has the cause of a rare anomaly is no control, although it is mostly valid.
func TestControl_RareAnomaly(t *testing.T) {
	now, err := compact([]byte(`
name: rare
workload: {duration: 1m}
nemesis: [{at: 1s, sequence: [{pause: one, for: 1s}, {kill: one, for: 1s}]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	for _, cause := range faults(now.s) {
		chances := 0
		play := func(ctx context.Context, s *scenario.Scenario, dir string, _ *reuse) (*checker.Result, error) {
			r, err := play(ctx, s, dir, nil)
			if slices.Contains(faults(s), cause) {
				if chances++; chances%10 == 0 {
					r = &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "lost-write"}}}
				}
			}
			return r, err
		}
		f := &Finding{Name: "lost-write-1", Anomalies: []string{"lost-write"}, Runs: []int{1}}
		h := &hunt{space: &space{}, o: options(t, 2), play: play, state: &State{}, jobs: newJobs(2)}
		if err := errors.Join(h.count(t.Context(), f, now), h.control(t.Context(), f, now)); err != nil {
			t.Fatal(err)
		}
		if got := faultsIn(t, h.controlFile(f)); len(got) != 1 || got[0] == cause {
			t.Errorf("the control has %v, want all faults but %s", got, cause)
		}
		if got := faultsIn(t, history.RunDir(h.path(f.Name)).Scenario()); !slices.Equal(got, faults(now.s)) {
			t.Errorf("the run of the finding has %v, want %v", got, faults(now.s))
		}
	}
}

// Valid runs prove nothing if the scenario of the finding is almost always valid too.
func TestControl_TooRare(t *testing.T) {
	now, err := compact([]byte("name: rare\nworkload: {duration: 1m}\nnemesis: [{at: 1s, kill: one, for: 1s}]"))
	if err != nil {
		t.Fatal(err)
	}
	for failed, want := range map[int]string{0: "", 2: "", 3: "without faults"} {
		f := &Finding{Name: "lost-write-1", Anomalies: []string{"lost-write"}, Runs: []int{1}, Failed: failed, Of: 30}
		h := &hunt{space: &space{}, o: options(t, 2), play: play, state: &State{}, jobs: newJobs(2)}
		if err := h.control(t.Context(), f, now); err != nil {
			t.Fatal(err)
		}
		if !f.Examined || f.Control != want || exists(h.controlFile(f)) != (want != "") {
			t.Errorf("after %d of 30 runs failed, the finding is %+v, want the control %q", failed, f, want)
		}
	}
}

// A control tests the same program with the same client, and both files run in any folder.
func TestControl_SameProgram(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	s, err := scenario.Parse("own.yaml", []byte(`
name: own
cluster: {binary: /bin/sleep, nodes: 3, ports: [client], command: "sleep 60", env: {A: b}}
client: {exec: ./client, spares: 2}
workload: {name: append, clients: 20, timeout: 3s, loop: open, rate: 10/s, duration: 1m}
checks: [linearizable]
nemesis: [{at: 1s, sequence: [{pause: one, for: 1s}, {kill: one, for: 1s}]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	now, err := brief(s)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Dir(dir))
	var got []string
	for c := range apply(now, withoutCause) {
		got = append(got, c.What)
		if text, err := c.s.Encode(); err != nil || !bytes.Contains(text, []byte("dir: "+dir+"\n")) {
			t.Errorf("%s, the client has lost its folder: %v\n%s", c.What, err, text)
		}
	}
	want := []string{"without pause: one", "without kill: one", "without faults", "without workload.loop"}
	if !slices.Equal(got, want) {
		t.Errorf("the controls are %q, want %q", got, want)
	}
}

func faultsIn(t *testing.T, file string) []string {
	t.Helper()
	s, err := scenario.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return faults(s)
}
