package disk

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"schism/cluster"
	"schism/internal/testenv"
)

// A process that is killed while it tests its own disk must end.
func TestKilledInTest(t *testing.T) {
	if places := filepath.SplitList(os.Getenv("SCHISM_TEST_DISK")); len(places) == 2 {
		d, err := Mount(places[0], places[1])
		if err != nil {
			t.Fatal(err)
		}
		d.used.Store(true)
		d.Fail(cluster.DiskFault{Slow: time.Hour})
		t.Fatal(d.Test())
	}
	testenv.Need(t, "fuse", Available())
	folder, point := t.TempDir(), t.TempDir()
	server := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestKilledInTest$")
	server.Env = append(os.Environ(), "SCHISM_TEST_DISK="+folder+":"+point)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	for began := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		if text, _ := os.ReadFile(filepath.Join(folder, "live", "test")); len(text) > 0 {
			break
		}
		if time.Since(began) > time.Minute {
			t.Fatal("the test of the disk has written nothing")
		}
	}
	if err := server.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	rescue := time.AfterFunc(20*time.Second, func() { _ = unix.Unmount(point, unix.MNT_FORCE) })
	_ = server.Wait() // it was killed
	if !rescue.Stop() {
		t.Error("the killed process waited for its own disk")
	}
	if err := Release(point); err != nil {
		t.Error(err)
	}
}
