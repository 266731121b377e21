package run

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/run/internal/observer"
)

// hangingDisk is a file or directory on a disk whose writes wait while the lock is held.
type hangingDisk struct {
	*fusefs.LoopbackNode
	hang *sync.RWMutex
}

func (d *hangingDisk) WrapChild(_ context.Context, child fusefs.InodeEmbedder) fusefs.InodeEmbedder {
	return &hangingDisk{child.(*fusefs.LoopbackNode), d.hang}
}

func (d *hangingDisk) Open(ctx context.Context, flags uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	f, how, errno := d.LoopbackNode.Open(ctx, flags)
	return d.open(f), how, errno
}

func (d *hangingDisk) Create(
	ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut,
) (*fusefs.Inode, fusefs.FileHandle, uint32, syscall.Errno) {
	node, f, how, errno := d.LoopbackNode.Create(ctx, name, flags, mode, out)
	return node, d.open(f), how, errno
}

func (d *hangingDisk) open(f fusefs.FileHandle) fusefs.FileHandle {
	if real, ok := f.(*fusefs.LoopbackFile); ok {
		return &hangingFile{real, d.hang}
	}
	return f
}

// hangingFile is an open file of a hangingDisk.
type hangingFile struct {
	*fusefs.LoopbackFile
	hang *sync.RWMutex
}

func (f *hangingFile) Write(ctx context.Context, data []byte, off int64) (written uint32, errno syscall.Errno) {
	f.hang.RLock()
	defer f.hang.RUnlock()
	return f.LoopbackFile.Write(ctx, data, off)
}

// PassthroughFd hides the one of LoopbackFile, with which the kernel would write past the disk.
func (f *hangingFile) PassthroughFd() (int, bool) { return 0, false }

// envDisk turns the test binary into the server of a disk that hangs. It has the folder with the
// content and the place where the disk is mounted.
const envDisk = "SCHISM_TEST_HANGING_DISK"

func init() {
	if folders := strings.Split(os.Getenv(envDisk), ":"); len(folders) == 2 {
		if err := serveHangingDisk(folders[0], folders[1]); err != nil {
			fmt.Println(err)
		}
		os.Exit(0)
	}
}

// serveHangingDisk serves the disk until its standard input ends. Each line there lets the disk
// hang, or go on.
func serveHangingDisk(content, path string) error {
	root, err := fusefs.NewLoopbackRoot(content)
	if err != nil {
		return err
	}
	hang := new(sync.RWMutex)
	server, err := fusefs.Mount(path, &hangingDisk{root.(*fusefs.LoopbackNode), hang}, &fusefs.Options{
		FsName: "schism-test", DisableXAttrs: true,
	})
	if err != nil {
		return err
	}
	fmt.Println(diskMounted)
	hangs := false
	for in := bufio.NewScanner(os.Stdin); in.Scan(); hangs = !hangs {
		if hangs {
			hang.Unlock()
		} else {
			hang.Lock()
		}
	}
	return server.Unmount()
}

const diskMounted = "mounted"

// mountHangingDisk mounts a disk for a test. The returned function lets it hang, or go on. Another
// process serves the disk: a process that forks must not wait for itself.
func mountHangingDisk(t *testing.T) (path string, toggle func()) {
	t.Helper()
	path = t.TempDir()
	server := exec.Command(os.Args[0])
	server.Env = append(os.Environ(), envDisk+"="+t.TempDir()+":"+path)
	orders, err := server.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	said := bufio.NewScanner(out)
	t.Cleanup(func() {
		orders.Close()
		for said.Scan() {
			t.Error(said.Text())
		}
		if err := server.Wait(); err != nil {
			t.Error(err)
		}
	})
	if said.Scan(); said.Text() != diskMounted {
		testenv.Need(t, "fuse", fmt.Errorf("cannot mount a disk that hangs: %s", said.Text()))
	}
	return path, func() { fmt.Fprintln(orders) }
}

// While the disk of the run directory hangs, the clients go on, and the fault lasts longer, because
// the nodes may hang, too.
func TestRun_DiskHangs(t *testing.T) {
	clustertest.Parallel(t)
	const length = 2 * time.Second
	disk, toggle := mountHangingDisk(t)
	o := options(t, "process")
	o.Out = filepath.Join(disk, "run")
	o.Progress = when{t: t, text: "links silent", do: func() {
		toggle()
		time.AfterFunc(length, toggle)
	}}
	// The nested step begins after the proof, so the hang meets the fault however long that takes.
	s := loadScenario(t, "../configs/raft/stale-read-local.yaml", "workload.rate=100/s", "workload.duration=1m",
		"workload.stop=after-faults", "nemesis=[{at: 1s, partition: [leader, rest], meanwhile: [{wait: 1s}]}]")
	if _, err := Run(t.Context(), s, o); err != nil {
		t.Fatal(err)
	}
	h, err := history.Load(history.RunDir(o.Out).History())
	if err != nil {
		t.Fatal(err)
	}
	var from, to time.Duration // of the longest hang
	for _, e := range h.Stalls {
		var s history.Stall
		if err := json.Unmarshal(e.Value, &s); err != nil {
			t.Fatal(err)
		}
		if e.Error == observer.DiskHung && s.For > to-from {
			from, to = e.At()-s.For, e.At()
		}
	}
	if to-from < length*3/4 {
		t.Fatalf("the disk hung for %v, and the history has the stalls %+v", length, h.Stalls)
	}
	asked := 0
	for _, op := range h.Operations {
		if op.CallTime > from+length/4 && op.CallTime < to {
			asked++
		}
	}
	if asked == 0 {
		t.Errorf("no client did anything from %v to %v, while the disk hung", from, to)
	}
	f := h.Faults[0]
	if want := time.Second + length*3/4; f.End-f.Active < want {
		t.Errorf("the fault was on from %v to %v, want at least %v", f.Active, f.End, want)
	}
}
