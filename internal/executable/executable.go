// Package executable finds what a program of this machine needs to run elsewhere: its shared
// libraries, or its interpreter. It also has the variables with which it logs each line at once.
package executable

import (
	"bufio"
	"bytes"
	"context"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

// Loader returns the dynamic loader of an executable, or "" if it is static.
func Loader(path string) (string, error) {
	f, err := elf.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	for _, program := range f.Progs {
		if program.Type != elf.PT_INTERP {
			continue
		}
		name := make([]byte, program.Filesz)
		if _, err := program.ReadAt(name, 0); err != nil {
			return "", fmt.Errorf("%s: its loader's name cannot be read: %w", path, err)
		}
		return string(bytes.TrimRight(name, "\x00")), nil
	}
	return "", nil
}

// Libraries returns the paths of the shared libraries that a loader finds for an executable or for
// another library.
func Libraries(ctx context.Context, loader, object string) (paths []string, err error) {
	listing, err := exec.CommandContext(ctx, loader, "--list", object).Output()
	if err != nil {
		return nil, fmt.Errorf("its libraries are unknown: %s --list %s: %w", loader, object, err)
	}
	for line := range strings.SplitSeq(string(listing), "\n") {
		// "libmnl.so.0 => /lib/x86_64-linux-gnu/libmnl.so.0 (0x00007f…)"
		_, target, _ := strings.Cut(line, "=> ")
		if library, _, _ := strings.Cut(target, " ("); filepath.IsAbs(library) {
			paths = append(paths, library)
		}
	}
	return paths, nil
}

// Shebang returns the programs that the first line of a script names: one, or env and another.
func Shebang(program string) ([]string, error) {
	in, err := os.Open(program)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	first, _ := bufio.NewReader(in).ReadSlice('\n') // a binary may have no line
	line, script := strings.CutPrefix(string(first), "#!")
	switch words := strings.Fields(line); {
	case !script || len(words) == 0:
		return nil, nil
	case len(words) > 1 && path.Base(words[0]) == "env":
		found, err := exec.LookPath(words[len(words)-1])
		return []string{words[0], found}, err
	default:
		return words[:1], nil
	}
}
