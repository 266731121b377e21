package exec_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/cluster/clustertest"
	"schism/internal/testenv"
	"schism/run"
	"schism/run/runtest"
	"schism/scenario"
)

const (
	secretName = "SCHISM_TEST_SECRET"
	secret     = `a "secret" of {{.Node}}`
)

// The values of environment variables reach nodes, clients and commands, but no file of the run,
// even if all of them quote the value in their errors.
func TestRun_Variables(t *testing.T) {
	clustertest.Alone(t)
	t.Setenv(secretName, secret)
	const node = `test "$1" = "$COPY" && test "$1" = "$(cat "$2/password")" && exec "$0" node --name n1 --data "$2" ` +
		`--listen-client "$3" --listen-peer "$4" --peers "n1=$4"`
	dir := t.TempDir()
	text := fmt.Sprintf(`name: variables
cluster:
  runtime: process
  nodes: 1
  binary: /bin/sh
  command: [-c, %q, %q, "${%[3]s}", "{{.Data}}", '{{.Addr "client"}}', '{{.Addr "peer"}}']
  ports: [client, peer]
  env: {COPY: "${%[3]s}"}
  files: {password: {from: password}}
client: {exec: [%q, %s, quotes its password, "${%[3]s}"]}
workload: {name: register, clients: 3, rate: 90/s, duration: 2s, timeout: 2s}
nemesis:
  - {at: 100ms, run: {command: [sh, -c, 'echo "$0"', "${%[3]s}"], at: n1}}
  - {at: 500ms, run: {command: [sh, -c, 'echo "$0"; exit 1', "${%[3]s}"], at: n1}}
`, node, testenv.Schism(t), secretName, program(t), asClient)
	if err := os.WriteFile(filepath.Join(dir, "password"), []byte("${"+secretName+"}"), 0o600); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "scenario.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	// The second run repeats the first one from what that has written.
	for range 2 {
		s, err := scenario.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := run.Run(t.Context(), s, run.Options{
			Out: filepath.Join(t.TempDir(), "run"), Progress: runtest.Log(t),
		})
		if err != nil {
			t.Fatal(err)
		}
		if r := outcome.Result; r.Verdict != checker.Vacuous || r.Stats.Info == 0 { // one command failed
			t.Errorf("%v, want vacuous: %v; %d operations were info", r.Verdict, r.Why, r.Stats.Info)
		}
		free(t, string(outcome.Dir))
		file = outcome.Dir.Scenario()
		os.Unsetenv(secretName)
		if r, err := run.Check(t.Context(), outcome.Dir); err != nil || r.Verdict != outcome.Result.Verdict {
			t.Errorf("without the variable, the history is judged %v, %v", r, err)
		}
		if _, err := scenario.Load(file); err == nil || !strings.Contains(err.Error(), secretName+" is not set") {
			t.Errorf("without the variable, the run can be repeated: %v", err)
		}
		t.Setenv(secretName, secret)
	}
}

// free reports files with the secret, and files that should have its name and do not.
func free(t *testing.T, dir string) {
	t.Helper()
	named := make(map[string]bool)
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte("a \"secret")) || bytes.Contains(content, []byte(`a \"secret`)) ||
			bytes.Contains(content, []byte("a &#34;secret")) {
			t.Errorf("%s has the secret", path)
		}
		named[entry.Name()] = bytes.Contains(content, []byte(secretName))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"scenario.yaml", "history.jsonl", "schism.log", "report.html"} {
		if !named[name] {
			t.Errorf("%s does not have the name of the variable", name)
		}
	}
}
