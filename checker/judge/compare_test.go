package judge

import (
	"context"
	"flag"
	"fmt"
	"hash/maphash"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
	"schism/internal/testenv"
)

var (
	compare     = flag.Bool("compare", false, "check the same histories with schism and Porcupine, and print tables")
	compareTime = flag.Duration("compare-time", 4*time.Second, "the processor time of each checker for each row")
)

// TestCompare prints the tables in docs/measurements.md. Knossos takes part if the variable KNOSSOS
// has a command that checks the cas-register in the file that is added to it.
func TestCompare(t *testing.T) {
	if !*compare {
		t.Skip("with -compare only")
	}
	var tables strings.Builder
	t.Run("processes", func(t *testing.T) { tables.WriteString(compareProcesses(t)) })
	t.Run("registers", func(t *testing.T) { tables.WriteString(compareRegisters(t)) })
	t.Run("others", func(t *testing.T) { tables.WriteString(compareOthers(t)) })
	fmt.Println(tables.String())
}

// table starts a table in Markdown.
func table(columns ...string) string {
	return "\n" + row(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// porcupineFiles returns files of Porcupine's own tests, without its empty etcd log.
func porcupineFiles(t *testing.T, pattern string) []string {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "test_data", pattern))
	if len(files) == 0 {
		t.Fatalf("Porcupine has no files %s", pattern)
	}
	return slices.DeleteFunc(files, func(file string) bool { return filepath.Base(file) == "etcd_095.log" })
}

// compareProcesses starts one process for each of Porcupine's etcd logs.
func compareProcesses(t *testing.T) string {
	schism, lean := testenv.Build(t, "schism/cmd/schism"), testenv.Build(t, "schism/checker/judge/testdata/porcupine")
	tests := filepath.Join(t.TempDir(), "tests")
	build := exec.Command("go", "test", "-c", "-vet=off", "-o", tests, "github.com/anishathalye/porcupine")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var version, own, theirTests, theirLean spent
	logs := porcupineFiles(t, "jepsen/*.log")
	for _, log := range logs {
		number := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(log), "etcd_"), ".log")
		test := exec.Command(tests, "-test.run", "^TestEtcdJepsen"+number+"$")
		test.Dir = filepath.Join(log, "../../..")
		if version.run(t, exec.Command(schism, "version")) != 0 || theirTests.run(t, test) != 0 {
			t.Fatalf("schism version or %v failed", test)
		}
		got := own.run(t, exec.Command(schism, "check", log, "--model", "cas-register"))
		if want := theirLean.run(t, exec.Command(lean, log)); got != want {
			t.Errorf("%s: schism exits with %d, and Porcupine with %d", log, got, want)
		}
	}
	line := func(name string, s spent) string {
		mean := func(d time.Duration) string { return fmt.Sprintf("%.1f ms", d.Seconds()*1000/float64(len(logs))) }
		return row(name, mean(s.elapsed), mean(s.processor),
			fmt.Sprintf("%.2f", own.processor.Seconds()/s.processor.Seconds()))
	}
	return table(fmt.Sprintf("mean of %d processes", len(logs)), "elapsed", "CPU", "CPU of `schism check` / this") +
		line("`schism version`", version) + line("`schism check LOG --model cas-register`", own) +
		line("Porcupine's own test of the log", theirTests) + line("Porcupine in a minimal program, with `Hash`", theirLean)
}

// spent is the time that some processes took.
type spent struct{ elapsed, processor time.Duration }

// run adds the time of a command, and returns its exit status.
func (s *spent) run(t *testing.T, cmd *exec.Cmd) int {
	started := time.Now()
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	s.elapsed += time.Since(started)
	s.processor += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return cmd.ProcessState.ExitCode()
}

func compareRegisters(t *testing.T) string {
	columns := []string{"operations", "clients", "time-outs", "values", "wrong reads", "verdict", "schism", "Porcupine"}
	if os.Getenv("KNOSSOS") != "" {
		columns = append(columns, "Knossos")
	}
	rows := table(columns...)
	for _, c := range []struct {
		crashing
		early bool // see withWrongRead
	}{
		{crashing{1_000, 5, 0.01, 5, 0}, false}, {crashing{1_000, 20, 0.05, 5, 0}, false},
		{crashing{5_000, 20, 0, 5, 0}, false}, {crashing{5_000, 20, 0.01, 5, 0}, false},
		{crashing{20_000, 5, 0.05, 5, 0}, false}, {crashing{20_000, 60, 0.05, 5, 0}, false},
		{crashing{100_000, 20, 0.05, 5, 0}, false}, {crashing{1_000_000, 20, 0.05, 0, 0}, false},

		{crashing{5_000, 20, 0, 5, 9}, false}, {crashing{200, 5, 0.05, 5, 99}, false},
		{crashing{1_000, 5, 0.01, 5, 99}, false}, {crashing{1_000, 20, 0.05, 5, 99}, false},
		{crashing{20_000, 20, 0.001, 5, 99}, false}, {crashing{1_000, 5, 0.05, 5, 0}, true},
		{crashing{5_000, 20, 0.05, 5, 0}, true}, {crashing{100_000, 20, 0.05, 0, 0}, true},
	} {
		edn, values, wrong := c.edn(1), "unique", "none"
		if c.values > 0 {
			values = fmt.Sprint(c.values)
		}
		if c.staleReads > 0 {
			wrong = fmt.Sprint(c.staleReads, " at the end")
		}
		if c.early {
			edn, wrong = withWrongRead(edn), "1 early"
		}
		path := filepath.Join(t.TempDir(), "history.edn")
		if err := os.WriteFile(path, []byte(edn), 0o600); err != nil {
			t.Fatal(err)
		}
		cells := []string{withCommas(c.operations), fmt.Sprint(c.clients), fmt.Sprint(100*c.timeouts, "%"), values, wrong,
			compareFiles(t, history.ModelCASRegister, path)}
		if command := os.Getenv("KNOSSOS"); command != "" {
			cells = append(cells, knossos(t, command, path))
		}
		rows += row(cells...)
	}
	return rows
}

