package draw

import (
	"errors"
	"regexp"
	"testing"
	"time"

	"schism/run/internal/census"
)

// withCalls returns the lessons of a system that elects leaders, and often makes some calls.
func withCalls(calls ...string) Lessons {
	l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: time.Second}}
	for _, call := range calls {
		l.Moments = append(l.Moments, Moment{Call: call, Count: 1000, Runs: 1, Causes: []census.Cause{{}}, After: true})
	}
	return l
}

// stepsOf returns the steps that a recipe writes for three nodes of etcd, on one line.
func stepsOf(t *testing.T, recipe string, l Lessons) string {
	s := surveyed(t, "name: etcd\ncluster: {system: etcd, nodes: 3}")
	return inLine(byRecipe(t, s, recipe, l, 1).Nemesis[0].Steps...)
}

func TestFullFiles(t *testing.T) {
	const next = `create, files: wal/\*, hit: 1[^;]*; `
	for _, c := range []struct{ recipe, call, want string }{
		{"full-files", "fsync state", `after: ` + next + `kill.*before: ` + next + `disk-error.*after: unlink.*` +
			`slow-disk.*after: ` + next + `wait[^;]*; power-loss: all`},
		{"across-files", "truncate wal/*.log", next + `partition.*after: truncate, files: wal/\*.*after: unlink`},
		{"across-files", "truncate state", next + `partition.*after: rename, files: wal/\*`},
	} {
		got := stepsOf(t, c.recipe, withCalls("write state", "write wal/*.log", c.call))
		if !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("after %s, the steps of %s are %s", c.call, c.recipe, got)
		}
	}
}

// Without numbered files, the large values would only cost time.
func TestFullFiles_OneFile(t *testing.T) {
	l := withCalls("write raft.db", "fsync raft.db")
	l.Moments = append(l.Moments, Moment{Call: "write snapshots/*.tmp", Count: 3, Runs: 1, After: true})
	if _, err := tryRecipe(t, surveyed(t, store), "full-files", l, 1); !errors.Is(err, ErrUnfit) {
		t.Errorf("the recipe applies to a system with one file: %v", err)
	}
}

// A follower gets a snapshot only after two of the leader's, and shows its loss only when it leads.
func TestCompactions_PowerLoss(t *testing.T) {
	const want = `maintain[^;]*; wait[^;]*; maintain[^;]*; kill: all[^;]*; (until[^;]*; |wait[^;]*; )*` +
		`power-loss: nodes of [^;]*; ([^k][^;]*; )*transfer: nodes of`
	if got := stepsOf(t, "compactions", withCalls()); !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("the steps are %s", got)
	}
}
