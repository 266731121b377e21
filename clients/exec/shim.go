package exec

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// withoutShim returns the Python interpreter that a shim of pyenv, asdf or mise starts in a folder.
// It returns any other program as it is. A shim can take ten times as long to start as Python, and
// a run starts dozens of programs.
func withoutShim(program, dir string, env []string) string {
	path, err := exec.LookPath(program)
	if err != nil || filepath.Base(filepath.Dir(path)) != "shims" || !strings.HasPrefix(filepath.Base(path), "python") {
		return program
	}
	ctx, cancel := context.WithTimeout(context.Background(), openTime)
	defer cancel()
	ask := exec.CommandContext(ctx, path, "-c", "import sys; print(sys.executable)")
	ask.Dir, ask.Env, ask.WaitDelay = dir, env, time.Second
	out, err := ask.Output()
	if err == nil {
		path, err = exec.LookPath(strings.TrimSpace(string(out)))
	}
	if err != nil { // the start of the shim then reports the cause
		return program
	}
	return path
}