func withCommas(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}

// withWrongRead makes a read after a tenth of the history return nil, as if the register was lost.
func withWrongRead(edn string) string {
	const read = ":type :ok, :f :read, :value "
	at := len(edn)/10 + strings.Index(edn[len(edn)/10:], read) + len(read)
	return edn[:at] + "nil" + edn[at+strings.Index(edn[at:], ","):]
}

func compareOthers(t *testing.T) string {
	logs := porcupineFiles(t, "jepsen/*.log")
	rows := table("histories", "verdict", "schism", "Porcupine") +
		row(fmt.Sprintf("Porcupine's %d etcd logs", len(logs)), compareFiles(t, history.ModelCASRegister, logs...))
	for _, path := range porcupineFiles(t, "kv/*.txt") {
		rows += row("Porcupine's "+filepath.Base(path), compareFiles(t, history.ModelKV, path))
	}
	for _, timeouts := range []float64{0, 0.05} {
		rows += row(fmt.Sprintf("300 random `kv` histories, %v%% time-outs", 100*timeouts),
			compareAll(t, history.ModelKV, randomTexts(300, timeouts)...))
	}
	return rows
}

// randomTexts returns short histories of texts. A third of them may have stale reads.
func randomTexts(n uint64, timeouts float64) (all []*history.History) {
	for seed := range n {
		r := rand.New(rand.NewPCG(seed, 1))
		s := checkertest.Shape{Operations: 100, Clients: 5, Unknown: timeouts, Lies: []float64{0, 0, 0.1}[r.IntN(3)]}
		all = append(all, &history.History{Operations: s.Play(r, &text{Shape: s, Rand: r})})
	}
	return all
}

// text is a string that clients get, put and append to. Sometimes it shows an old value.
type text struct {
	checkertest.Shape
	*rand.Rand
	held, old string
	written   int
}

func (s *text) Ask(history.Process) history.Operation {
	s.written++
	return history.Operation{Key: "x", F: []string{history.Get, history.Get, history.Append, history.Append,
		history.Put}[s.IntN(5)], Input: history.Encode(fmt.Sprintf("%d ", s.written))}
}

func (s *text) TakeEffect(o *history.Operation) {
	if o.F == history.Get {
		o.Input = nil
	}
	if !s.Outcome(s.Rand, o) {
		return
	}
	switch o.F {
	case history.Get:
		o.Output = history.Encode(s.held)
		if s.Float64() < s.Lies {
			o.Output = history.Encode(s.old)
		}
	case history.Put:
		s.old, s.held = s.held, plain(o.Input)
	default:
		s.old, s.held = s.held, s.held+plain(o.Input)
	}
}

// compareFiles returns the cells with the verdicts, and with the costs of schism and Porcupine.
func compareFiles(t *testing.T, model string, paths ...string) string {
	var all []*history.History
	for _, path := range paths {
		in, err := readHistory(path, "", model)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, in.History)
	}
	return compareAll(t, model, all...)
}

// compareAll checks histories one after the other, first with schism and then with Porcupine.
func compareAll(t *testing.T, model string, all ...*history.History) string {
	m, err := FindModel(model)
	if err != nil {
		t.Fatal(err)
	}
	verdicts := make([]checker.Verdict, len(all))
	// cost fills in the verdicts that are still unknown, and compares the others.
	cost := func(check func(ctx context.Context, i int) checker.Verdict) string {
		decided := 0
		c := checkertest.Measure(*compareTime, func(ctx context.Context) {
			for i := 0; i < len(all) && ctx.Err() == nil; i++ {
				if v := check(ctx, i); v != checker.Unknown {
					if verdicts[i] != checker.Unknown && verdicts[i] != v {
						t.Errorf("schism says %v, and Porcupine %v", verdicts[i], v)
					}
					verdicts[i] = v
					decided++
				}
			}
		})
		took := fmt.Sprintf("%.3f s, %d MB", c.Processor.Seconds(), c.Memory/1e6)
		switch {
		case c.Processor >= *compareTime:
			return fmt.Sprintf("> %v s", compareTime.Seconds())
		case decided < len(all):
			return "gave up after " + took
		}
		return took
	}
	own := cost(func(ctx context.Context, i int) checker.Verdict { return m.New(Limits()).Check(ctx, all[i]).Verdict })
	operations := make([][]porcupine.Operation, len(all))
	for i, h := range all {
		operations[i] = forPorcupine(h)
	}
	theirs := cost(func(ctx context.Context, i int) checker.Verdict { return askPorcupine(ctx, model, operations[i]) })
	return showVerdicts(verdicts) + " | " + own + " | " + theirs
}

