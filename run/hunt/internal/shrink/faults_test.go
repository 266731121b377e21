package shrink

import (
	"bytes"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// Faults go first, in halves. Their waits and ends go with them, and the faults inside them take
// over their nodes.
func TestFewerFaults(t *testing.T) {
	now := read(t, `
name: found
workload: {duration: 1m}
nemesis:
  - at: 1s
    sequence:
      - {pause: one, for: 1s}
      - {wait: 1s}
      - partition: [leader, rest]
        name: b1
        meanwhile:
          - {until: leader changed, within: 5s}
          - {kill: nodes of b1, meanwhile: [{end: b1}]}
      - {wait: 2s}
      - {power-loss: all, for: 1s}
      - {wait: 3s}
`)
	var got []string
	for c := range now.FewerFaults(never, nil) {
		var left []string
		for _, p := range c.Scenario.Nemesis.Plan(1, c.Scenario.Workload.Duration) {
			step, _, _ := strings.Cut(p.What.String(), ",")
			left = append(left, strings.NewReplacer("wait ", "", ":", "", "[", "").Replace(step))
		}
		got = append(got, strings.Join(left, ", "))
	}
	const second = "partition leader, until leader changed, kill nodes of b1, end b1"
	want := []string{
		"2s, power-loss all, 3s",
		"1s, " + second + ", 2s, power-loss all, 3s",
		"pause one, 3s",
		"pause one, 2s, power-loss all, 3s",
		"pause one, 1s, " + second + ", 3s",
		"pause one, 1s, kill leader, 2s, power-loss all, 3s",
		"pause one, 1s, partition leader, until leader changed, 2s, power-loss all, 3s",
		"pause one, 1s, " + second + ", 2s, kill all, 3s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// A cut lasts as long without a fault inside it, or that fault would seem to be the cause.
func TestControls_KeepTime(t *testing.T) {
	for inner, want := range map[string]time.Duration{
		"{wait: 2s}, {pause: n1, meanwhile: [{wait: 5s}]}, {wait: 3s}":       10 * time.Second,
		"{wait: 2s}, {pause: n1, for: 10ms}, {wait: 3s}":                     5 * time.Second,
		"{pause: n1, meanwhile: [{wait: 5s}, {kill: n2, for: 2s}]}":          7 * time.Second,
		"{wait: 2s}, {pause: n1, meanwhile: [{until: written, within: 9s}]}": 2 * time.Second,
	} {
		now := read(t, "name: found\nworkload: {duration: 1m}\n"+
			"nemesis: [{sequence: [{partition: [leader, rest], meanwhile: ["+inner+"]}]}]")
		var got time.Duration
		for c := range now.Controls() {
			if c.What == "without pause: n1" {
				got = shortest(c.Scenario.Nemesis[0].Steps...)
			}
		}
		if got != want {
			t.Errorf("without the pause in [%s], the cut lasts %v, want %v", inner, got, want)
		}
	}
}

// Changes of the load go with the settings, unless they are the only faults.
func TestFewerFaults_Loads(t *testing.T) {
	words := func(changes iter.Seq[Change]) (all []string) {
		for c := range changes {
			all = append(all, c.What)
		}
		return all
	}
	const head, load = "name: found\nworkload: {duration: 1m}\nnemesis: ", "without load: 9/s"
	mixed := read(t, head+"[{sequence: [{kill: n1, meanwhile: [{load: 9/s, for: 1s}]}]}]")
	if got := words(mixed.FewerFaults(never, nil)); !slices.Equal(got, []string{"without kill: n1"}) {
		t.Errorf("the faults shrink by %q", got)
	}
	if slices.Contains(words(mixed.Controls()), load) || !slices.Contains(words(mixed.SmallerSettings(never)), load) {
		t.Errorf("the settings shrink by %q", words(mixed.SmallerSettings(never)))
	}
	alone := read(t, head+"[{sequence: [{load: 5/s, meanwhile: [{load: 9/s, for: 1s}]}]}]")
	if got := words(alone.FewerFaults(never, nil)); !slices.Contains(got, load) {
		t.Errorf("two loads shrink by %q", got)
	}
}

// A moment stays without the fault around it, and goes with the fault that strikes at it.
func TestFewerFaults_Moments(t *testing.T) {
	now := read(t, `
name: found
workload: {duration: 1m}
nemesis:
  - sequence:
      - kill: n1
        name: p
        meanwhile:
          - {until: {log: up, at: nodes of p}, within: 1s, end: p, name: m}
          - {pause: nodes of m, for: 1s}
`)
	var got []string
	for c := range now.FewerFaults(never, nil) {
		var left []string
		c.Scenario.Nemesis.Each(func(step *nemesis.Step) { left = append(left, step.String()) })
		got = append(got, strings.Join(left, "; "))
	}
	for _, want := range []string{
		"until: {log: up, at: n1}, within 1s, name: m; pause: nodes of m, for 1s",
		"kill: n1, name: p, meanwhile:; end: p",
		"kill: n1, name: p, meanwhile:; end: p; pause: one, for 1s",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("%q is not among\n%s", want, strings.Join(got, "\n"))
		}
	}
}

// A fault may strike some time after its moment. The anomaly then needs the wait for both.
func TestFewerFaults_LaterThanMoment(t *testing.T) {
	now := read(t, `
name: found
workload: {duration: 1m}
nemesis:
  - sequence:
      - {pause: n2, for: 1s}
      - {until: written, within: 1s}
      - {until: {log: up}, within: 1s}
      - {wait: 1s}
      - {kill: n1, for: 1s}
`)
	for c := range now.Without([]string{"partition"}) {
		var left []string
		c.Scenario.Nemesis.Each(func(step *nemesis.Step) { left = append(left, step.String()) })
		const want = "until: written, within 1s; until: {log: up}, within 1s; wait 1s; kill: n1, for 1s"
		if got := strings.Join(left, "; "); got != want {
			t.Errorf("the steps are %s", got)
		}
		return
	}
	t.Error("the pause cannot be removed")
}

// A control tests the same program with the same client, and both files run in any folder.
func TestControls_SameProgram(t *testing.T) {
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
	now, err := Brief(s)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Dir(dir))
	var got []string
	for c := range now.Controls() {
		got = append(got, c.What)
		if text, err := c.Scenario.Encode(); err != nil || !bytes.Contains(text, []byte("dir: "+dir+"\n")) {
			t.Errorf("%s, the client has lost its folder: %v\n%s", c.What, err, text)
		}
	}
	want := []string{"without pause: one", "without kill: one", "without faults", "without workload.loop"}
	if !slices.Equal(got, want) {
		t.Errorf("the controls are %q, want %q", got, want)
	}
}

func TestDropIdleSteps(t *testing.T) {
	const back = "{wait: 1s}, {until: recovered, within: 4s}, "
	now := ofSteps(t, "{kill: n1, name: a, meanwhile: [{wait: 2s}, {end: a}]}, "+back+back+"{restart: n2}, "+back)
	d, err := newDraft(now.Text)
	if err != nil {
		t.Fatal(err)
	}
	d.dropIdleSteps()
	want := ofSteps(t, "{kill: n1, name: a, meanwhile: [{wait: 2s}]}, "+back+"{restart: n2}, "+back)
	if got, err := d.encode(); err != nil || !bytes.Equal(got, want.Text) {
		t.Errorf("%v, got\n%s", err, got)
	}
}

// Names say which recipe wrote a fault. They survive each change, but do not set two apart.
func TestFewerFaults_Names(t *testing.T) {
	now := ofSteps(t, "{power-loss: n1, name: a-1, for: 1s}, {power-loss: n1, name: a-11, for: 1s}")
	var got []string
	for c := range now.FewerFaults(never, nil) {
		got = append(got, fmt.Sprint(c.Scenario.Nemesis))
	}
	want := []string{"[at 1s power-loss: n1, name: a-11, for 1s]",
		"[at 1s kill: n1, name: a-1, for 1s, then power-loss: n1, name: a-11, for 1s]",
		"[at 1s power-loss: n1, name: a-1, for 1s, then kill: n1, name: a-11, for 1s]"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	text, err := ofSteps(t, "{kill: n1, name: a-1, for: 1s}, {kill: n2, name: a-11, for: 1s}, {restart: nodes of a-11}").
		WithoutUnusedNames()
	if err != nil || bytes.Count(text, []byte("name: a-1")) != 1 || !bytes.Contains(text, []byte("name: a-11")) {
		t.Errorf("%v, got\n%s", err, text)
	}
}

// A recipe can have any step. Whichever change comes first, more faults can go afterwards.
func TestFewerFaults_AnyStep(t *testing.T) {
	var walk func(now *Candidate, more int)
	walk = func(now *Candidate, more int) {
		for range now.SmallerSettings(always) {
		}
		changes := slices.Collect(now.FewerFaults(never, nil))
		if n := len(causes.Faults(now.Scenario)); n > 1 && len(changes) < 2 {
			t.Errorf("no fault can go from\n%s", now.Text)
		}
		for _, c := range changes[:min(len(changes), more)] {
			text, err := c.Scenario.Encode()
			if err != nil {
				t.Fatal(err)
			}
			walk(&Candidate{Scenario: c.Scenario, Text: text}, 0)
		}
	}
	walk(ofSteps(t, `{ask: {f: write, key: x, at: leader, name: w}}, {run: "true", at: n2},
  {failpoint: {name: append.after-fsync, at: leader, action: crash}, name: f,
    until: fired append.after-fsync, within: 4s},
  {cut: clients<->n1, name: p, meanwhile: [{ask: {f: read, key: x, at: nodes of p}}, {end: p}]},
  {pause: nodes of f, until: {log: up, at: nodes of f}, within: 4s}, {until: answered w, within: 1s}`), 8)
}

func always(string) bool { return true }
func never(string) bool  { return false }

func read(t *testing.T, text string) *Candidate {
	t.Helper()
	s, err := scenario.Parse("", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	c, err := Brief(s)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func ofSteps(t *testing.T, steps string) *Candidate {
	t.Helper()
	return read(t, "name: a\ncluster: {options: {control: true}}\nworkload: {duration: 1m}\n"+
		"nemesis: [{at: 1s, sequence: ["+steps+"]}]")
}

// A user's recipe may make a clock more wrong than the system tolerates. Its finding still shrinks.
func TestFewerFaults_WrongClock(t *testing.T) {
	now := read(t, `
name: found
cluster: {options: {control: true}}
nemesis: [{at: 1s, sequence: [{pause: one, for: 1s}, {clock: {at: one, rate: 0.1}, for: 1s}]}]
`)
	if n := len(slices.Collect(now.OnlySuspect())); n != 1 {
		t.Errorf("%d changes leave only the clock, want 1", n)
	}
}

// The faults of one recipe belong together, also if the scenario has no others.
func TestOnlySuspect_OneRecipe(t *testing.T) {
	now := ofSteps(t, "{pause: n1, for: 1s}, {until: written, within: 9s}, {kill: n1, for: 1s}, "+
		"{until: recovered, within: 9s}")
	for c := range now.OnlySuspect() {
		t.Errorf("the hunt first tries it %s", c.What)
	}
}

// A cut that only demands a write shows what the kill before it has done.
func TestOnlySuspect_Rely(t *testing.T) {
	const back = ", {until: recovered, within: 9s}, "
	var got []string
	for c := range ofSteps(t, "{pause: n1, for: 1s}"+back+"{kill: n1, for: 1s}"+back+
		"{partition: [[n1, rest], one-follower], meanwhile: [{until: written, within: 9s}]}").OnlySuspect() {
		got = append(got, c.What)
	}
	if !slices.Equal(got, []string{"without pause: n1"}) {
		t.Errorf("the hunt first tries it %q", got)
	}
}

// The faults that other runs have lacked go in one step, and the reads that chose the nodes for an
// earlier round go with its faults.
func TestFewerFaults_Needless(t *testing.T) {
	now := read(t, `
name: found
workload: {duration: 1m}
nemesis:
  - sequence:
      - {until: written, within: 1s}
      - ask: {f: read, key: x, at: leader, name: first}
      - {pause: nodes of first, for: 1s}
      - {until: recovered, within: 1s}
      - ask: {f: read, key: x, at: leader, name: second}
      - {until: recovered, within: 1s}
      - partition: [nodes of second, rest]
        meanwhile: [{pause: one, for: 1s}, {kill: nodes of second, for: 1s}]
`)
	for c := range now.FewerFaults(never, []string{"pause", "partition"}) {
		if slices.Equal(causes.Faults(c.Scenario), []string{"kill"}) {
			if text := fmt.Sprint(c.Scenario.Nemesis); strings.Contains(text, "first") || !strings.Contains(text, "read") {
				t.Errorf("only the second read should stay:\n%s", text)
			}
			return
		}
	}
	t.Error("no change keeps only the kill")
}
