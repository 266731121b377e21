package run

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/history"
	"schism/run/internal/health"
	"schism/workload"
)

// While the disk hangs, the user still sees each line, and no caller waits. Afterwards the log has
// all lines.
func TestRunLog_DiskHangs(t *testing.T) {
	path := filepath.Join(t.TempDir(), "schism.log")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	disk, err := os.OpenFile(path, os.O_RDWR, 0) // until it is read, writes hang after 64 KiB
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	var people strings.Builder
	log, err := openLog(path, &people)
	if err != nil {
		t.Fatal(err)
	}
	const lines = 2000
	long := strings.Repeat("x", 100)
	for i := range lines {
		log.Printf("%d %s", i, long)
	}
	if n := strings.Count(people.String(), "\n"); n != lines {
		t.Errorf("the user saw %d of %d lines", n, lines)
	}
	for began := time.Now(); log.spool.Hang() < 10*time.Millisecond; time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the log does not notice that its disk hangs")
		}
	}
	closed := make(chan error, 1)
	go func() { closed <- log.Close() }()
	read := bufio.NewScanner(disk)
	for i := 0; i < lines && read.Scan(); i++ {
		if !strings.HasSuffix(read.Text(), long) {
			t.Fatalf("line %d is %q", i, read.Text())
		}
	}
	if err := <-closed; err != nil {
		t.Error(err)
	}
}

// At the end of a run, clients read the keys that they have used, and no others.
func TestTally_UsedKeys(t *testing.T) {
	rec, err := history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	counts := newTally(rec, new(health.Service))
	for i, op := range []workload.Op{
		{F: history.Write, Key: "y", Value: history.Int(1)},
		{F: history.Txn, Value: history.Value(`[["r","b",null],["append","a",1]]`)},
		{F: history.Read, Key: "y", Value: history.Nil},
	} {
		if _, err := workload.Do(counts, new(heard), history.Process(i), "n1", op, time.Second); err != nil {
			t.Fatal(err)
		}
	}
	if got := counts.used(); !slices.Equal(got, []string{"a", "b", "y"}) {
		t.Errorf("used: %v", got)
	}
}

// By this lock, `schism serve` knows that a run goes on.
func TestRunLog_IsLocked(t *testing.T) {
	path := filepath.Join(t.TempDir(), "schism.log")
	l, err := openLog(path, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	other, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if err := syscall.Flock(int(other.Fd()), syscall.LOCK_SH|syscall.LOCK_NB); err != syscall.EWOULDBLOCK {
		t.Errorf("a second lock: %v", err)
	}
}
