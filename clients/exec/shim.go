package exec

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// interpreters has the results of withoutShim, by all that may choose among them. A hunt would ask
// in each run.
var interpreters sync.Map

// interpreter is withoutShim, but asks each shim only once.
func (d *Driver) interpreter(program string, env []string) string {
	key := []string{program, d.Dir, os.Getenv("PATH")}
	for _, variable := range env {
		name, _, _ := strings.Cut(variable, "=")
		if _, own := d.Env[name]; own {
			key = append(key, variable)
		}
	}
	ask, _ := interpreters.LoadOrStore(strings.Join(key, "\x00"),
		sync.OnceValue(func() string { return withoutShim(program, d.Dir, env) }))
	return ask.(func() string)()
}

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
