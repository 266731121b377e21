package disk

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"

	"schism/cluster"
)

// Fail gives the disk exactly this fault.
func (d *Disk) Fail(f cluster.DiskFault) { d.fault.Store(&f) }

// need is what an operation needs from the disk.
type need int

// space means that the operation does not work on a full disk.
const space need = 1

// refuses returns the error with which the disk answers an operation, or 0.
func (d *Disk) refuses(needs need) syscall.Errno {
	switch fault := d.fault.Load(); {
	case d.changing.Load():
		return 0
	case fault.Broken:
		return syscall.EIO
	case fault.Full && needs == space:
		return syscall.ENOSPC
	}
	return 0
}

// sync executes an fsync. If it fails, the next one does not save the same data, as on Linux: the
// kernel forgets which of them never reached the disk. Direct writes are already in the cache of
// the device, so the next fsync does save them.
func (d *Disk) sync(ctx context.Context, n *node, f fusefs.FileHandle) syscall.Errno {
	errno := d.call(ctx, cluster.CallFsync, n.Path(nil), "", func() syscall.Errno {
		if d.killedWhileSlow(ctx) {
			return syscall.EINTR
		}
		errno := d.refuses(0)
		if errno == 0 {
			d.save(n, f)
		}
		return errno
	})
	if errno == syscall.EIO {
		d.mu.Lock()
		defer d.mu.Unlock()
		if ino := n.StableAttr().Ino; d.dirty[ino] != nil && !d.dirty[ino].direct {
			delete(d.dirty, ino)
			d.forgot = true
		}
	}
	return errno
}

// killedWhileSlow delays an fsync, and reports whether its caller was killed meanwhile. Such an
// fsync must save nothing: a power loss waits for the end of the process, and would come too late.
func (d *Disk) killedWhileSlow(ctx context.Context) bool {
	slow := d.fault.Load().Slow
	if slow == 0 || d.changing.Load() {
		return false
	}
	over, cancel := context.WithTimeout(context.Background(), slow)
	defer cancel()
	return killed(ctx, over, slowPoll)
}

// Test writes and fsyncs a file beside the data, and removes it.
func (d *Disk) Test() (seen cluster.DiskTest, err error) {
	if !d.used.Load() {
		return seen, errUnused
	}
	err = apart(func() error {
		seen = d.test()
		return nil
	})
	return seen, err
}

// test times only the fsync. On a busy machine, the calls before it take several times as long.
func (d *Disk) test() (seen cluster.DiskTest) {
	path := filepath.Join(d.point, "test")
	f, err := os.Create(path)
	if err == nil {
		defer os.Remove(path)
		defer f.Close()
		_, err = f.WriteString("test")
	}
	if err == nil {
		began := time.Now()
		err = f.Sync()
		seen.Took = time.Since(began)
	}
	if errno := syscall.Errno(0); errors.As(err, &errno) {
		seen.Error = errno.Error()
	} else if err != nil {
		seen.Error = err.Error()
	}
	return seen
}
