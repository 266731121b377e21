package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"schism/internal/testenv"
)

// Each folder of testdata/released has the files of one release, and is named after its commit.
// What worked there must work with every later build. To add a release, build it, and fill a
// folder:
//
//	runs/NAME     scenario.yaml, history.jsonl and result.json of small runs: schism run FILE --out DIR
//	scenarios     scenarios that together use most fields
//	configs.txt   git ls-files 'configs/*.yaml'
//	list.txt      the groups and names that schism list prints
//	commands.txt  every command in schism --help, with all its flags
//	program       a program that uses the Go package schism
//	hunt          a hunt with a finding: hunt.json with a relative "file", the scenarios, and some runs
//
// If a release gave a wrong verdict, correct its result.json, and say why in the commit.

// released returns the files of all releases that match a pattern.
func released(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join("testdata", "released", "*", filepath.FromSlash(pattern)))
	if err != nil || len(paths) == 0 {
		t.Fatalf("%d files match %s: %v", len(paths), pattern, err)
	}
	return paths
}

// command runs schism with the arguments, and returns its exit status.
func command(t *testing.T, args ...string) (stdout, stderr string, status int) {
	t.Helper()
	cmd := exec.Command(testenv.Schism(t), args...)
	var out, complaint strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &complaint
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	return out.String(), complaint.String(), cmd.ProcessState.ExitCode()
}

// A run directory of a release gets the same verdict, the same anomalies and the same exit status.
// A folder without a scenario has a bare history.
func TestReleased_Runs(t *testing.T) {
	for _, stored := range released(t, "runs/*") {
		t.Run(filepath.ToSlash(stored), func(t *testing.T) {
			dir := t.TempDir() // schism check writes into the run directory
			if err := os.CopyFS(dir, os.DirFS(stored)); err != nil {
				t.Fatal(err)
			}
			data, err := os.ReadFile(filepath.Join(dir, "result.json"))
			if err != nil {
				t.Fatal(err)
			}
			want, wantStatus := parseVerdict(t, data)
			path := dir
			if _, err := os.Stat(filepath.Join(dir, "scenario.yaml")); err != nil {
				path = filepath.Join(dir, "history.jsonl")
			} else if _, stderr, status := command(t, "report", dir); status != 0 { // it reads result.json
				t.Errorf("schism report: exit status %d: %s", status, stderr)
			}
			stdout, stderr, status := command(t, "check", path, "--json")
			if status != wantStatus {
				t.Fatalf("exit status %d, want %d: %s", status, wantStatus, stderr)
			}
			if got, _ := parseVerdict(t, []byte(stdout)); !slices.Equal(got, want) {
				t.Errorf("got  %v\nwant %v", got, want)
			}
		})
	}
}

