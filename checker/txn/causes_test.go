package txn

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// laggingStore is causally consistent, and keeps no stronger level: each client reads the commits
// up to some time ago, and its own. A client that times out goes on under a new number.
type laggingStore struct {
	list          bool
	txns, clients int
	keys, perKey  int     // a new key replaces one that has had perKey writes
	timeouts      float64 // share of the transactions
	lie           int     // one read in the middle misses this many versions
}

func (s laggingStore) history(r *rand.Rand) *history.History {
	type key struct {
		name   int
		values []string
		since  []int // by value: the transaction that wrote it
	}
	keys := make([]*key, s.keys)
	for i := range keys {
		keys[i] = &key{name: i}
	}
	process, seen, own := make([]int, s.clients), make([]int, s.clients), make([]map[*key]int, s.clients)
	for c := range process {
		process[c], own[c] = c, make(map[*key]int)
	}
	h, text, value, processes := &history.History{}, randomStore{list: s.list}, 0, s.clients
	for t := range s.txns {
		c := t % s.clients
		o := history.Operation{Process: history.Process(process[c]), F: history.Txn, Outcome: history.OK, Call: int64(2 * t),
			Return: int64(2*(t+r.IntN(s.clients)) + 1)}
		if r.Float64() < s.timeouts {
			o.Outcome, process[c] = history.Info, processes
			processes++
		}
		used := make(map[int]bool) // by key: it is written
		for range 1 + r.IntN(4) {
			used[r.IntN(s.keys)] = r.IntN(2) == 0
		}
		seen[c] = max(seen[c], t-r.IntN(5*s.clients))
		for k, writes := range used {
			if !writes {
				seen[c] = max(seen[c], own[c][keys[k]])
			}
		}
		commits := o.Outcome == history.OK || r.IntN(2) == 0
		var steps []playStep
		for _, i := range slices.Sorted(maps.Keys(used)) {
			k := keys[i]
			step := playStep{writes: used[i], key: strconv.Itoa(k.name)}
			if step.writes {
				value++
				step.value = strconv.Itoa(value)
			} else {
				n, _ := slices.BinarySearch(k.since, seen[c])
				if s.lie > 0 && 2*t > s.txns && n >= s.lie && o.Outcome == history.OK {
					n, s.lie = n-s.lie, 0
				}
				step.saw = k.values[:n]
			}
			if step.writes && commits {
				k.values, k.since, own[c][k] = append(k.values, step.value), append(k.since, t), t+1
			}
			if steps = append(steps, step); len(k.values) == s.perKey {
				keys[i] = &key{name: k.name + s.keys}
			}
		}
		if o.Input = text.text(steps, false); o.Outcome == history.OK {
			o.Output = text.text(steps, true)
		}
		h.Operations = append(h.Operations, o)
	}
	spread(h.Operations)
	return h
}

// byTheorem applies the rule of causes.go to every read and every writer. Values must be unique,
// no transaction may use a key twice, and each one must depend on earlier ones only.
func byTheorem(ops []history.Operation) bool {
	all, _ := refTxns(ops)
	writer, writers := make(map[string]int), make(map[string][]int)
	for t, d := range all {
		for _, m := range d.steps {
			if m.writes {
				writer[m.value], writers[m.key] = t, append(writers[m.key], t)
			}
		}
	}
	past, earlier := make([]big.Int, len(all)), make([]big.Int, len(all))
	add := func(to []big.Int, t, from int) { to[t].SetBit(to[t].Or(&to[t], &to[from]), from, 1) }
	for t, d := range all {
		for from := range t {
			if before(SessionOrder, all[from], d) {
				add(past, t, from)
			}
		}
		for _, m := range d.steps {
			for _, v := range m.elements() {
				add(past, t, writer[v])
			}
		}
		earlier[t].Set(&past[t])
	}
	for t, d := range all {
		for _, m := range d.steps {
			shown := m.elements()
			for _, w := range writers[m.key] {
				if m.writes || !d.ok() || past[t].Bit(w) == 0 ||
					slices.ContainsFunc(shown, func(v string) bool { return writer[v] == w }) {
					continue
				}
				if len(shown) == 0 || strings.Contains(string(all[w].Input), "append") {
					return false // a list shows all earlier appends
				}
				add(earlier, writer[shown[0]], w)
			}
		}
	}
	for via := range all {
		for t := range all {
			if earlier[t].Bit(via) == 1 {
				if add(earlier, t, via); t == via {
					return false
				}
			}
		}
	}
	return true
}

// With hundreds of clients, pasts are trees of several levels.
func TestCausalConsistency_ManyClients(t *testing.T) {
	for _, k := range txnModels()[:2] {
		t.Run(k.name, func(t *testing.T) {
			c := tryRandom(t, rounds(160), func(r *rand.Rand, c *statistics) error {
				s := laggingStore{list: k.list, txns: 40 << r.IntN(5), clients: 2 + r.IntN(20), keys: 1 + r.IntN(9), perKey: 24,
					timeouts: []float64{0.02, 0.2, 0.6}[r.IntN(3)], lie: r.IntN(8)}
				ops := s.history(r).Operations
				c.histories++
				check, err := k.judge(ops, CausalConsistency.Level(), c)
				if valid := check.Verdict == checker.Valid; err == nil && (valid != byTheorem(ops) || !valid && s.lie == 0) {
					err = fmt.Errorf("%+v: %v: %s", s, check.Verdict, check.Message)
				}
				return err
			})
			if c.valid[CausalConsistency] == 0 || c.names[checker.MissingCause] == 0 {
				t.Error("the histories are one-sided")
			}
		})
	}
}

