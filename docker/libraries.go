package docker

import (
	"bytes"
	"context"
	"debug/elf"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// executable returns the files of an image that runs a program of this machine as binaryPath. These
// are the program and its shared libraries.
func executable(ctx context.Context, program string) ([]file, error) {
	libraries, err := sharedLibraries(ctx, program)
	if err != nil {
		return nil, fmt.Errorf("%s cannot run in a container: %w; use the process runtime", program, err)
	}
	return append(libraries, file{path: binaryPath, from: program}), nil
}

// sharedLibraries returns the shared libraries of a program and its extensions, and their loader.
// In the image they have the same paths as here. A static program needs none.
func sharedLibraries(ctx context.Context, program string, extensions ...string) ([]file, error) {
	loader, err := interpreter(program)
	if err != nil {
		return nil, fmt.Errorf("it cannot be read as a Linux executable: %w", err)
	}
	if loader == "" {
		return nil, nil
	}
	libraries := []file{{path: loader, from: loader}}
	// An extension may need more libraries than the program: libxt_statistic needs libm.
	for _, object := range append([]string{program}, extensions...) {
		listing, err := exec.CommandContext(ctx, loader, "--list", object).Output()
		if err != nil {
			return nil, fmt.Errorf("its libraries are unknown: %s --list %s: %w", loader, object, err)
		}
		for line := range strings.SplitSeq(string(listing), "\n") {
			// "libmnl.so.0 => /lib/x86_64-linux-gnu/libmnl.so.0 (0x00007f…)"
			_, target, _ := strings.Cut(line, "=> ")
			library, _, _ := strings.Cut(target, " (")
			if filepath.IsAbs(library) {
				libraries = append(libraries, file{path: filepath.Clean(library), from: library})
			}
		}
	}
	return libraries, nil
}

// interpreter returns the dynamic loader of an executable, or "" if it is static.
func interpreter(path string) (string, error) {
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
