package process

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"schism/cluster"
	"schism/cluster/wallclock"
)

// processState reads the state letter of proc(5). It is the field after the program's name, which
// is in brackets and may itself contain brackets and spaces.
func processState(pid int) (cluster.State, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) { // ESRCH: it was reaped after the open
		return cluster.Stopped, nil
	}
	if err != nil {
		return "", err
	}
	_, rest, _ := bytes.CutLast(stat, []byte(")"))
	fields := bytes.Fields(rest)
	if len(fields) == 0 {
		return "", fmt.Errorf("unexpected format of /proc/%d/stat: %q", pid, stat)
	}
	if fields[0][0] == 't' && !wallclock.Paused(pid) {
		return cluster.Running, nil
	}
	return stateOf(fields[0][0]), nil
}
