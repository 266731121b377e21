package draw

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/run/internal/census"
	"schism/scenario"
)

var update = flag.Bool("update", false, "write the golden files anew")

// TestGolden pins the first 64 runs of a hunt on three kinds of system. After a change of the
// recipes, run it with -update, and review the difference.
func TestGolden(t *testing.T) {
	const binary = `
name: own
cluster: {binary: /bin/sleep, nodes: 3, ports: [client], command: "sleep 60 {{.Data}}"%s}
client: {driver: etcd}
`
	seen := []Moment{
		{Call: "rename *.snap", Count: 2, Causes: []census.Cause{
			{Fault: "kill: one", Lasted: 3 * time.Second, Recovery: true}}, After: true},
		{Line: "elected in term *", Count: 5, Causes: []census.Cause{{Fault: "kill: one"}}},
		{Call: "fsync wal/*", Count: 900, Causes: []census.Cause{{}}},
	}
	for name, system := range map[string]struct {
		text   string
		leader Leadership
		pace   Pace
	}{
		"bundled-store": {text: `
name: store
cluster: {system: raft-kv, options: {election-timeout: 300ms, control: true, clock-error: 0.5}}
vary: {workload: [{retry: none}, {retry: same-identity}]}
`, leader: Leadership{Known: true, Leads: true, Failover: 400 * time.Millisecond},
			pace: Pace{time.Millisecond, 5000, true, 300 * time.Millisecond, time.Second}},
		"binary-with-leader": {fmt.Sprintf(binary, `, leader: "echo n1"`),
			Leadership{Known: true, Leads: true, Failover: 2 * time.Second, AfterCut: 15 * time.Second, Forwards: true},
			Pace{100 * time.Millisecond, 200, false, time.Second, 10 * time.Second}},
		"binary-without-leader": {fmt.Sprintf(binary, ""), Leadership{Known: true}, Pace{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got strings.Builder
			l := Lessons{Startup: time.Second, Leader: system.leader, Moments: seen, Pace: system.pace}
			for i, one := range runsOf(t, surveyed(t, system.text), l, 64) {
				fmt.Fprintf(&got, "run %d: %s\n%s\n", i+1, one.Recipe.Name, describe(one.Scenario))
			}
			compareGolden(t, filepath.Join("testdata", name+".golden"), got.String())
		})
	}
}

// describe returns the settings of a run on one line, and then a line for each outer fault.
func describe(s *scenario.Scenario) string {
	w := s.Workload
	text := fmt.Sprintf("  %d nodes, %s, %d clients, %v, %d keys, timeout %v, write-once %v, largest-value %v",
		len(s.Nodes()), w.Name, w.Clients, w.Rate, w.Keys, w.Timeout, w.WriteOnce, w.LargestValue)
	for _, entry := range s.Nemesis {
		text += fmt.Sprintf("\n  at %v", entry.At)
		for _, step := range entry.Steps {
			if step.Fault != nil {
				text += "\n    " + inLine(step)
			} else {
				text += "; " + inLine(step)
			}
		}
	}
	return text + "\n"
}

// inLine returns steps on one line, with those inside a fault in parentheses.
func inLine(steps ...nemesis.Step) string {
	var parts []string
	for _, step := range steps {
		text := strings.TrimSuffix(step.String(), ", meanwhile:")
		if len(step.Meanwhile) > 0 {
			text += " (" + inLine(step.Meanwhile...) + ")"
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

func compareGolden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	ours, theirs := strings.Split(got+"<end>", "\n"), strings.Split(string(want)+"<end>", "\n")
	for i := range min(len(ours), len(theirs)) {
		if ours[i] != theirs[i] {
			t.Fatalf("%s:%d differs; if that is intended, run the test with -update\ngot  %s\nwant %s", path, i+1,
				ours[i], theirs[i])
		}
	}
}
