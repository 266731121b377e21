package disk

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// apart calls do, which uses a disk that this process serves, on a thread without the connections
// of the process. do must close what it opens.
//
// Not even SIGKILL ends a thread that waits for an answer of FUSE; only the end of the connection
// does. If that thread had the connection open itself, a killed process would stay for ever.
func apart(do func() error) error {
	return OnSpareThread(unix.CLONE_FILES, func() error {
		if last := lastOfPoller(); last > 0 { // a hunt has a thousand others
			_ = unix.CloseRange(uint(last+1), math.MaxUint32, 0) // before Linux 5.9, the loop closes them
		}
		const open = "/proc/thread-self/fd"
		entries, err := os.ReadDir(open)
		if err != nil {
			return err
		}
		for _, e := range entries {
			fd, _ := strconv.Atoi(e.Name())
			is, _ := os.Readlink(filepath.Join(open, e.Name())) // that of ReadDir is gone
			// A copy of a socket or a pipe would keep it open after another thread has closed it.
			shared := strings.HasPrefix(is, "socket:") || strings.HasPrefix(is, "pipe:")
			if is == "/dev/fuse" || shared && fd > unix.Stderr {
				_ = unix.Close(fd) // it is closed also after an error
			}
		}
		return do()
	})
}

// lastOfPoller returns the highest file descriptor of Go's poller, which every thread needs, or 0.
var lastOfPoller = sync.OnceValue(func() (last int) {
	const open = "/proc/self/fd"
	entries, _ := os.ReadDir(open)
	for _, e := range entries {
		fd, _ := strconv.Atoi(e.Name())
		if is, _ := os.Readlink(filepath.Join(open, e.Name())); strings.HasPrefix(is, "anon_inode:[event") {
			last = max(last, fd)
		}
	}
	return last
})

// OnSpareThread calls do on a thread that ends afterwards. own says, as for unshare(2), what the
// thread does not share with the others.
func OnSpareThread(own int, do func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread()            // a thread that stays locked ends with its goroutine
		if unix.Gettid() == os.Getpid() { // but the first one cannot, and /proc/self shows it
			defer runtime.UnlockOSThread()
			done <- OnSpareThread(own, do)
		} else if err := unix.Unshare(own); err != nil {
			done <- fmt.Errorf("unshare: %w", err)
		} else {
			done <- do()
		}
	}()
	return <-done
}
