package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"schism/internal/lazy"
	"schism/internal/pending"
)

// Module is a program of a Go module, which this machine can compile where no registry has its
// image. The zero value is none.
type Module struct {
	Command string // names the program: "etcd"
	Package string // the path of its main package, in a module with a version: "go.etcd.io/etcd/server/v3"
	Version Version
}

// Version is a version of a system, such as 3.6.12.
type Version string

var validVersion = lazy.Regexp(`^\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$`)

// UnmarshalText reads a version, with or without the "v" before it.
func (v *Version) UnmarshalText(text []byte) error {
	number := bytes.TrimPrefix(text, []byte("v"))
	if !validVersion().Match(number) {
		return fmt.Errorf("%q is not a version such as 3.6.12", text)
	}
	*v = Version(number)
	return nil
}

// path is that of the binary in the user's cache directory.
func (m Module) path(architecture string) (string, error) {
	cache, err := os.UserCacheDir()
	name := fmt.Sprintf("%s-%s-linux-%s", m.Command, m.Version, architecture)
	return filepath.Join(cache, "schism", "programs", name), err
}

// Compiled returns the binary for Linux on this architecture if an earlier run has compiled it.
func (m Module) Compiled(architecture string) (binary string, ok bool) {
	binary, err := m.path(architecture)
	if err == nil {
		_, err = os.Stat(binary)
	}
	return binary, err == nil
}

// compiling has room for one compilation: runs side by side mostly need the same program.
var compiling = make(chan struct{}, 1)

// Compile returns a static binary for Linux. It makes one unless an earlier run has.
func (m Module) Compile(
	ctx context.Context, architecture string, log func(string, ...any),
) (binary string, err error) {
	if binary, ok := m.Compiled(architecture); ok {
		return binary, nil
	}
	ctx, done := pending.For(ctx, "Go to compile "+m.Command)
	defer done()
	select {
	case compiling <- struct{}{}:
		defer func() { <-compiling }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	if binary, ok := m.Compiled(architecture); ok { // meanwhile
		return binary, nil
	}
	binary, err = m.path(architecture)
	if err != nil {
		return "", fmt.Errorf("there is no folder for compiled programs: %w", err)
	}
	compiler, err := exec.LookPath("go")
	if err != nil {
		return "", fmt.Errorf("cannot compile %s %s: %w; install Go", m.Command, m.Version, err)
	}
	log("Go compiles %s %s, which can take some minutes the first time", m.Command, m.Version)
	began := time.Now()
	if err := os.MkdirAll(filepath.Dir(binary), 0o755); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(filepath.Dir(binary), "build-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	// `go install package@version` refuses modules with replace lines, such as that of etcd. As a
	// requirement of another module they are fine.
	for _, args := range [][]string{
		{"mod", "init", "schism.invalid/program"},
		{"get", m.Package + "@v" + string(m.Version)},
		{"build", "-trimpath", "-ldflags=-s -w", "-o", m.Command, m.Package},
	} {
		step := exec.CommandContext(ctx, compiler, args...)
		step.Dir = dir
		step.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture, "GOWORK=off",
			"GOFLAGS=-mod=mod")
		if output, err := step.CombinedOutput(); err != nil {
			return "", fmt.Errorf("cannot compile %s %s: %w",
				m.Command, m.Version, CommandError(append([]string{"go"}, args...), err.Error(), "", string(output)))
		}
	}
	// Another process may do the same at this time. Both binaries are good.
	if err := os.Rename(filepath.Join(dir, m.Command), binary); err != nil {
		return "", err
	}
	log("%s %s compiled in %.0f s", m.Command, m.Version, time.Since(began).Seconds())
	return binary, nil
}
