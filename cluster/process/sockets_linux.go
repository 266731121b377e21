package process

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// socketLister lists the sockets of the nodes. It needs no privileges.
type socketLister struct {
	apart     bool            // the nodes have network namespaces
	processes map[int]lineage // of the whole machine, at the last call
	listed    time.Time
	known     map[uint32]bool // the inodes that list has returned last
	buffer    [32 << 10]byte  // for the answers of the kernel
}

type lineage struct{ parent, group int }

// list returns the sockets of the nodes, whose first processes are roots, and the processor time
// that this took. With an error, it returns those that it could see. With onlyNew, it returns none
// if it has returned all of them before.
func (l *socketLister) list(roots map[int]string, onlyNew bool) (all []socket, cost time.Duration, err error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer func(began time.Duration) { cost = max(threadTime()-began, leastCost) }(threadTime())
	err = l.update()
	owners, news := make(map[uint32]string), !onlyNew // by inode
	for pid := range l.processes {
		node := l.nodeOf(pid, roots)
		if node == "" {
			continue
		}
		failed := socketsOf(pid, func(inode uint32) { owners[inode], news = node, news || !l.known[inode] })
		if errors.Is(failed, fs.ErrPermission) { // other errors come from processes that have ended
			err = failed
		}
	}
	if l.apart {
		return acrossNamespaces(roots, owners), 0, err
	}
	if !news {
		return nil, 0, err
	}
	l.known = make(map[uint32]bool)
	failed := diagnose(l.buffer[:], func() bool { return len(l.known) == len(owners) }, func(s socket) {
		if s.node = owners[s.inode]; s.node != "" {
			all, l.known[s.inode] = append(all, s), true
		}
	})
	return all, 0, cmp.Or(err, failed)
}

// acrossNamespaces returns the connections over Unix sockets between nodes with namespaces. Nothing
// else gets around their rules. Both ends of such a connection are in the namespace that dialled.
func acrossNamespaces(roots map[int]string, owners map[uint32]string) (all []socket) {
	for pid, node := range roots {
		table, _ := os.ReadFile(fmt.Sprintf("/proc/%d/net/unix", pid)) // it may have ended
		for line := range strings.Lines(string(table)) {
			var skip string
			var inode uint32
			if _, err := fmt.Sscan(line, &skip, &skip, &skip, &skip, &skip, &skip, &inode); err == nil {
				all = append(all, socket{node: node, protocol: unixSocket, peer: inode},
					socket{node: owners[inode], protocol: unixSocket, inode: inode, peer: inode})
			}
		}
	}
	return all
}

// leastCost stands in for a clock that is too coarse.
const leastCost = 200 * time.Microsecond

func threadTime() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now) // it stays 0
	return time.Duration(now.Nano())
}

// closedWithin counts the TCP connections that have ended within this time, by both of their
// addresses. The kernel remembers each one for a minute, but not its processes.
func (l *socketLister) closedWithin(span time.Duration) map[netip.AddrPort]int {
	closed := make(map[netip.AddrPort]int)
	for _, family := range []byte{unix.AF_INET, unix.AF_INET6} {
		_ = dump(diagRequest(tcp, family, timeWait), l.buffer[:], func(answer []byte) { // list reports errors
			if s, ok := parseSocket(tcp, answer); ok && time.Minute-s.expires < span {
				closed[s.local]++
				closed[s.remote]++
			}
		})
	}
	return closed
}

// update reads the lineage of new processes.
func (l *socketLister) update() error {
	if time.Since(l.listed) > time.Second { // other processes may have the ids by now
		l.processes = nil
	}
	dir, err := os.Open("/proc")
	if err != nil {
		return err
	}
	defer dir.Close()
	names, err := dir.Readdirnames(0)
	now := make(map[int]lineage, len(names))
	for _, name := range names {
		pid, err := strconv.Atoi(name)
		if err != nil {
			continue
		}
		p, known := l.processes[pid]
		if !known {
			if group, _ := unix.Getpgid(pid); group == 0 { // a thread of the kernel
				now[pid] = p
				continue
			}
			stat, _ := os.ReadFile("/proc/" + name + "/stat") // if it has ended, the scan fails
			var state rune
			_, rest, _ := bytes.CutLast(stat, []byte(")"))
			if _, err := fmt.Sscanf(string(rest), " %c %d %d", &state, &p.parent, &p.group); err != nil {
				continue
			}
		}
		now[pid] = p
	}
	l.processes, l.listed = now, time.Now()
	return err
}

// self is the id of this process.
var self = os.Getpid()

// nodeOf returns the node that a process belongs to: it descends from its root, or is an orphan in
// its group. A command of the scenario is in that group, too. But it is a child of schism, and may
// talk to any node.
func (l *socketLister) nodeOf(pid int, roots map[int]string) (node string) {
	for range len(l.processes) { // ids that were used again could form a circle
		p, known := l.processes[pid]
		switch {
		case roots[pid] != "":
			return roots[pid]
		case p.parent == self:
			return ""
		case !known:
			return node
		case roots[p.group] != "":
			node = roots[p.group]
		}
		pid = p.parent
	}
	return node
}

// socketsOf visits the inodes of the sockets that a process has open.
func socketsOf(pid int, visit func(inode uint32)) error {
	dir, err := os.Open("/proc/" + strconv.Itoa(pid) + "/fd")
	if err != nil {
		return err
	}
	defer dir.Close()
	names, err := dir.Readdirnames(0)
	var target [32]byte
	for _, name := range names {
		n, err := unix.Readlinkat(int(dir.Fd()), name, target[:])
		if err != nil {
			continue // it was closed meanwhile
		}
		if number, ok := strings.CutPrefix(string(target[:n]), "socket:["); ok {
			if inode, err := strconv.ParseUint(strings.TrimSuffix(number, "]"), 10, 32); err == nil {
				visit(uint32(inode))
			}
		}
	}
	return err
}
