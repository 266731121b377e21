package run

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"schism/history"
	"schism/internal/testenv"
)

// smallDisk mounts a small file system for a test.
func smallDisk(t *testing.T, size string) string {
	t.Helper()
	testenv.NeedRoot(t)
	disk := t.TempDir()
	testenv.Need(t, "root", syscall.Mount("schism-test", disk, "tmpfs", 0, "size="+size))
	t.Cleanup(func() {
		if err := syscall.Unmount(disk, 0); err != nil {
			t.Error(err)
		}
	})
	return disk
}

// If there is no space for the result and the report, the verdict is still returned, and the old
// files stay.
func TestCheck_FullDisk(t *testing.T) {
	dir := history.RunDir(smallDisk(t, "1m"))
	recorded, err := os.ReadFile("../docs/format/valid.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for path, content := range map[string]string{dir.History(): string(recorded), dir.Scenario(): "name: full-disk\n"} {
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := Check(t.Context(), dir)
	if err != nil {
		t.Fatalf("with room on the disk: %v", err)
	}
	read := func() string {
		var all strings.Builder
		for _, name := range []string{"*.json*", "*.html*"} {
			paths, _ := filepath.Glob(filepath.Join(string(dir), name)) // the pattern is valid
			for _, path := range paths {
				text, err := os.ReadFile(path)
				fmt.Fprintln(&all, path, string(text), err)
			}
		}
		return all.String()
	}
	before := read()
	if err := os.WriteFile(filepath.Join(string(dir), "fill"), make([]byte, 2<<20), 0o644); !errors.Is(err,
		syscall.ENOSPC) {
		t.Fatalf("the disk is not full: %v", err)
	}
	got, err := Check(t.Context(), dir)
	if got == nil || got.Verdict != want.Verdict || !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("%+v, error %v; want the verdict %v, and an error that says that the disk is full", got, err, want.Verdict)
	}
	if after := read(); after != before {
		t.Errorf("the files were %s\nand are now %s", before, after)
	}
}

// If the disk fills up while the history is written, the run fails: there is no verdict, and the
// events recorded before can still be read.
func TestRun_FullDisk(t *testing.T) {
	dir := history.RunDir(filepath.Join(smallDisk(t, "64k"), "run"))
	synctest.Test(t, func(t *testing.T) {
		o := inMemory(t)
		o.Out = string(dir)
		outcome, err := Run(t.Context(), cutLeader(t, "workload.duration=1m"), o) // the full disk ends it earlier
		if err == nil || !strings.Contains(err.Error(), "no space left on device") {
			t.Fatalf("got %v and %+v, want an error about the full disk", err, outcome)
		}
	})
	if _, err := os.Stat(dir.Result()); err == nil {
		t.Error("the failed run has a result")
	}
	h, err := history.Load(dir.History())
	if err != nil {
		t.Fatalf("the events recorded before the disk was full cannot be read: %v", err)
	}
	if len(h.Operations) == 0 {
		t.Error("the recorded operations are lost")
	}
}
