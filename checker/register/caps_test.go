package register

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/engine"
	"schism/checker/search"
	"schism/history"
	"schism/internal/testenv"
)

// hopeless returns a key that no search decides in reasonable time. More than 64 clients write the
// same few values at the same time, again and again, and the last reads contradict each other.
func hopeless(key string, ops, clients int, index *int64) []history.Operation {
	r := rand.New(rand.NewPCG(5, 6))
	var all []history.Operation
	for first := 0; first < ops; first += clients {
		for c := range clients {
			o := history.Operation{Process: history.Process(c), Key: key, F: history.Write, Call: *index, Outcome: history.OK}
			o.Input = history.Int(int64(r.IntN(5)))
			if r.IntN(3) == 0 {
				o.F, o.Input, o.Output = history.Read, nil, history.Int(int64(r.IntN(5)))
			}
			all = append(all, o)
			*index++
		}
		for i := len(all) - clients; i < len(all); i++ {
			all[i].Return = *index
			*index++
		}
	}
	for v := range int64(2) { // one write of each value cannot explain 0, 1, 0, 1
		all = append(all, history.Operation{Process: history.Process(1 + v), Key: key, F: history.Write,
			Input: history.Int(v), Call: *index + v, Return: *index + 10 + v, Outcome: history.OK})
	}
	for i := range int64(4) {
		all = append(all, history.Operation{Key: key, F: history.Read, Output: history.Int(i % 2),
			Call: *index + 2 + 2*i, Return: *index + 3 + 2*i, Outcome: history.OK})
	}
	*index += 12
	return all
}

// mixed returns two hopeless keys, and two easy ones that zones cannot judge. One of the easy ones
// is invalid.
func mixed(ops int) *history.History {
	var index int64
	h := &history.History{}
	for _, key := range []string{"a", "c"} {
		h.Operations = append(h.Operations, hopeless(key, ops, 80, &index)...)
	}
	for _, key := range []string{"b", "d"} {
		for i, v := range []string{"1", "2", "1"} {
			h.Operations = append(h.Operations, history.Operation{
				Process: 1, Key: key, F: history.Write, Input: history.Value(v), Outcome: history.OK,
				Call: index + int64(2*i), Return: index + int64(2*i) + 1,
			})
		}
		seen := map[string]string{"b": "1", "d": "2"}[key]
		h.Operations = append(h.Operations, history.Operation{
			Process: 1, Key: key, F: history.Read, Output: history.Value(seen), Outcome: history.OK, Call: index + 6,
			Return: index + 7,
		})
		index += 8
	}
	return h
}

func checkMixed(t *testing.T, c checker.Check, why string) {
	t.Helper()
	if c.Verdict != checker.Invalid || len(c.Keys) != 4 {
		t.Fatalf("verdict %v over %d keys, want invalid over 4: %+v", c.Verdict, len(c.Keys), c)
	}
	want := []checker.Verdict{checker.Unknown, checker.Valid, checker.Unknown, checker.Invalid}
	for i, k := range c.Keys {
		if k.Verdict != want[i] {
			t.Errorf("key %s is %v (%s), want %v", k.Key, k.Verdict, k.Message, want[i])
		}
		if want[i] == checker.Unknown && !strings.Contains(k.Message, why) {
			t.Errorf("key %s: %q does not say %q", k.Key, k.Message, why)
		}
	}
}

// The search would not end without its limit.
func TestRegister_TimeLimit(t *testing.T) {
	c := Checker{Limits: checker.Limits{Time: 500 * time.Millisecond}}.Check(t.Context(), mixed(400))
	checkMixed(t, c, "in the time allowed; its first ")
}

// TestRegister_InvalidFromStart judges a key that is hopeless as a whole, with an anomaly before
// the hopeless part.
func TestRegister_InvalidFromStart(t *testing.T) {
	index := int64(100)
	h := &history.History{Operations: hopeless("a", 400, 80, &index)}
	for i, v := range []string{"7", "8", "7", "8"} {
		h.Operations = append(h.Operations, history.Operation{
			Process: 1, Key: "a", F: history.Write, Input: history.Value(v), Outcome: history.OK, Call: int64(2 * i),
			Return: int64(2*i) + 1,
		})
	}
	h.Operations = append(h.Operations, history.Operation{
		Process: 1, Key: "a", F: history.Read, Output: history.Value("7"), Outcome: history.OK, Call: 8, Return: 9,
	})
	slices.SortFunc(h.Operations, func(a, b history.Operation) int { return int(a.Call - b.Call) })
	c := Checker{Limits: checker.Limits{Time: 5 * time.Second}}.Check(t.Context(), h)
	if c.Verdict != checker.Invalid || len(c.Anomalies) != 1 || c.Anomalies[0].Name != checker.StaleRead ||
		c.Anomalies[0].Focus != 8 {
		t.Errorf("want the stale read of event 8: %+v", c)
	}
}

// The limit is an hour, so only the end of the context can stop the search.
func TestRegister_Cancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(300*time.Millisecond, cancel)
	c := Checker{Limits: checker.Limits{Time: time.Hour}}.Check(ctx, mixed(400))
	checkMixed(t, c, "in the time allowed")
}

const capEnv = "SCHISM_TEST_MEMORY_CAP"

