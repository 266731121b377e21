//go:build linux

package docker

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/internal/executable"
	"schism/internal/testenv"
)

func TestExecutable(t *testing.T) {
	dynamic := testenv.NeedProgram(t, "tools", "ls")
	loader, err := executable.Loader(dynamic)
	if err == nil && loader == "" {
		err = fmt.Errorf("%s has no shared libraries here", dynamic)
	}
	testenv.Need(t, "linux", err)
	static := testenv.BuildStatic(t, agentProgram)
	for program, want := range map[string][]string{
		static:  {binaryPath},
		dynamic: {binaryPath, loader, "libc."},
	} {
		files, err := programFiles(t.Context(), program)
		if err != nil {
			t.Errorf("%s: %v", program, err)
		}
		for _, name := range want {
			if !slices.ContainsFunc(files, func(f file) bool { return strings.Contains(f.path, name) }) {
				t.Errorf("%s needs %s; its image has %v", program, name, files)
			}
		}
		if program == static && len(files) != 1 {
			t.Errorf("the image of a static program has %v", files)
		}
	}
}

// `schism doctor` and the choice of a runtime use CanRun.
func TestCanRun_NotAnExecutable(t *testing.T) {
	script := filepath.Join(t.TempDir(), "script")
	if err := os.WriteFile(script, []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{script, "/no/such/program"} {
		r, err := New(Options{AgentBinary: program})
		if err != nil {
			t.Fatal(err)
		}
		if err := r.CanRun(t.Context()); err == nil || !strings.Contains(err.Error(), program+" cannot run in a container") {
			t.Errorf("%s as the agent: %v", program, err)
		}
	}
}
