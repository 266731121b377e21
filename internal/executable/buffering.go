package executable

import (
	"debug/elf"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Programs in C, C++ and Python collect their standard output in blocks, unless it goes to a
// terminal. A kill then loses the last lines, an abort loses its reason, and a fault that waits for
// a line comes far too late. A terminal is no remedy, because many programs log differently there.

// LineByLine adds variables to an environment with which a node writes each line of its output at
// once. Variables that are already set stay as they are. binary is empty for an image.
func LineByLine(binary string, env []string) []string {
	added := []string{"PYTHONUNBUFFERED=1"}
	if library := LineLibrary(binary); library != "" {
		added = append(added, "LD_PRELOAD="+library, "_STDBUF_O=L")
	}
	added = slices.DeleteFunc(added, func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.ContainsFunc(env, func(own string) bool { return strings.HasPrefix(own, name+"=") })
	})
	return append(added, env...)
}

// launchers start other programs.
var launchers = strings.Fields(`sh ash bash dash ksh zsh busybox python perl ruby node
	env nice ionice chrt taskset numactl prlimit setarch timeout time nohup setsid flock stdbuf faketime
	su sudo runuser setpriv chroot unshare nsenter tini dumb-init strace ltrace valgrind gdb perf`)

// LineLibrary returns the library of this machine that LineByLine names, or "" unless the binary
// certainly runs with it. A program with AddressSanitizer refuses to start, and a launcher may
// start such a program.
func LineLibrary(binary string) string {
	own, _ := Loader(binary)
	if own == "" || slices.Contains(launchers, strings.TrimRight(filepath.Base(binary), "0123456789.")) {
		return ""
	}
	if library, loader := Stdbuf(); loader == own && !sanitized(binary) {
		return library
	}
	return ""
}

// Stdbuf returns the library with which the command stdbuf of coreutils sets the buffers of a C
// program, and the loader that suits it. Both are empty if the machine lacks that.
var Stdbuf = sync.OnceValues(func() (library, loader string) {
	cmd := exec.Command("stdbuf", "-oL", "/bin/sh", "-c", `printf %s "$LD_PRELOAD"`)
	cmd.Env = []string{}
	out, err := cmd.Output()
	if _, missing := os.Stat(string(out)); err != nil || missing != nil {
		return "", ""
	}
	if loader, _ = Loader(cmd.Path); loader == "" {
		return "", ""
	}
	return string(out), loader
})

// sanitized reports whether a binary may need the library of AddressSanitizer.
func sanitized(binary string) bool {
	file, err := elf.Open(binary)
	if err != nil {
		return true
	}
	defer file.Close()
	needs, err := file.ImportedLibraries()
	return err != nil || slices.ContainsFunc(needs, func(name string) bool { return strings.Contains(name, "asan") })
}