// Thousands of clients fit in a small part of the memory that a count for each of them would need.
func TestCausalConsistency_Memory(t *testing.T) {
	h := laggingStore{txns: 10_000, clients: 20, keys: 10, timeouts: 0.2}.history(rand.New(rand.NewPCG(1, 2)))
	for memory, want := range map[uint64]checker.Verdict{16 << 20: checker.Valid, 1 << 20: checker.Unknown} {
		check := RWRegister{Isolation: CausalConsistency, Limits: checker.Limits{Memory: memory}}.Check(t.Context(), h)
		if check.Verdict != want {
			t.Errorf("%d bytes: %v, want %v: %s", memory, check.Verdict, want, check.Message)
		}
	}
}

// Each reader misses ten writes. Only the last one disagrees with the others about their order.
func TestCausalConsistency_ManyOverwrites(t *testing.T) {
	text := ""
	var reads, shown []string
	for i := range 11 {
		text += fmt.Sprintf("%d w x %[1]d, w y%[1]d 1\n%[1]d ok\n", i)
		reads, shown = append(reads, fmt.Sprintf("r y%d", i)), append(shown, fmt.Sprintf("y%d=1", i))
	}
	text += "20 " + strings.Join(reads, ", ") + ", w z 1\n20 ok " + strings.Join(shown, " ") + "\n"
	for i := 30; i < 40; i++ {
		text += fmt.Sprintf("%d r z, r x\n%[1]d ok z=1 x=0\n", i)
	}
	for last, want := range []checker.Verdict{checker.Valid, checker.Invalid} {
		h := parseHistory(t, text+fmt.Sprintf("40 r z, r x\n40 ok z=1 x=%d", last))
		if got, err := txnModels()[1].judge(h.Operations, CausalConsistency.Level(), newStatistics()); err != nil ||
			got.Verdict != want {
			t.Errorf("the last read shows %d: %v, want %v: %v", last, got.Verdict, want, err)
		}
	}
}

func TestProve_NamesCauses(t *testing.T) {
	for name, c := range map[string]struct {
		history string
		by      func(Isolation) checker.Checker
		level   Isolation
		want    string // the beginning of the message
	}{
		"half of a transaction": {by: newListAppend, history: `
			1 append x 1, append y 2
			1 ok
			2 r x, r y
			2 ok x=[] y=[2]`,
			want: "Missing cause: T1 appended 1 to x and appended 2 to y; T2 read x = [] and read y = [2]. T1 is"},
		"an overwritten value": {by: newRWRegister, history: `
			1 w x 1, w y 2
			1 ok
			2 r x
			2 ok x=1
			2 w y 3
			2 ok
			2 r y
			2 ok y=2`,
			want: "Missing cause: T1 wrote x = 1 and wrote y = 2; T2 read x = 1; T3 wrote y = 3; T4 read y = 2. T1 is"},
		"an effect that timed out": {by: newRWRegister, history: `
			1 w x 1
			1 ok
			1 w y 2
			1 info
			2 r y, r x
			2 ok y=2 x=null`,
			want: "Missing cause: T1 wrote x = 1; T2 wrote y = 2; T3 read y = 2 and read x = nil. T1 is"},
		"an effect that timed out, found by the solver": {by: newRWRegister, level: StrongSessionSerializable, history: `
			3 w x 1
			3 ok
			1 w x 1
			1 ok
			1 w y 2
			1 info
			2 r y, r x
			2 ok y=2 x=null`,
			want: "Read skew (G-single): T1 wrote x = 1; T2 wrote y = 2; T3 read y = 2 and read x = nil. T1 is"},
	} {
		check := c.by(cmp.Or(c.level, CausalConsistency)).Check(t.Context(), parseHistory(t, c.history))
		if len(check.Anomalies) != 1 || !strings.HasPrefix(check.Anomalies[0].Message, c.want) {
			t.Errorf("%s: %s %+v\nwant %s", name, check.Message, check.Anomalies, c.want)
		}
	}
}

// The message about a long proof shows the cause and the read that missed it.
func TestProve_LongChain(t *testing.T) {
	text := "0 w x 1, w y 1\n0 ok\n"
	for i := 1; i < 20; i++ {
		text += fmt.Sprintf("%d r y, w y %d\n%[1]d ok y=%[1]d\n", i, i+1)
	}
	ops := parseHistory(t, text+"20 r y, r x\n20 ok y=20 x=null").Operations
	check, err := txnModels()[1].judge(ops, CausalConsistency.Level(), newStatistics())
	if err != nil || len(check.Anomalies) != 1 {
		t.Fatal(err, check)
	}
	for _, want := range []string{"T1 wrote x = 1", "T12 read y = 20 and read x = nil", "9 transactions between"} {
		if a := check.Anomalies[0]; !strings.Contains(a.Message, want) {
			t.Errorf("%q lacks %q", a.Message, want)
		}
	}
}

func BenchmarkCausalConsistency(b *testing.B) {
	for name, s := range map[string]laggingStore{
		"lists":             {list: true, keys: 10, perKey: 32},
		"registers":         {keys: 10, perKey: 32},
		"lasting-registers": {keys: 1000},
	} {
		for lie, want := range map[int]checker.Verdict{0: checker.Valid, 24: checker.Invalid} {
			b.Run(fmt.Sprintf("%s/%v", name, want), func(b *testing.B) {
				s.txns, s.clients, s.timeouts, s.lie = 300_000, 20, 0.01, lie
				by := newRWRegister
				if s.list {
					by = newListAppend
				}
				checkertest.Time(b, by(CausalConsistency), s.history(rand.New(rand.NewPCG(1, 2))), want)
			})
		}
	}
}
