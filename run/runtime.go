package run

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"

	"schism/cluster"
	"schism/scenario"
)

// availability is an optional interface of a runtime. It reports whether the runtime can be used
// now, and describes what answered.
type availability interface {
	Available(ctx context.Context) (what string, err error)
}

// chooseRuntime creates the runtime with this name. The name auto stands for the first runtime that
// is available. The returned why explains the choice.
func chooseRuntime(ctx context.Context, name, binary string) (r cluster.Runtime, why string, err error) {
	why = "as requested"
	if name == scenario.AutoRuntime {
		why = "auto"
	}
	for _, kind := range scenario.Runtimes() {
		if kind.Name != name && name != scenario.AutoRuntime {
			continue
		}
		r, err := kind.New(binary)
		if err == nil {
			var what string
			what, err = usable(ctx, r)
			if what != "" {
				why += ": " + what
			}
		}
		if err == nil || name != scenario.AutoRuntime {
			return r, why, err
		}
		why += ": " + err.Error()
	}
	return nil, "", fmt.Errorf("unknown runtime %q (known: %v)", name, scenario.RuntimeNames())
}

// available describes what answered. A runtime without this interface needs nothing that could be
// missing.
func available(ctx context.Context, r cluster.Runtime) (what string, err error) {
	if a, ok := r.(availability); ok {
		return a.Available(ctx)
	}
	return "", nil
}

// preparation is an optional interface of a runtime. It returns why no cluster could start,
// although the runtime itself is available.
type preparation interface {
	CanRun(ctx context.Context) error
}

// usable calls available, and also checks whether a cluster could start.
func usable(ctx context.Context, r cluster.Runtime) (what string, err error) {
	if what, err = available(ctx, r); err != nil {
		return "", err
	}
	if p, ok := r.(preparation); ok {
		if err := p.CanRun(ctx); err != nil {
			return "", err
		}
	}
	return what, nil
}

// command is the import path of the program schism.
const command = "schism/cmd/schism"

var hasCommands atomic.Bool

// HasCommands says that this program has all commands of schism, so that it can run the nodes and
// the agents itself. cli.Main calls it.
func HasCommands() { hasCommands.Store(true) }

// ownBinary returns the path of the program schism, which also runs the nodes and the agents beside
// them. In a test, or in a program of a user, it is the tool of that name in the user's module.
func ownBinary() (string, error) {
	info, known := debug.ReadBuildInfo()
	if !known || hasCommands.Load() || info.Path == "command-line-arguments" { // go run FILE.go
		path, err := os.Executable()
		if err != nil {
			return "", fmt.Errorf("find the schism binary that runs the nodes: %w", err)
		}
		return path, nil
	}
	return tool()
}

// tool returns the path of the program, and builds it if it is not in Go's cache.
var tool = sync.OnceValues(func() (string, error) {
	find := exec.Command("go", "tool", "-n", command)
	var complaint strings.Builder
	find.Stderr = &complaint
	path, err := find.Output()
	if err != nil {
		return "", fmt.Errorf("cannot build the program schism, which runs the nodes: %w\n%s"+
			"add it to your module with `go get -tool %s`, or name it in Options.Binary", err, complaint.String(), command)
	}
	return strings.TrimSpace(string(path)), nil
})

// RuntimeFor returns the runtime on which a scenario runs with these options.
func RuntimeFor(ctx context.Context, s *scenario.Scenario, o Options) (cluster.Runtime, error) {
	binary := o.Binary
	if binary == "" {
		var err error
		if binary, err = ownBinary(); err != nil {
			return nil, err
		}
	}
	r, _, err := chooseRuntime(ctx, s.Resolve(o.Runtime, 0).Cluster.Runtime, binary)
	return s.Fit(r), err
}

// networked is an optional interface of a runtime that has several networks.
type networked interface {
	DescribeNetwork() (string, error)
}
