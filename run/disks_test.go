package run

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/run/runtest"
	"schism/scenario"
	"schism/systems/raftkv"
	"schism/targetnode/raft"
	"schism/targetnode/storage"
)

// The tester must find the same last record in a log as the store, whatever the store wrote last.
// To compare, the test changes a byte of that record: the store must then report exactly this
// record as damaged.
func TestLastRecord(t *testing.T) {
	dir, small := t.TempDir(), storage.Options{Identity: "n1", SegmentSize: 512}
	l, _, err := storage.Open(storage.OS{}, dir, small)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	target := raftkv.New()
	if r, err := target.LastRecord(newestLog(t, dir)); err == nil {
		t.Errorf("a new log has its last record at %d", r.Offset)
	}
	fresh, segments := 0, make(map[string]bool)
	for i := 1; i <= 60; i++ {
		if i%7 == 0 {
			l.Append(&raft.HardState{Term: raft.Term(i), Vote: 2}, nil)
		}
		l.Append(nil, []raft.Entry{{Index: raft.Index(i), Term: raft.Term(i), Data: []byte(strings.Repeat("x", i%19))}})
		if i%10 == 0 {
			l.Append(&raft.HardState{Term: raft.Term(i + 1)}, nil)
		}
		if err := l.Sync(); err != nil {
			t.Fatal(err)
		}
		segments[newestName(t, dir)] = true
		content := newestLog(t, dir)
		r, err := target.LastRecord(content)
		if err != nil {
			fresh++ // the segment is new
			continue
		}
		content[r.Byte] ^= 1
		damaged, name := t.TempDir(), newestName(t, dir)
		if err := os.CopyFS(damaged, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(damaged, name), content, 0o644); err != nil {
			t.Fatal(err)
		}
		var damage *storage.DamageError
		if _, _, err := storage.Open(storage.OS{}, damaged, small); !errors.As(err, &damage) || damage.Offset != r.Offset ||
			filepath.Base(damage.File) != name {
			t.Fatalf("after %d entries %s is damaged at %d, and the store says %v", i, name, r.Offset, err)
		}
		torn := append(content[:r.Offset:r.Offset], content[r.Offset:r.Byte]...)
		if before, err := target.LastRecord(torn); err == nil && before.Offset >= r.Offset {
			t.Errorf("a record that is torn at %d counts as whole", r.Byte)
		}
	}
	if len(segments) < 3 || fresh > len(segments) {
		t.Errorf("%d segments, %d of them without a record", len(segments), fresh)
	}
}

func newestName(t *testing.T, dir string) string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	name := raftkv.New().NewestLog(names)
	if name == "" {
		t.Fatalf("no log among %v", names)
	}
	return name
}

func newestLog(t *testing.T, dir string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, newestName(t, dir)))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestNewestLog(t *testing.T) {
	r := raftkv.New()
	if got := r.NewestLog([]string{"0000000000000009.wal", "LOCK", "000000000000000a.wal", "snapshot",
		"z.wal"}); got != "000000000000000a.wal" {
		t.Errorf("the newest is %q", got)
	}
	if got := r.NewestLog([]string{"LOCK", "snapshot"}); got != "" {
		t.Errorf("the newest of no logs is %q", got)
	}
	for _, content := range [][]byte{nil, make([]byte, 19), make([]byte, 4096), []byte(strings.Repeat("\xff", 4096))} {
		if last, err := r.LastRecord(content); err == nil {
			t.Errorf("%d bytes that are no log contain a record at %d", len(content), last.Offset)
		}
	}
}

// A real node with a damaged log refuses to start, and names the file and the position. The run is
// valid without that node, but only if the scenario requires the refusal.
func TestCorruptTail(t *testing.T) {
	runtest.OnEachRuntime(t, func(t *testing.T, runtime string) {
		if runtime == "docker" {
			testenv.Need(t, "slow", nil)
		}
		const file = "../configs/zoo/corrupt-tail-keeps-voting-off.yaml"
		dir, h := asExpected(t, file, runtime)
		wantRefusal(t, h)
		wantVacuous(t, dir, loadScenario(t, file, "require.refused=[]"))
	})
}

// With the defect, the node starts, and writes that it had acknowledged are lost. If the scenario
// requires a refusal, and no check finds the loss, the run is vacuous.
func TestCorruptTail_Truncated(t *testing.T) {
	clustertest.Parallel(t)
	const file = "../configs/zoo/corrupt-tail-keeps-voting.yaml"
	dir, h := asExpected(t, file, "process")
	if len(h.Refusals) != 0 {
		t.Errorf("with the defect: %+v", h.Refusals)
	}
	wantVacuous(t, dir, loadScenario(t, file, "require.refused=[n2]", "checks=[final-reads]", "expect={verdict: valid}"))
}

// wantRefusal wants one log to be damaged, and its node to say where.
func wantRefusal(t *testing.T, h *history.History) {
	t.Helper()
	var damaged []history.FaultLife
	for _, f := range h.Faults {
		if f.F == "corrupt-tail" {
			damaged = append(damaged, f)
		}
	}
	if len(damaged) != 1 || len(h.Refusals) != 1 {
		t.Fatalf("%d logs were damaged, and %d nodes refused", len(damaged), len(h.Refusals))
	}
	r := h.Refusals[0]
	for _, want := range []string{r.File + ", offset ", "does not match its checksum", "it does not start"} {
		if r.Node != "n2" || !strings.Contains(r.Said, want) {
			t.Errorf("%s said %q, want %q", r.Node, r.Said, want)
		}
	}
	if proof := strings.Join(damaged[0].Proof, "\n"); !strings.Contains(proof, r.File+" of n2 now has") {
		t.Errorf("the proof of the damage is %q", proof)
	}
}

func asExpected(t *testing.T, path, runtime string) (history.RunDir, *history.History) {
	t.Helper()
	outcome, h := mustRun(t.Context(), t, loadScenario(t, path), options(t, runtime))
	if !outcome.Result.AsExpected {
		t.Errorf("%s: not as expected: %v", path, outcome.Result.Why)
	}
	return outcome.Dir, h
}

// wantVacuous judges a run by the requirements of another scenario, which n2 must fail to meet.
func wantVacuous(t *testing.T, dir history.RunDir, s *scenario.Scenario) {
	t.Helper()
	text, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(dir.Scenario(), text, 0o644); err != nil {
		t.Fatal(err)
	}
	r, err := Check(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	wantVerdict(t, r, checker.Vacuous, "n2")
}
