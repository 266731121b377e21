package docker

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"schism/internal/executable"
	"schism/internal/pending"
)

// The engine may belong to another platform than this program: that of a Mac runs Linux. The agent
// and the nodes of the bundled store are the program schism, so they need one for the engine.

// architecture returns that of the engine's machine, as Go names it.
func (r *Runtime) architecture(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	if version, err := r.engine.ServerVersion(ctx); err == nil && version.Arch != "" {
		return version.Arch
	}
	return runtime.GOARCH // the next request reports the error
}

// native reports whether programs of this machine run on the engine's.
func native(architecture string) bool {
	return runtime.GOOS == "linux" && runtime.GOARCH == architecture
}

// forEngine returns the program for the engine. This is another one only for schism itself.
func (r *Runtime) forEngine(ctx context.Context, program string, log func(string, ...any)) (string, error) {
	architecture := r.architecture(ctx)
	if native(architecture) || program != r.options.AgentBinary {
		return program, nil
	}
	path, err := programFor(ctx, architecture, log)
	if err != nil {
		return "", fmt.Errorf("the engine needs schism for linux/%s: %w", architecture, err)
	}
	return path, nil
}

// Static returns schism as a program that needs no shared libraries, for Linux on another machine.
// It is this one if possible.
func Static(ctx context.Context, program, architecture string, log func(string, ...any)) (string, error) {
	if isStatic(program) && native(architecture) {
		return program, nil
	}
	path, err := programFor(ctx, architecture, log)
	if err != nil {
		return "", fmt.Errorf("there is no schism for linux/%s without shared libraries: %w", architecture, err)
	}
	return path, nil
}

// CheckStatic returns why Static would fail, even for a machine with the architecture of this one.
func CheckStatic(program string) error {
	switch {
	case isStatic(program) || canMake(runtime.GOARCH) == nil:
		return nil
	case runtime.GOOS != "linux":
		return fmt.Errorf("pods need schism for Linux: %w", errNoProgram)
	}
	return errors.New("this schism needs shared libraries, which pods lack, and it cannot compile a static binary " +
		"without Go and its own source code; install it with `CGO_ENABLED=0 go install ./cmd/schism`")
}

func isStatic(program string) bool {
	loader, err := executable.Loader(program)
	return err == nil && loader == ""
}

func programFor(ctx context.Context, architecture string, log func(string, ...any)) (string, error) {
	ctx, done := pending.For(ctx, "a build of schism for linux/"+architecture)
	defer done()
	making.Lock()
	defer making.Unlock()
	if made[architecture] == "" {
		path, err := makeProgram(ctx, architecture, log)
		if err != nil {
			return "", err
		}
		made[architecture] = path
	}
	return made[architecture], nil
}

var (
	making sync.Mutex
	made   = make(map[string]string) // programs by architecture
)

// carriedName is that of a program among those that a released schism carries.
func carriedName(architecture string) string { return "carried/linux-" + architecture + ".gz" }

// errNoProgram says how to do without a program for the engine.
var errNoProgram = errors.New("this schism carries none, and cannot compile it without Go and its own source code; " +
	"run schism as a container: docs/container.md")

// source returns the folder of the source code, if it is still where this program was compiled.
func source() (string, error) {
	_, file, _, _ := runtime.Caller(0)
	folder := filepath.Dir(filepath.Dir(file))
	_, err := os.Stat(filepath.Join(folder, "go.mod"))
	return folder, err
}

// canMake returns why there can be no program for the engine.
func canMake(architecture string) error {
	if _, err := carried.Open(carriedName(architecture)); err == nil {
		return nil
	}
	_, noSource := source()
	_, noGo := exec.LookPath("go")
	if noSource != nil || noGo != nil {
		return errNoProgram
	}
	return nil
}

// makeProgram unpacks schism for the engine, or compiles it.
func makeProgram(ctx context.Context, architecture string, log func(string, ...any)) (string, error) {
	if err := canMake(architecture); err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("there is no folder for it: %w", err)
	}
	folder := filepath.Join(cache, "schism", "programs")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return "", err
	}
	file, err := os.CreateTemp(folder, "schism-")
	if err != nil {
		return "", err
	}
	defer os.Remove(file.Name()) // if it is still there
	if packed, openErr := carried.Open(carriedName(architecture)); openErr == nil {
		err = unpack(file, packed)
	} else {
		log("Go compiles schism for linux/%s, which takes a minute the first time", architecture)
		err = compile(ctx, architecture, file.Name())
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return "", err
	}
	program := filepath.Join(folder, "schism-linux-"+architecture)
	return program, os.Rename(file.Name(), program) // another schism may read the old one
}

func unpack(to io.Writer, packed io.Reader) error {
	in, err := gzip.NewReader(packed)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, in)
	return err
}

func compile(ctx context.Context, architecture, to string) error {
	folder, err := source()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s", "-o", to, "./cmd/schism")
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture, "GOWORK=off")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, strings.TrimSpace(string(output)))
	}
	return nil
}
