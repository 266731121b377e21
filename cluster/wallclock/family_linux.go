package wallclock

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"

	"schism/cluster/internal/daemon"
)

// Family is a process with its descendants, all others in its process group, and their daemons.
type Family struct {
	Root      int
	strangers map[int]bool // other processes; they never become members
}

// List returns the ids of the living members.
func (f *Family) List() ([]int, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, err
	}
	strangers := make(map[int]bool)
	fresh := make(map[int]stat)
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		if f.isStranger(pid) {
			strangers[pid] = true
		} else if now, err := readStat(fmt.Sprintf("/proc/%d/stat", pid)); err == nil && !now.ended() {
			if daemon.Group(pid) == f.Root {
				now.group = f.Root
			}
			fresh[pid] = now
		}
	}
	family := []int{f.Root}
	delete(fresh, f.Root)
	for before := 0; before < len(family); {
		before = len(family)
		for pid, now := range fresh {
			if now.group == f.Root || slices.Contains(family, now.parent) {
				family = append(family, pid)
				delete(fresh, pid)
			}
		}
	}
	for pid := range fresh {
		strangers[pid] = true
	}
	f.strangers = strangers
	return family, nil
}

// isStranger recognizes most processes without reading a file: the threads of the kernel, which
// have no group, and the members of other families. Each kill of a node asks for all processes.
func (f *Family) isStranger(pid int) bool {
	if f.strangers[pid] {
		return true
	}
	if group, err := syscall.Getpgid(pid); err == nil && group == 0 {
		own, _ := syscall.Getpgid(f.Root) // -1 if it has ended
		return own != 0
	}
	marked := daemon.Group(pid)
	return marked != 0 && marked != f.Root
}

// stat is the begin of a file stat in /proc.
type stat struct {
	state         rune
	parent, group int
	paused        bool // by a signal; only the file of a thread shows it for sure
	exiting       bool // it runs no more code, and may have no memory, long before it has ended
}

func (s stat) ended() bool { return s.state == 'Z' || s.state == 'X' }

// readStat reads what follows the name of the program. The name is in brackets, and may contain
// some.
func readStat(path string) (s stat, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return s, err
	}
	_, rest, _ := bytes.CutLast(text, []byte(")"))
	var other, flags int64
	_, err = fmt.Sscanf(string(rest), " %c %d %d %d %d %d %d", &s.state, &s.parent, &s.group, &other, &other, &other,
		&flags)
	if err != nil {
		return s, fmt.Errorf("unexpected format of %s: %w", path, err)
	}
	const exiting = 4 // PF_EXITING
	s.paused, s.exiting = s.state == 'T', flags&exiting != 0
	const exitCode = 49 // of a traced thread: the reason for its stop
	if fields := bytes.Fields(rest); s.state == 't' && len(fields) > exitCode {
		code, _ := strconv.Atoi(string(fields[exitCode]))
		s.paused = syscall.Signal(code&0xff) == syscall.SIGSTOP
	}
	return s, nil
}

func readThread(pid, id int) (stat, error) {
	return readStat(fmt.Sprintf("/proc/%d/task/%d/stat", pid, id))
}
