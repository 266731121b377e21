package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"schism/cmd/internal/recording"
	"schism/history"
	"schism/internal/testenv"
)

func TestMain(m *testing.M) {
	testenv.MostlyWaiting()
	testenv.PlainPython()
	m.Run()
}

// TestScripts runs testdata/*.txtar against the command itself.
func TestScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("each script runs the command, most of them a cluster too")
	}
	t.Parallel()
	dir := filepath.Dir(testenv.Schism(t))
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	cache, err := exec.Command("go", "env", "GOCACHE").Output() // scripts have no home
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata",
		Setup: func(env *testscript.Env) error {
			env.Setenv("PATH", dir+string(os.PathListSeparator)+env.Getenv("PATH"))
			env.Setenv("ROOT", root)
			env.Setenv("GOCACHE", strings.TrimSpace(string(cache)))
			if kernel, err := recording.FindKernel(); err == nil {
				env.Setenv("SCHISM_KERNEL", filepath.Dir(filepath.Dir(kernel.Image)))
				env.Setenv("KERNEL", kernel.Image)
			}
			env.Values[testKey{}] = env.T()
			env.Setenv("DOCKER_HOST", os.Getenv("DOCKER_HOST"))
			env.Setenv("DOCKER_CONFIG", cmp.Or(os.Getenv("DOCKER_CONFIG"), os.ExpandEnv("$HOME/.docker"))) // plugins
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"need":      need,
			"exits":     exits,
			"panicking": panicking,
			"tear":      tear,
			"interrupt": interrupt,
			"capture":   capture,
		},
	})
}

// testKey is the key of a script's own test in its values.
type testKey struct{}

// need is testenv.Need for scripts. The need is met unless the command fails.
func need(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: need NAME [COMMAND...]")
	}
	var missing error
	if command := args[1:]; len(command) > 0 {
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			missing = fmt.Errorf("%s: %w: %s", strings.Join(command, " "), err, out)
		}
	}
	testenv.Need(ts.Value(testKey{}).(testing.TB), args[0], missing)
}

// exits runs a command that must end with exactly the given exit status.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	want, err := strconv.Atoi(args[0])
	if neg || err != nil || len(args) < 2 {
		ts.Fatalf("usage: exits STATUS COMMAND...")
	}
	got := 0
	err = ts.Exec(args[1], args[2:]...)
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		got = exit.ExitCode()
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	if got != want {
		ts.Fatalf("exit status %d, want %d", got, want)
	}
}

// panicking builds this command as panicking-schism, in which the given check panics.
func panicking(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: panicking CHECK")
	}
	dir := ts.MkAbs("bin")
	build := exec.Command("go", "build", "-ldflags", "-s -w -X schism/checker.panicIn="+args[0], "-o",
		filepath.Join(dir, "panicking-schism"), "../schism")
	if out, err := build.CombinedOutput(); err != nil {
		ts.Fatalf("go build: %v\n%s", err, out)
	}
	ts.Setenv("PATH", dir+string(os.PathListSeparator)+ts.Getenv("PATH"))
}

// capture puts a part of the last standard output into a variable.
func capture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: capture NAME REGEXP")
	}
	m := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if len(m) != 2 {
		ts.Fatalf("%s is not in the standard output", args[1])
	}
	ts.Setenv(args[0], m[1])
}

// tear removes the last lines of a history, and half of the line before them.
func tear(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: tear DIR LINES")
	}
	drop, err := strconv.Atoi(args[1])
	ts.Check(err)
	path := history.RunDir(ts.MkAbs(args[0])).History()
	data, err := os.ReadFile(path)
	ts.Check(err)
	lines := strings.SplitAfter(strings.TrimSuffix(string(data), "\n"), "\n")
	kept := lines[:len(lines)-drop]
	last := &kept[len(kept)-1]
	*last = (*last)[:len(*last)/2]
	ts.Check(os.WriteFile(path, []byte(strings.Join(kept, "")), 0o644))
}

// interrupt runs a command, and interrupts it as soon as it has written a text. The command must
// end with the given exit status.
func interrupt(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: interrupt STATUS TEXT COMMAND...")
	}
	status, args := args[0], args[1:]
	cmd := exec.Command(filepath.Join(filepath.SplitList(ts.Getenv("PATH"))[0], args[1]), args[2:]...)
	cmd.Dir = ts.Getenv("WORK")
	var out output
	cmd.Stdout, cmd.Stderr = &out, &out
	ts.Check(cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	awaited := time.NewTimer(time.Minute)
	defer awaited.Stop()
	for tick := time.NewTicker(20 * time.Millisecond); !strings.Contains(out.String(), args[0]); {
		select {
		case err := <-ended:
			ts.Fatalf("it ended (%v) before it wrote %q:\n%s", err, args[0], &out)
		case <-awaited.C:
			_ = cmd.Process.Kill()
			ts.Fatalf("after a minute it has not written %q:\n%s", args[0], &out)
		case <-tick.C:
		}
	}
	ts.Check(cmd.Process.Signal(os.Interrupt))
	select {
	case <-ended:
		if got := fmt.Sprint(cmd.ProcessState.ExitCode()); got != status {
			ts.Fatalf("exit status %s, want %s:\n%s", got, status, &out)
		}
	case <-awaited.C:
		_ = cmd.Process.Kill()
		ts.Fatalf("interrupted, it did not end within a minute:\n%s", &out)
	}
	ts.Check(os.WriteFile(ts.MkAbs("output"), []byte(out.String()), 0o644))
}

// output can be read while it is written.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}