// A hunt of a release goes on with its counts and findings, and its page shows all of them.
func TestReleased_Hunts(t *testing.T) {
	for _, stored := range released(t, "hunt") {
		t.Run(filepath.ToSlash(stored), func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(stored)); err != nil {
				t.Fatal(err)
			}
			var want []string // on the page
			err := fs.WalkDir(os.DirFS(stored), ".", func(name string, _ fs.DirEntry, err error) error {
				var use []string
				switch {
				case path.Base(name) == "result.json": // the reports are too large to be stored
					use = []string{"report", filepath.Join(dir, path.Dir(name))}
					want = append(want, path.Dir(name)+"/report.html")
				case path.Dir(name) == "." && path.Ext(name) == ".yaml": // a smallest scenario, or its control
					use = []string{"plan", filepath.Join(dir, name)}
					want = append(want, lines(t, filepath.Join(dir, name))[0])
				default:
					return err
				}
				if _, stderr, status := command(t, use...); status != 0 {
					t.Errorf("schism %s: exit status %d: %s", use, status, stderr)
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			// The time is up before the first run.
			if _, stderr, status := command(t, "hunt", "--resume", dir, "--for", "1ns"); status != 1 {
				t.Fatalf("exit status %d, want 1 for the findings: %s", status, stderr)
			}
			before, after := huntState(t, stored), huntState(t, dir)
			if after["spent"].(float64) <= before["spent"].(float64) {
				t.Errorf("the hunt had taken %v ns, and now %v ns", before["spent"], after["spent"])
			}
			before["for"], before["spent"] = after["for"], after["spent"]
			if !includes(after, before) {
				t.Errorf("got  %v\nwant %v", after, before)
			}
			for _, finding := range before["findings"].([]any) {
				want = append(want, finding.(map[string]any)["message"].(string))
			}
			for verdict, n := range before["verdicts"].(map[string]any) {
				want = append(want, fmt.Sprint(n, " ", verdict))
			}
			page := html.UnescapeString(strings.Join(lines(t, filepath.Join(dir, "index.html")), "\n"))
			for _, text := range want {
				if !strings.Contains(page, text) {
					t.Errorf("the page lacks %q", text)
				}
			}
		})
	}
}

// huntState reads hunt.json without today's types, which could have lost a field.
func huntState(t *testing.T, dir string) (state map[string]any) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, "hunt.json"))
	if err == nil {
		err = json.Unmarshal(data, &state)
	}
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// includes reports whether two JSON values are equal, except that the objects of now may have more
// fields.
func includes(now, old any) bool {
	switch old := old.(type) {
	case map[string]any:
		fields, _ := now.(map[string]any)
		for name, value := range old {
			if !includes(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		elements, _ := now.([]any)
		return slices.EqualFunc(elements, old, includes)
	}
	return now == old
}

// Every scenario loads, in all its variants.
func TestReleased_Scenarios(t *testing.T) {
	for _, path := range released(t, "scenarios/*.yaml") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var scenario struct{ Variants map[string]any }
		if err := yaml.Unmarshal(text, &scenario); err != nil {
			t.Fatal(err)
		}
		if len(scenario.Variants) == 0 {
			scenario.Variants = map[string]any{"": nil}
		}
		for variant := range scenario.Variants {
			if _, stderr, status := command(t, "plan", path, "--variant="+variant); status != 0 {
				t.Errorf("%s: exit status %d: %s", path, status, stderr)
			}
		}
	}
}

// People run the scenarios of the repository by their paths.
func TestReleased_Configs(t *testing.T) {
	for _, list := range released(t, "configs.txt") {
		for _, path := range lines(t, list) {
			if _, err := os.Stat(filepath.Join("..", "..", filepath.FromSlash(path))); err != nil {
				t.Errorf("%s: %v", list, err)
			}
		}
	}
}

// Every group of schism list exists, and has the names that it had.
func TestReleased_Names(t *testing.T) {
	now := make(map[string]string) // by group
	for _, list := range released(t, "list.txt") {
		var group string
		for _, line := range lines(t, list) {
			isName := strings.HasPrefix(line, "  ")
			if !isName && line != "" {
				if group = line; now[group] == "" {
					now[group], _, _ = command(t, "list", group)
				}
			}
			if isName && !strings.Contains(now[group], "\n"+line+" ") {
				t.Errorf("%s: schism list %s has no %s", list, group, strings.TrimSpace(line))
			}
		}
	}
}

// Every command takes the flags that it took.
func TestReleased_Commands(t *testing.T) {
	tried := make(map[string]bool)
	for _, list := range released(t, "commands.txt") {
		for _, line := range lines(t, list) {
			if tried[line] {
				continue
			}
			tried[line] = true
			name, _, _ := strings.Cut(line, " --")
			stdout, stderr, status := command(t, append(strings.Fields(line), "--help")...)
			if status != 0 || !strings.Contains(stdout, "\n  schism "+name) {
				t.Errorf("%s: schism %s: exit status %d: %s", list, line, status, stderr)
			}
		}
	}
}

func lines(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// Programs of another module compile and work. They need the modules of schism and no others,
// so that nothing is downloaded.
func TestReleased_Programs(t *testing.T) {
	if testing.Short() {
		t.Skip("most programs run a cluster")
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Dir(testenv.Schism(t))
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, stored := range released(t, "program") {
		t.Run(filepath.ToSlash(stored), func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(stored)); err != nil {
				t.Fatal(err)
			}
			for _, name := range []string{"go.mod", "go.sum"} {
				data, err := os.ReadFile(filepath.Join(root, name))
				if err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			for _, args := range [][]string{
				{"mod", "edit", "-module=example.com/program", "-require=schism@v0.0.0", "-replace=schism=" + root},
				{"run", "."},
			} {
				cmd := exec.Command("go", args...)
				cmd.Dir = dir
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
				}
			}
		})
	}
}

// parseVerdict returns the verdict and the anomalies with their keys in a result.json, and the exit
// status that belongs to them.
func parseVerdict(t *testing.T, data []byte) (verdict []string, status int) {
	t.Helper()
	var r struct {
		Verdict    string
		AsExpected bool `json:"as_expected"`
		Anomalies  []struct{ Name, Key string }
	}
	if err := json.Unmarshal(data, &r); err != nil {
		t.Fatalf("%v: %s", err, data)
	}
	for _, a := range r.Anomalies {
		verdict = append(verdict, a.Name+" "+a.Key)
	}
	slices.Sort(verdict)
	switch {
	case r.AsExpected:
		status = 0
	case r.Verdict == "unknown" || r.Verdict == "vacuous":
		status = 2
	default:
		status = 1
	}
	return append([]string{r.Verdict}, verdict...), status
}
