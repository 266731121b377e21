package disk

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
)

// trapped runs a script on a disk until a trap holds one of its calls.
func trapped(t *testing.T, d *Disk, trap cluster.DiskTrap, script string) *exec.Cmd {
	t.Helper()
	d.Trap(trap)
	cmd := exec.Command("sh", "-ec", `cd "$0"; `+script, d.Data()) // not with cmd.Dir: see Disk
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	awaitHeld(t, d)
	return cmd
}

func awaitHeld(t *testing.T, d *Disk) {
	t.Helper()
	for began := time.Now(); d.Held() == (cluster.DiskCall{}); time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the trap has caught no call within a minute")
		}
	}
}

func textOf(d *Disk, name string) string {
	text, err := os.ReadFile(filepath.Join(d.Data(), name))
	if err != nil {
		return "gone"
	}
	return string(text)
}

func TestTrap_Kill(t *testing.T) {
	const prepare = "mkdir sub; printf old >sub/f; printf x >other; sync other sub/f; "
	for _, c := range []struct{ call, script, held, after string }{
		{"fsync", "printf new 1<>sub/f; exec sync other sub/f", "fsync of sub/f", "new"},
		{"rename", "exec mv other sub/f", "rename of other to sub/f", "x"},
		{"truncate", "exec truncate -s 1 other sub/f", "truncate of sub/f", "o"},
		{"unlink", "exec rm other sub/f", "unlink of sub/f", "gone"},
		{"write", "printf new 1<>sub/f", "write of sub/f", "new"},
	} {
		for after, want := range map[bool]string{false: "old", true: c.after} {
			d := newDisk(t)
			if out, err := exec.Command("sh", "-ec", `cd "$0"; `+prepare, d.Data()).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			cmd := trapped(t, d, cluster.DiskTrap{Call: c.call, Files: "s*/f", After: after}, c.script)
			_ = cmd.Process.Signal(syscall.SIGCONT) // other signals do not end the hold
			_, _ = cmd.Process.Kill(), cmd.Wait()
			if got := d.Held().String(); got != c.held { // so it ended before the hold did
				t.Errorf("the disk holds the %s, want the %s", got, c.held)
			}
			if d.Trap(cluster.DiskTrap{}); c.call == "fsync" {
				losePower(t, d)
			}
			if got := textOf(d, "sub/f"); got != want {
				t.Errorf("%s, after: %t: the file is %q, want %q", c.call, after, got, want)
			}
		}
	}
}

// A kill alone can leave a file empty, or with half of a record.
func TestTrap_UnfinishedFile(t *testing.T) {
	for want, trap := range map[string]cluster.DiskTrap{
		"gone": {Call: "create"}, "": {Call: "create", After: true}, "head": {Call: "write", After: true},
	} {
		d := newDisk(t)
		cmd := trapped(t, d, trap, "exec >f; printf head; printf body")
		_, _ = cmd.Process.Kill(), cmd.Wait()
		if d.Trap(cluster.DiskTrap{}); textOf(d, "f") != want {
			t.Errorf("%+v: the file is %q, want %q", trap, textOf(d, "f"), want)
		}
	}
}

