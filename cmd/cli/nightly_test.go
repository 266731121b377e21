package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"schism/internal/testenv"
)

// nightly returns the commands of schism in the jobs hunt and merge of each nightly workflow.
func nightly(t *testing.T) (all []map[string]string) {
	type job struct {
		Script any
		Steps  []struct{ Run string }
	}
	for _, path := range workflowFiles(t) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var file struct {
			Jobs        map[string]job
			Hunt, Merge job
		}
		if err := yaml.Unmarshal(text, &file); err != nil {
			t.Fatal(err)
		}
		commands := make(map[string]string)
		for name, j := range map[string]job{"hunt": file.Hunt, "merge": file.Merge} {
			if script, ok := j.Script.([]any); ok {
				commands[name] = script[0].(string)
			}
			for _, step := range file.Jobs[name].Steps {
				if strings.HasPrefix(step.Run, "bin/schism") {
					commands[name] = step.Run
				}
			}
		}
		if len(commands) == 2 {
			all = append(all, commands)
		}
	}
	return all
}

// The commands of both workflows run as they stand, but for a moment. One shard gets lost.
func TestDocs_Nightly(t *testing.T) {
	workflows, schism := nightly(t), testenv.Schism(t)
	if len(workflows) != 2 {
		t.Fatalf("docs/workflows has %d nightly workflows", len(workflows))
	}
	for _, commands := range workflows {
		dir := t.TempDir()
		err := errors.Join(os.Mkdir(dir+"/bin", 0o755), os.Mkdir(dir+"/shards", 0o755),
			os.Symlink(schism, dir+"/bin/schism"),
			os.WriteFile(dir+"/db.yaml", []byte("{name: db, cluster: {runtime: process}}"), 0o644))
		if err != nil {
			t.Fatal(err)
		}
		run := func(job string, shard int) (string, error) {
			cmd := exec.Command("sh", "-c", strings.NewReplacer("30m", "1ms", "${{ matrix.shard }}", fmt.Sprint(shard),
				"${{ github.run_id }}", "21034567890").Replace(commands[job]))
			cmd.Dir, cmd.Env = dir, append(os.Environ(), fmt.Sprint("CI_NODE_INDEX=", shard), "CI_NODE_TOTAL=4",
				"CI_PIPELINE_ID=7", "GITHUB_STEP_SUMMARY=summary.md")
			out, err := cmd.CombinedOutput()
			return string(out), err
		}
		for shard := 1; shard <= 3; shard++ {
			if out, err := run("hunt", shard); err != nil || strings.Contains(out, "begins from nothing") {
				t.Fatalf("%v\n%s", err, out)
			}
			_ = os.Rename(dir+"/shard", fmt.Sprint(dir, "/shards/shard-", shard)) // GitHub's artifacts do that
		}
		out, err := run("merge", 0)
		junit, unread := os.ReadFile(filepath.Join(dir, "results.xml"))
		_, noPage := os.Stat(filepath.Join(dir, "hunt/index.html"))
		if fmt.Sprint(err) != "exit status 2" || cmp.Or(unread, noPage) != nil ||
			!strings.Contains(string(junit), "This shard is missing: 4/4.") {
			t.Errorf("%v, %v\n%s\n%s", err, cmp.Or(unread, noPage), out, junit)
		}
	}
}
