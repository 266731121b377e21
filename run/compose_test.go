package run

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/run/runtest"
)

// composeFolder is a copy of testdata/compose with the bundled store, which reads as the variables
// say.
func composeFolder(t *testing.T, variables string) string {
	t.Helper()
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS("testdata/compose")); err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(testenv.Schism(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "schism"), program, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, ".env"), []byte(variables), 0o644); err != nil {
		t.Fatal(err)
	}
	return folder
}

// sound are the variables of a store without defects.
const sound = "READS=read-index\nCHECK_QUORUM=true\n"

// TestRun_ComposeFile tests a stack that was not written for schism.
func TestRun_ComposeFile(t *testing.T) {
	clustertest.Parallel(t)
	testenv.Need(t, "slow", nil)
	runtest.NeedCompose(t)
	t.Run("from init, with forwarded ports", fromInit)
	for _, c := range []struct {
		name, variables string
		want            checker.Verdict
		anomalies       []string
	}{
		{"valid", sound, checker.Valid, nil},
		{"stale reads", "READS=local\nCHECK_QUORUM=false\n", checker.Invalid, []string{checker.StaleRead}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			folder := composeFolder(t, c.variables)
			o := options(t, "")
			o.StopOnAnomaly = c.name == "stale reads" // the other faults add nothing to it
			outcome, h := runToVerdict(t, loadScenario(t, filepath.Join(folder, "scenario.yaml")), o)
			if r := outcome.Result; r.Verdict != c.want {
				t.Errorf("%v: %v", r.Verdict, r.Why)
			}
			for _, want := range c.anomalies {
				if !found(outcome.Result, want) {
					t.Errorf("no %s among %+v", want, outcome.Result.Anomalies)
				}
			}
			if note, err := os.ReadFile(filepath.Join(folder, "note.txt")); err != nil || string(note) != "as it was\n" {
				t.Errorf("the run changed a file of the user's own stack: %q, %v", note, err)
			}
			if err := os.RemoveAll(folder); err != nil {
				t.Fatal(err)
			}
			again(t, outcome) // without the compose file
			wantServices(t, outcome.Dir, h)
		})
	}
}

// fromInit runs the files that `schism init` writes, on nodes that clients cannot reach directly,
// as with Docker Desktop. Only the schedule is another one: a power loss, on disks without fsync.
func fromInit(t *testing.T) {
	t.Parallel()
	testenv.NeedProgram(t, "python", "python3")
	folder := composeFolder(t, sound+"DEFECTS=never-fsyncs\n")
	schism := func(args ...string) string {
		cmd := exec.Command(testenv.Schism(t), args...)
		cmd.Dir, cmd.Env = folder, append(os.Environ(), "SCHISM_DOCKER_PUBLISH=1")
		out, err := cmd.CombinedOutput()
		t.Logf("schism %s: %v\n%s", args[0], err, out)
		return string(out)
	}
	schism("init", "docker-compose.yml")
	out := schism("run", "db.yaml", "--set", "workload.stop=after-faults", "--set", "workload.duration=2m", "--set",
		"nemesis=[{at: 4s, sequence: [{power-loss: all, for: 500ms}, {wait: 2s}]}]")
	for _, want := range []string{"which the engine forwards", "verdict  invalid", "stale-read|lost-write"} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("the run does not print %q", want)
		}
	}
}

// wantServices wants the names of the services in the history, and the logs of all services.
func wantServices(t *testing.T, dir history.RunDir, h *history.History) {
	t.Helper()
	if want := []string{"db1", "db2", "db3"}; !slices.Equal(h.Header.Nodes, want) {
		t.Errorf("the nodes are %v, want %v", h.Header.Nodes, want)
	}
	for path, want := range map[string]string{
		dir.NodeLog("db2"): "node=db2 ",
		filepath.Join(string(dir), "services", "proxy.log"): "main-db\nhello\nas it was\n",
	} {
		if log, err := os.ReadFile(path); err != nil || !strings.Contains(string(log), want) {
			t.Errorf("%s does not contain %q: %q, %v", path, want, log, err)
		}
	}
}
