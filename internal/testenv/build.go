package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// Schism returns the path of the program schism. Go keeps it in its build cache, so the tests of
// all packages share one binary, and run.Run uses the same one for its nodes.
//
// Call it in every test that starts real nodes. It makes `go test` repeat the test when the program
// changes.
func Schism(t testing.TB) string {
	t.Helper()
	const pkg = "schism/cmd/schism"
	return once(t, pkg, "tool", func() (string, error) { return goCommand(nil, "tool", "-n", pkg) })
}

// Build compiles a main package of this module as `go install` does, and returns the binary's path.
// Like Schism, it makes `go test` repeat the test when the program changes.
func Build(t testing.TB, pkg string) string {
	t.Helper()
	return build(t, pkg, "dynamic")
}

// BuildStatic is Build for a binary without shared libraries, which runs in any image.
func BuildStatic(t testing.TB, pkg string) string {
	t.Helper()
	return build(t, pkg, "static", "CGO_ENABLED=0")
}

func build(t testing.TB, pkg, kind string, env ...string) string {
	t.Helper()
	return once(t, pkg, kind, func() (string, error) {
		tests, err := os.Executable()
		if err != nil {
			return "", err
		}
		binary := filepath.Join(filepath.Dir(tests), kind, path.Base(pkg)) // go test removes the folder
		_, err = goCommand(env, "build", "-buildvcs=false", "-ldflags=-s -w", "-o", binary, pkg)
		return binary, err
	})
}

// binaries has a function for each package and kind of build, which builds on its first call.
var binaries sync.Map

func once(t testing.TB, pkg, kind string, build func() (string, error)) string {
	t.Helper()
	first, _ := binaries.LoadOrStore(pkg+" "+kind, sync.OnceValues(func() (string, error) {
		if err := openSources(pkg); err != nil {
			return "", err
		}
		return build()
	}))
	binary, err := first.(func() (string, error))()
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// openSources opens all that a program is built from. The cache of `go test` does not see what a
// child process reads, but it watches the files and folders of the module that the test opens.
func openSources(pkg string) error {
	const sources = `{{if and .Module .Module.Main}}{{println .Module.GoMod}}{{println .Dir}}` +
		`{{range .EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
	list, err := goCommand(nil, "list", "-buildvcs=false", "-deps", "-f", sources, pkg)
	if err != nil {
		return err
	}
	for name := range strings.SplitSeq(list, "\n") {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		file.Close()
	}
	return nil
}

func goCommand(env []string, args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Env = append(os.Environ(), env...)
	var complaint strings.Builder
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s %s: %w\n%s", args[0], args[len(args)-1], err, &complaint)
	}
	return strings.TrimSpace(string(out)), nil
}
