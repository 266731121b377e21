package guest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// holdProcesses makes processes wait now and then, as on a busy computer.
//
// Without it, the machine is too punctual for most races: its timers are exact, and each
// request is over before the next one begins. So for a while, a random third of the
// processes share a small quota of processor time. Linux holds them when it is used up, which is
// in the middle of their work. In contrast to a signal, a process cannot notice that, and in
// contrast to a busy loop, it costs the emulator nothing.
func holdProcesses() error {
	const groups, longest = "/sys/fs/cgroup", 80 * time.Millisecond // schism takes 100 ms for a stall
	free, held := filepath.Join(groups, "free"), filepath.Join(groups, "held")
	set := func(group, file, value string) error {
		return os.WriteFile(filepath.Join(group, file), []byte(value), 0o644)
	}
	err := errors.Join(unix.Mount("cgroup2", groups, "cgroup2", 0, ""), set(groups, "cgroup.subtree_control", "+cpu"),
		os.Mkdir(free, 0o755), os.Mkdir(held, 0o755), set(held, "cpu.max", "max"), set(free, "cgroup.procs", "1"))
	if err != nil {
		return fmt.Errorf("the kernel cannot limit processor time: %w", err)
	}
	move := func(from, to string, oneIn int) {
		processes, _ := os.ReadFile(filepath.Join(from, "cgroup.procs"))
		for _, pid := range strings.Fields(string(processes)) {
			if pid != "1" && rand.N(oneIn) == 0 {
				_ = set(to, "cgroup.procs", pid) // it may have ended
			}
		}
	}
	go func() {
		for {
			move(free, held, 3)
			_ = set(held, "cpu.max", fmt.Sprint("1000 ", 5000<<rand.N(5))) // in microseconds: the quota, its period
			time.Sleep(rand.N(longest))
			_ = set(held, "cpu.max", "max") // also for a process that is ending, which cannot move
			move(held, free, 1)
			time.Sleep(rand.N(longest / 2))
		}
	}()
	return nil
}