// TestMemoryCap checks in a separate process, because the kernel reports the greatest resident size
// per process.
func TestMemoryCap(t *testing.T) {
	const limit = 256 << 20
	if os.Getenv(capEnv) != "" {
		measure(t, limit)
		return
	}
	if testing.Short() {
		t.Skip("it judges long histories in processes of their own")
	}
	testenv.Unraced(t, "has memory of its own, which counts as resident")
	_, err := os.Stat("/proc/self/status") // it has the resident size
	testenv.Need(t, "linux", err)
	cmd := exec.Command(os.Args[0], "-test.run=^TestMemoryCap$")
	cmd.Env = append(os.Environ(), capEnv+"=yes")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("the process that checks: %v\n%s", err, out)
	}
	var got measured
	if err := json.Unmarshal(out[:strings.LastIndex(string(out), "}")+1], &got); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Logf("peak %d MB of %d MB allowed, after %.1f s", got.Peak>>20, limit>>20, got.Seconds)
	if got.Peak > limit*3/2 {
		t.Errorf("the process grew to %d MB, want at most 1.5 × %d MB", got.Peak>>20, limit>>20)
	}
	checkMixed(t, got.Check, "more memory than allowed")
}

type measured struct {
	Peak    uint64
	Seconds float64
	Check   checker.Check
}

// measure runs in the process that TestMemoryCap starts.
func measure(t *testing.T, limit uint64) {
	started := time.Now()
	c := Checker{Limits: checker.Limits{Time: time.Minute, Memory: limit}}.Check(t.Context(), mixed(20_000))
	m := measured{Peak: peak(t), Seconds: time.Since(started).Seconds(), Check: c}
	if err := json.NewEncoder(os.Stdout).Encode(m); err != nil {
		t.Fatal(err)
	}
}

func peak(t *testing.T) uint64 {
	t.Helper()
	f, err := os.Open("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		var kb uint64
		if _, err := fmt.Sscanf(lines.Text(), "VmHWM: %d kB", &kb); err == nil {
			return kb << 10
		}
	}
	t.Fatal("the kernel does not report the peak")
	return 0
}

// TestRegister_ManyInvalidKeys explains when the time is over: every invalid key must still get a
// proof. The verdicts are decided first and without a time limit, so the load of the machine has no
// influence.
func TestRegister_ManyInvalidKeys(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 9))
	h := &history.History{}
	base := int64(0)
	const keys = 60
	shape := checkertest.Shape{Operations: 60, Clients: 5, Values: 3, Unknown: 0.1, Lies: 0.3}
	for i := range keys {
		ops := play(r, shape)
		for _, o := range ops {
			o.Key = fmt.Sprint("k", i)
			o.Call += base
			o.Return += base
			h.Operations = append(h.Operations, o)
		}
		base += 1000
	}
	var judged []engine.Key
	invalid := 0
	for _, k := range split(h) {
		j := newJudgement(k)
		if j.Verdict = checker.Valid; !checkertest.Ask(j.Model, j.Beginning(j.Size)) {
			j.Verdict = checker.Invalid
			invalid++
		}
		judged = append(judged, j)
	}
	if invalid < keys/2 {
		t.Fatalf("only %d keys of %d are invalid: nothing to explain", invalid, keys)
	}
	started := time.Now()
	anomalies := engine.Explain(h, "register", judged, search.Unguarded(), started)
	took := time.Since(started)
	explained := make(map[string]bool)
	longest := 0
	for _, a := range anomalies {
		explained[a.Key] = true
		longest = max(longest, len(a.Ops))
		if a.Message == "" || a.Proof == "" || !slices.Contains(a.Ops, a.Focus) {
			t.Errorf("key %s: %+v is not explained", a.Key, a)
		}
	}
	for _, k := range judged {
		if j := k.State(); explained[j.Name] != (j.Verdict == checker.Invalid) {
			t.Errorf("key %s is %v: %s; explained: %v", j.Name, j.Verdict, j.Why, explained[j.Name])
		}
	}
	if len(explained) != invalid {
		t.Errorf("%d of %d invalid keys have a proof", len(explained), invalid)
	}
	t.Logf("%d of %d keys invalid, %d anomalies of up to %d operations in %v", invalid, keys, len(anomalies), longest,
		took)
}

// crowded returns a key with unique values that no search decides, because many clients write at
// the same time. One client reads the values in order. With stale, the last read shows a value of
// the first round.
func crowded(stale bool, index *int64) (all []history.Operation) {
	const rounds, clients = 10, 40
	read := func(value int64) {
		all = append(all, history.Operation{
			Process: clients, Key: "a", F: history.Read, Output: history.Int(value), Outcome: history.OK, Call: *index,
			Return: *index + 1,
		})
		*index += 2
	}
	for round := range int64(rounds) {
		for c := range int64(clients) {
			all = append(all, history.Operation{
				Process: history.Process(c), Key: "a", F: history.Write, Input: history.Int(100 + clients*round + c),
				Outcome: history.OK,
				Call:    *index, Return: *index + clients,
			})
			*index++
		}
		*index += clients
		read(100 + clients*round)
	}
	if stale {
		read(101)
	}
	return all
}

// An anomaly that is certain while the history grows stays certain, even if values recur later and
// the whole cannot be decided. Without one the key stays undecided.
func TestCheck_Cancelled(t *testing.T) {
	for stale, want := range map[bool]checker.Verdict{true: checker.Invalid, false: checker.Unknown} {
		index := int64(0)
		h := &history.History{Operations: crowded(stale, &index)}
		beginning := Checker{}.Check(t.Context(), h).Verdict
		h.Operations = append(h.Operations, hopeless("a", 400, 80, &index)...)
		check := Checker{Limits: checker.Limits{Time: time.Second}}.Check(t.Context(), h)
		if beginning == checker.Invalid != stale || check.Verdict != want {
			t.Errorf("stale %v: the beginning is %v, and the whole %v: %s", stale, beginning, check.Verdict, check.Message)
		}
		if stale && (len(check.Anomalies) != 1 || check.Anomalies[0].Name != checker.StaleRead ||
			len(check.Anomalies[0].Ops) > 6) {
			t.Errorf("%+v", check.Anomalies)
		}
	}
}
