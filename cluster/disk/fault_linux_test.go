package disk

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
)

// A disk that takes no writes can still be damaged and lose its power, and keeps its fault.
func TestChange_DuringFault(t *testing.T) {
	for _, fault := range []cluster.DiskFault{{Full: true}, {Broken: true}} {
		d := newDisk(t)
		file := filepath.Join(d.Data(), "log")
		if err := os.WriteFile(file, []byte("written"), 0o600); err != nil {
			t.Fatal(err)
		}
		d.Fail(fault)
		for _, change := range []cluster.DiskChange{{Do: cluster.FlipBits, Files: "log"}, {Do: cluster.LosePower}} {
			if _, err := d.Change(change); err != nil {
				t.Errorf("%+v: %v", fault, err)
			}
			if seen, err := d.Test(); err != nil || seen.Error == "" {
				t.Errorf("%+v is over after %s: %+v, %v", fault, change.Do, seen, err)
			}
		}
	}
}

// A kill does not wait for a slow fsync, and that fsync saves nothing.
func TestSlow_Kill(t *testing.T) {
	d := newDisk(t)
	must(t, os.WriteFile(filepath.Join(d.Data(), "log"), []byte("old"), 0o600), syncPath(filepath.Join(d.Data(), "log")))
	d.Count()
	d.Fail(cluster.DiskFault{Slow: 20 * time.Second})
	writer := exec.Command("sh", "-ec", `cd "$0"; printf new 1<>log; exec sync log`, d.Data())
	must(t, writer.Start())
	for began := time.Now(); d.Count()["fsync log"] == 0; time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the script has not called fsync")
		}
	}
	_, _ = writer.Process.Kill(), writer.Wait()
	if losePower(t, d); textOf(d, "log") != "old" {
		t.Errorf("after the power loss, the file is %q", textOf(d, "log"))
	}
}

// A broken disk fails an msync. But a process that ends without one leaves no error for the next.
func TestBroken_MappedPage(t *testing.T) {
	for msync, fails := range map[int]bool{syscall.MS_SYNC: true, syscall.MS_ASYNC: false} {
		d := newDisk(t)
		file := filepath.Join(d.Data(), "cache")
		mapper := exec.Command(os.Args[0], asMapper, file, strconv.Itoa(msync))
		hold, errIn := mapper.StdinPipe()
		written, errOut := mapper.StdoutPipe()
		must(t, errIn, errOut, os.WriteFile(file, page(), 0o600), mapper.Start())
		_, err := io.ReadAll(written)
		d.Fail(cluster.DiskFault{Broken: true})
		must(t, err, hold.Close())
		if err := mapper.Wait(); (err != nil) != fails {
			t.Errorf("with the flags %d, the process ends with %v", msync, err)
		}
		d.Fail(cluster.DiskFault{})
		must(t, syncPath(file))
	}
}
