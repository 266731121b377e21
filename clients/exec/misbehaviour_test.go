package exec_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/clients/exec"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/run"
	"schism/run/runtest"
	"schism/scenario"
	"schism/workload"
)

// patience is how long an operation may take if its answer never comes. Other answers get enough
// time on any machine.
const (
	patience = time.Second
	enough   = 30 * time.Second
)

func timeout(how string) time.Duration {
	switch how {
	case "half a line", "silence", "late answer":
		return patience
	}
	return enough
}

// table says for each misbehaviour how a write and a read end, and what the run comes to.
var table = []struct {
	how         string
	write, read history.Kind
	verdict     checker.Verdict
}{
	{"none", history.OK, history.OK, checker.Valid},
	{"garbage", history.Info, history.Fail, checker.Unknown},
	{"half a line", history.Info, history.Fail, checker.Valid},
	{"half a line, exit", history.Info, history.Fail, checker.Valid},
	{"two answers", history.OK, history.OK, checker.Unknown},
	{"two unlike answers", history.OK, history.OK, checker.Unknown},
	{"another id", history.Info, history.Fail, checker.Unknown},
	{"no id", history.Info, history.Fail, checker.Unknown},
	{"silence", history.Info, history.Fail, checker.Valid},
	{"exit", history.Info, history.Fail, checker.Valid},
	{"exit after answer", history.OK, history.OK, checker.Valid},
	{"closed output", history.Info, history.Fail, checker.Valid},
	{"late answer", history.Info, history.Fail, checker.Valid},
	{"huge line", history.Info, history.Fail, checker.Unknown},
	{"wrong type of value", history.OK, history.Fail, checker.Unknown}, // a write has no value
	{"wrong type of id", history.Info, history.Fail, checker.Unknown},
	{"impossible kind", history.Info, history.Fail, checker.Unknown},
	{"ok without value", history.OK, history.Fail, checker.Unknown},
	{"flood on stderr", history.OK, history.OK, checker.Valid},
	{"flood without line ends", history.OK, history.OK, checker.Valid},
	{"finding of schism", history.Info, history.Fail, checker.Valid},
}

func driver(t *testing.T, how string) *exec.Driver {
	return &exec.Driver{Exec: exec.Command{program(t), asClient, how}}
}

// reports gathers what a session reports.
type reports struct {
	mu  sync.Mutex
	all []string
}

func (r *reports) add(i cluster.Incident) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, i.What)
}

func (r *reports) text() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.all, "\n")
}

func session(t *testing.T, how, dir string) (clients.Session, *reports) {
	t.Helper()
	var r reports
	s, err := driver(t, how).Start(clients.Run{Dir: dir, Report: r.add})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s, &r
}

func TestClient_Misbehaviour(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts many programs")
	}
	write := workload.Op{F: history.Write, Key: "x", Value: history.Int(5)}
	read := workload.Op{F: history.Read, Key: "x"}
	for _, c := range table {
		for _, op := range []workload.Op{write, read} {
			t.Run(c.how+"/"+op.F, func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				s, reported := session(t, c.how, dir)
				client := s.Dial(clustertest.Server(noStore))
				defer client.Close()
				ask := func(within time.Duration) workload.Answer {
					workload.Prepare(t.Context(), client)
					ctx, cancel := context.WithTimeout(t.Context(), within)
					defer cancel()
					return client.Do(ctx, op)
				}
				for range misbehaveAt - 1 {
					if a := ask(enough); a.Kind != history.OK {
						t.Fatalf("a right answer is %+v", a)
					}
				}
				want := c.write
				if op.F == history.Read {
					want = c.read
				}
				a := ask(timeout(c.how))
				if a.Kind != want || a.IsMalformed() || a.Kind != history.OK && a.Error == "" {
					t.Errorf("%+v, want %s", a, want)
				}
				next := ask(enough)
				if c.how == "exit after answer" { // it may not be known yet when the next request is sent
					next = ask(enough)
				}
				if next.Kind != history.OK {
					t.Errorf("the next operation: %+v", next)
				}
				client.Close()
				wrong := c.verdict == checker.Unknown && !(op.F == history.Write && c.read != c.write && want == history.OK)
				if (reported.text() != "") != wrong {
					t.Errorf("reported: %q", reported.text())
				}
				s.Close()
				bounded(t, filepath.Join(dir, "n1.log"))
				t.Logf("%s %s; reported: %s", a.Kind, a.Error, reported.text())
			})
		}
	}
}

// bounded wants a log of two megabytes at most, if there is one.
func bounded(t *testing.T, path string) {
	t.Helper()
	if info, err := os.Stat(path); err == nil && info.Size() > 2<<20 {
		t.Errorf("%s has %d bytes", path, info.Size())
	}
}

// A program that misbehaves never leads to a wrong verdict on the system, which is correct here.
func TestRun_Misbehaviour(t *testing.T) {
	clustertest.Parallel(t)
	for _, c := range table {
		t.Run(c.how, func(t *testing.T) {
			t.Parallel()
			// A wrong value shows only in a read, and each fifth operation may happen to be a write.
			token := filepath.Join(t.TempDir(), "token")
			if err := os.WriteFile(token, nil, 0o600); err != nil {
				t.Fatal(err)
			}
			s := parse(t, c.how, "register, mix: {read: 1, write: 1}", fmt.Sprintf("client.env={FIRST_READ: %q}", token))
			outcome, err := run.Run(t.Context(), s, run.Options{
				Binary: testenv.Schism(t), Out: filepath.Join(t.TempDir(), "run"), Progress: runtest.Log(t),
			})
			if err != nil {
				t.Fatal(err)
			}
			if r := outcome.Result; r.Verdict != c.verdict {
				t.Errorf("%v, want %v: %v", r.Verdict, c.verdict, r.Why)
			}
			bounded(t, filepath.Join(outcome.Dir.Clients(), "n1.log"))
		})
	}
}

func parse(t *testing.T, how, workload string, set ...string) *scenario.Scenario {
	t.Helper()
	text := fmt.Sprintf(`name: misbehaviour
cluster: {runtime: process, nodes: 1}
client: {exec: [%q, %s, %q]}
workload: {name: %s, clients: 3, rate: 90/s, duration: 1s, timeout: %v}
`, program(t), asClient, how, workload, timeout(how))
	s, err := scenario.Parse("x.yaml", []byte(text), set...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Every workload can be asked over the protocol, transactions too.
func TestRun_EveryWorkload(t *testing.T) {
	clustertest.Parallel(t)
	for _, kind := range workload.Kinds() {
		t.Run(kind.Name, func(t *testing.T) {
			t.Parallel()
			var set []string
			if kind.Optional {
				set = []string{"client.env={MODEL: " + kind.Model + "}",
					"client.operations=[" + strings.Join(slices.Collect(maps.Keys(kind.Mix)), ", ") + "]"}
			}
			var r *checker.Result
			for _, length := range []string{"1s", "5s", "25s"} { // until each kind of operation has succeeded
				s := parse(t, "none", kind.Name, append(set, "workload.duration="+length)...)
				outcome, err := run.Run(t.Context(), s, run.Options{
					Binary: testenv.Schism(t), Out: filepath.Join(t.TempDir(), "run"), Progress: runtest.Log(t),
				})
				if err != nil {
					t.Fatal(err)
				}
				if r = outcome.Result; r.Verdict != checker.Vacuous {
					break
				}
			}
			if r.Verdict != checker.Valid {
				t.Errorf("%v: %v", r.Verdict, r.Why)
			}
		})
	}
}