func showVerdicts(all []checker.Verdict) string {
	if len(all) == 1 {
		return all[0].String()
	}
	count := make(map[checker.Verdict]int)
	for _, v := range all {
		count[v]++
	}
	var parts []string
	for _, v := range slices.Sorted(maps.Keys(count)) {
		parts = append(parts, fmt.Sprint(count[v], " ", v))
	}
	return strings.Join(parts, ", ")
}

func knossos(t *testing.T, command, path string) string {
	ctx, cancel := context.WithTimeout(t.Context(), *compareTime)
	defer cancel()
	started := time.Now()
	err := exec.CommandContext(ctx, "sh", "-c", command+" "+path).Run()
	switch {
	case ctx.Err() != nil:
		return fmt.Sprintf("> %v s", compareTime.Seconds())
	case err != nil:
		return err.Error()
	}
	return fmt.Sprintf("%.2f s", time.Since(started).Seconds())
}

// askPorcupine returns Porcupine's verdict, or unknown if ctx ends first. Porcupine takes no
// context, so from then on every step fails and the search unwinds.
func askPorcupine(ctx context.Context, model string, ops []porcupine.Operation) checker.Verdict {
	var stopped atomic.Bool
	defer context.AfterFunc(ctx, func() { stopped.Store(true) })()
	m := peerModel(&stopped, 0, func(o *peerOp) (from, to int) { return o.fromID, o.toID })
	if model == history.ModelKV {
		m = peerModel(&stopped, "", func(o *peerOp) (from, to string) { return o.from, o.to })
	}
	switch linearizable := porcupine.CheckOperations(m, ops); {
	case linearizable:
		return checker.Valid
	case stopped.Load():
		return checker.Unknown
	}
	return checker.Invalid
}

// peerOp is an operation for Porcupine. Each value is there as a string and as a number.
type peerOp struct {
	f            byte // the first letter of its name
	key          string
	from, to     string // a read has only from
	fromID, toID int
	unknown      bool
}

// peerModel has all that makes the models in Porcupine's own tests fast: a partition for each key,
// a Hash, and numbers as the states of a register.
func peerModel[S int | string](stopped *atomic.Bool, initial S, values func(*peerOp) (from, to S)) porcupine.Model {
	seed := maphash.MakeSeed()
	return porcupine.Model{
		Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
			byKey := make(map[string][]porcupine.Operation)
			for _, o := range all {
				key := o.Input.(*peerOp).key
				byKey[key] = append(byKey[key], o)
			}
			return slices.Collect(maps.Values(byKey))
		},
		Init: func() any { return initial },
		Step: func(state, input, _ any) (bool, any) {
			o, held := input.(*peerOp), state.(S)
			switch from, to := values(o); {
			case stopped.Load():
				return false, state
			case o.f == 'r' || o.f == 'g': // read, get
				return held == from, state
			case o.f == 'a': // append
				return true, held + to
			case o.f == 'c' && held != from: // cas
				return o.unknown, state
			default:
				return true, to
			}
		},
		Hash: func(state any) uint64 { return maphash.Comparable(seed, state.(S)) },
	}
}

// forPorcupine leaves out operations that changed nothing, and reads without an answer.
func forPorcupine(h *history.History) (all []porcupine.Operation) {
	ids := map[string]int{"": 0}
	id := func(value string) int {
		if _, known := ids[value]; !known {
			ids[value] = len(ids)
		}
		return ids[value]
	}
	for i := range h.Operations {
		o := &h.Operations[i]
		p := &peerOp{f: o.F[0], key: o.Key, to: plain(o.Input), unknown: o.Outcome == history.Info}
		switch reads := o.F == history.Read || o.F == history.Get; {
		case o.Outcome == history.Fail || reads && p.unknown:
			continue
		case reads:
			p.from = plain(o.Output)
		case o.F == history.CAS:
			from, to, _ := history.SplitPair(o.Input)
			p.from, p.to = plain(from), plain(to)
		}
		p.fromID, p.toID = id(p.from), id(p.to)
		ret := o.Return
		if p.unknown {
			ret = math.MaxInt64
		}
		all = append(all, porcupine.Operation{Input: p, Call: o.Call, Return: ret})
	}
	return all
}

// plain returns a value as a text. Nil is the empty one.
func plain(v history.Value) string {
	if history.IsNil(v) {
		return ""
	}
	return strings.Trim(string(v), `"`)
}
