package process_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"schism/internal/testenv"
)

// procState returns the state letter of a process, or "" if it does not exist or is a zombie.
func procState(pid int) string {
	fields := statOf(pid)
	if len(fields) < 2 || fields[0] == "Z" {
		return ""
	}
	return fields[0]
}

// childrenOf returns the children of a process that run a program with this name.
func childrenOf(t *testing.T, parent int, name string) []int {
	t.Helper()
	_, err := os.Stat("/proc/self/stat")
	testenv.Need(t, "linux", err)
	dirs, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		t.Fatal(err)
	}
	var found []int
	for _, dir := range dirs {
		pid, err := strconv.Atoi(filepath.Base(dir))
		if err != nil {
			continue
		}
		program, err := os.Readlink(filepath.Join(dir, "exe"))
		fields := statOf(pid)
		if err == nil && len(fields) > 1 && fields[1] == strconv.Itoa(parent) && filepath.Base(program) == name {
			found = append(found, pid)
		}
	}
	return found
}

// statOf returns the fields of /proc/PID/stat from the state on; see proc(5).
func statOf(pid int) []string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return nil
	}
	return strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
}