func TestTrap_Skip(t *testing.T) {
	d := newDisk(t)
	cmd := trapped(t, d, cluster.DiskTrap{Call: "fsync", Files: "f*", Skip: 2}, "touch f1 g f2 f3; sync f1 g f2 f3")
	if got := d.Held().File; got != "f3" {
		t.Errorf("the disk holds the fsync of %s, want f3", got)
	}
	d.Trap(cluster.DiskTrap{})
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

func TestTrap_Release(t *testing.T) {
	d := newDisk(t)
	cmd := trapped(t, d, cluster.DiskTrap{Call: "rename"}, "printf x >a-1; mv a-1 b; sync . b")
	if seen, err := d.Test(); err != nil || seen.Error != "" || d.Held().Name == "" {
		t.Errorf("the test of the disk had to wait, or failed: %+v, %v", seen, err)
	}
	d.Trap(cluster.DiskTrap{})
	if err := cmd.Wait(); err != nil || textOf(d, "b") != "x" {
		t.Errorf("the script did not go on: %v", err)
	}
	want := map[string]int{"create a*": 1, "write a*": 1, "rename a*": 1, "fsync .": 1, "fsync b": 1}
	if got := d.Count(); !maps.Equal(got, want) {
		t.Errorf("counted %v, want %v", got, want)
	}
}

func TestTrap_HeldCallFails(t *testing.T) {
	d := newDisk(t)
	cmd := trapped(t, d, cluster.DiskTrap{Call: "rename"}, "printf x >a; mv a b || mv a c")
	d.Trap(cluster.DiskTrap{Call: "rename", Fail: 1})
	if err := cmd.Wait(); err != nil || textOf(d, "c") != "x" {
		t.Errorf("the first rename did not fail, or the second did too: %v", err)
	}
	if got, want := d.Held(), (cluster.DiskCall{Name: "rename", File: "a", To: "b", Failed: 1}); got != want {
		t.Errorf("the disk reports %+v, want %+v", got, want)
	}
}

// The call that hangs may be one that was held before. Others pass it, even of the same kind.
func TestTrap_Hang(t *testing.T) {
	d := newDisk(t)
	cmd := trapped(t, d, cluster.DiskTrap{Call: "fsync"}, "printf x >a; sync a; touch after")
	d.Trap(cluster.DiskTrap{Call: "fsync", Hang: true})
	awaitHeld(t, d)
	other := exec.Command("sh", "-ec", `cd "$0"; printf y >b; sync b; mv b c`, d.Data())
	if out, err := other.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	if got := d.Held().String(); got != "fsync of a" || textOf(d, "after") != "gone" {
		t.Errorf("the disk holds the %s, and the file after it is %q", got, textOf(d, "after"))
	}
	d.Trap(cluster.DiskTrap{})
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
	if losePower(t, d); textOf(d, "a") != "x" {
		t.Errorf("the late fsync has saved %q", textOf(d, "a"))
	}
}

// A write within its page succeeds. The next one fills the page, and then fails.
func TestTrap_PartialWrite(t *testing.T) {
	d := newDisk(t)
	f, err := os.OpenFile(filepath.Join(d.Data(), "log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const size = 1500
	for i, want := range []int{size, size, pageSize - 2*size, size} {
		if n, err := f.Write(make([]byte, size)); n != want || (err == nil) != (want == size) {
			t.Fatalf("write %d took %d bytes, want %d: %v", i+1, n, want, err)
		}
		if i == 0 {
			d.Trap(cluster.DiskTrap{Call: "write", Fail: 2, Partial: true})
		}
	}
	if got := len(textOf(d, "log")); got != pageSize+size {
		t.Errorf("the log has %d bytes", got)
	}
}

// A torn power loss leaves each page old or new, and of appended data a beginning.
func TestTear(t *testing.T) {
	d := newDisk(t)
	fill := func(c string, size int) []byte { return bytes.Repeat([]byte(c), size) }
	write := func(name string, flags int, text []byte) {
		f, err := os.OpenFile(filepath.Join(d.Data(), name), os.O_CREATE|os.O_WRONLY|flags, 0o644)
		if err == nil {
			defer f.Close()
			_, err = f.Write(text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	const old, more = 3*pageSize + 100, 5 * pageSize
	mixed, cut := false, false
	for seed := range uint64(6) {
		for _, name := range []string{"in-place", "appended", "replaced"} {
			write(name, os.O_TRUNC|os.O_SYNC, fill("o", old))
		}
		write("in-place", 0, fill("n", old))
		write("appended", os.O_APPEND, fill("n", more))
		write("replaced", os.O_TRUNC, fill("n", more))
		if _, err := d.Change(cluster.DiskChange{Do: cluster.LosePowerTorn, Seed: seed}); err != nil {
			t.Fatal(err)
		}
		got := []byte(textOf(d, "in-place"))
		for at := 0; at < old; at += pageSize {
			if page := got[at:min(at+pageSize, old)]; len(got) != old || len(bytes.Trim(page, string(page[:1]))) > 0 {
				t.Errorf("seed %d: the page at %d of %d is neither old nor new", seed, at, len(got))
			}
		}
		mixed = mixed || bytes.Contains(got, []byte("on"))
		got = []byte(textOf(d, "appended"))
		if len(got) < old || !bytes.HasPrefix(append(fill("o", old), fill("n", more)...), got) {
			t.Errorf("seed %d: the %d bytes of the log are not its beginning", seed, len(got))
		}
		cut = cut || old < len(got) && len(got) < old+more
		if got = []byte(textOf(d, "replaced")); !bytes.HasPrefix(fill("n", more), got) {
			t.Errorf("seed %d: the truncated file has old content", seed)
		}
	}
	if !mixed || !cut {
		t.Errorf("a file had old and new pages: %t; a log was cut: %t", mixed, cut)
	}
}
