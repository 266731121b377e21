package disk

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"

	"schism/cluster"
	"schism/internal/lazy"
	"schism/internal/logline"
	"schism/internal/wait"
)

// calls counts the calls of programs, and holds them at a trap.
type calls struct {
	mu     sync.Mutex
	trap   cluster.DiskTrap
	caught *hold             // nil: the trap has caught nothing yet
	failed cluster.DiskCall  // the first call that a trap with Fail has refused
	counts map[string]int    // by the kind of the call
	globs  map[string]string // of recent files
}

// hold is a trap that has caught a call.
type hold struct {
	call     cluster.DiskCall
	over     context.Context // ends when the calls go on
	release  context.CancelFunc
	poll     time.Duration // how often a held call looks whether its process is killed
	replaced atomic.Bool   // by a trap that makes calls fail or hang, which the held calls must pass too
}

const quickPoll, slowPoll = 2 * time.Millisecond, 20 * time.Millisecond

// These limit the counts, so that they fit into one message of an agent.
const mostKinds, longestKind = 100, 200

// Trap holds the next call that fits t. Without Hang, it also holds all calls after it; writes only
// after a write. It releases what an earlier trap holds.
func (d *Disk) Trap(t cluster.DiskTrap) {
	c := &d.calls
	c.mu.Lock()
	defer c.mu.Unlock()
	held := c.caught
	c.trap, c.caught, c.failed = t, nil, cluster.DiskCall{}
	if held != nil {
		held.replaced.Store(t.Fail > 0 || t.Hang)
		held.release()
	}
}

// spared returns how many bytes of a write at an offset succeed, even if the trap makes it fail.
func (c *calls) spared(offset int64) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.trap.Partial || c.failed.Failed == c.trap.Fail {
		return 0
	}
	return int(-offset & (pageSize - 1))
}

// Held returns the call that the trap has caught, unless it has let the calls go on, or the first
// one that it has refused.
func (d *Disk) Held() cluster.DiskCall {
	c := &d.calls
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.caught == nil || c.caught.over.Err() != nil {
		return c.failed
	}
	return c.caught.call
}

// Count counts the calls since the last count, by their kind.
func (d *Disk) Count() (counts map[string]int) {
	c := &d.calls
	c.mu.Lock()
	defer c.mu.Unlock()
	counts, c.counts = c.counts, nil
	return counts
}

// call executes do, which is a call of a program. Its paths are relative to the root of the disk.
//
// A trap after a call also holds it before, and executes it when its process is killed. The process
// cannot see the difference. But its other threads could see a rename that the disk has done and
// the kernel does not know of.
func (d *Disk) call(ctx context.Context, name, file, to string, do func() syscall.Errno) syscall.Errno {
	call := cluster.DiskCall{Name: name, File: inData(file), To: inData(to)}
	if call.File == "" || d.changing.Load() {
		return do()
	}
	switch h, after, fails := d.calls.arrive(call); {
	case fails:
		return syscall.EIO
	case h != nil && killed(ctx, h.over, h.poll) && !after:
		return syscall.EINTR
	case h != nil && h.replaced.Load():
		return d.call(ctx, name, file, to, do)
	}
	return do()
}

// inData returns a path relative to the data directory, or "" if it is outside.
func inData(file string) string {
	if rest, ok := strings.CutPrefix(file+"/", "data/"); ok {
		return path.Clean(rest)
	}
	return ""
}

// arrive counts a call, and returns what holds it, or nil. after means that it must take effect.
func (c *calls) arrive(call cluster.DiskCall) (h *hold, after, fails bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	kind := call.Name + " " + c.glob(call.File)
	if c.counts == nil {
		c.counts = make(map[string]int)
	}
	if c.counts[kind] > 0 || len(c.counts) < mostKinds && len(kind) <= longestKind {
		c.counts[kind]++
	}
	t := c.trap
	if call.Name == cluster.CallWrite && t.Call != call.Name { // it leaves more for a power loss to tear
		return nil, false, false
	}
	if c.caught != nil && !t.Hang {
		return c.caught, false, false
	}
	if c.caught != nil || t.Call != call.Name ||
		t.Files != "" && !matches(t.Files, call.File) && (call.To == "" || !matches(t.Files, call.To)) {
		return nil, false, false
	}
	if t.Skip > 0 {
		c.trap.Skip--
		return nil, false, false
	}
	if t.Fail > 0 {
		if fails = c.failed.Failed < t.Fail; fails {
			c.failed = cmp.Or(c.failed, call)
			c.failed.Failed++
		}
		return nil, false, fails
	}
	c.caught = &hold{call: call, poll: slowPoll}
	c.caught.over, c.caught.release = context.WithCancel(context.Background())
	if !t.Hang { // a kill is about to come
		c.caught.poll = quickPoll
		time.AfterFunc(cluster.LongestHold, c.caught.release)
	}
	return c.caught, t.After, false
}

// glob returns the kind of a file. Finding that anew would take as long as a write.
func (c *calls) glob(file string) string {
	if c.globs == nil || len(c.globs) > mostKinds {
		c.globs = make(map[string]string)
	}
	if c.globs[file] == "" {
		c.globs[file] = logline.Glob(file)
	}
	return c.globs[file]
}

// matches reports whether the end of a path fits a pattern.
func matches(pattern, file string) bool {
	parts := strings.Split(file, "/")
	end := parts[max(0, len(parts)-1-strings.Count(pattern, "/")):]
	ok, _ := path.Match(pattern, path.Join(end...)) // a wrong pattern matches nothing
	return ok
}

// killed waits until over ends, or until the caller of the call with ctx is killed.
//
// A thread cannot end before its call has an answer. The kernel does send an interrupt, but only
// for the first signal of any kind. So killed looks at the thread itself.
func killed(ctx, over context.Context, poll time.Duration) bool {
	caller, _ := fuse.FromContext(ctx)
	for over.Err() == nil {
		wait.For(over, poll)
		if caller != nil && dying(caller.Pid) {
			return true
		}
	}
	return false
}

var pendingSignals = lazy.Regexp(`(?m)^(?:SigPnd|ShdPnd):\s*[0-9a-f]*([0-9a-f]{8})$`)

// dying reports whether a thread has got SIGKILL.
func dying(thread uint32) bool {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", thread)) // without it, the hold ends at its limit
	for _, m := range pendingSignals().FindAllSubmatch(status, -1) {
		if set, _ := strconv.ParseUint(string(m[1]), 16, 32); set&(1<<(syscall.SIGKILL-1)) != 0 {
			return true
		}
	}
	return false
}
