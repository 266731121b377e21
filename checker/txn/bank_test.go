package txn

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// bankStore is a bank in memory. Its reads may see half of a transfer.
type bankStore struct {
	r         *rand.Rand
	shape     checkertest.Shape
	held      []int64
	fractured float64 // share of reads that see half of a transfer
	lossy     float64 // share of transfers that lose half of their effect
	last      []int64 // by account, the change by the last transfer
}

func (b *bankStore) Ask(history.Process) history.Operation {
	if b.r.IntN(2) == 0 {
		return history.Operation{F: history.Read, Input: history.Nil}
	}
	from := b.r.IntN(len(b.held))
	to := (from + 1 + b.r.IntN(len(b.held)-1)) % len(b.held)
	return history.Operation{F: history.Transfer, Input: history.Encode(history.TransferOf{From: fmt.Sprint(from),
		To: fmt.Sprint(to), Amount: 1 + b.r.Int64N(3)})}
}

func (b *bankStore) TakeEffect(o *history.Operation) {
	if o.F == history.Transfer {
		if b.shape.Outcome(b.r, o) {
			t, _ := history.SplitTransfer(o.Input)
			b.last = make([]int64, len(b.held))
			b.last[t.From[0]-'0'], b.last[t.To[0]-'0'] = -t.Amount, t.Amount
			if b.r.Float64() < b.lossy {
				b.last[t.To[0]-'0'] = 0
			}
			for i, n := range b.last {
				b.held[i] += n
			}
		}
		return
	}
	o.Outcome = history.OK
	shown := slices.Clone(b.held)
	if b.last != nil && b.r.Float64() < b.fractured {
		i := b.r.IntN(len(shown))
		shown[i] -= b.last[i]
	}
	o.Output = balancesOf(shown)
}

func balancesOf(amounts []int64) history.Value {
	var words []string
	for i, n := range amounts {
		words = append(words, fmt.Sprintf(`"%d":%d`, i, n))
	}
	return history.Value("{" + strings.Join(words, ",") + "}")
}

// If all reads are snapshots, the history is valid. If it is reported as invalid, no set of
// transfers explains all reads. The reference checker tries every set of transfers for each read,
// from the initial balances.
func TestBank_AgreesWithBruteForce(t *testing.T) {
	count := make(map[checker.Verdict]int)
	histories := rounds(2000)
	for seed := range uint64(histories) {
		r := rand.New(rand.NewPCG(seed, checkertest.Seed()))
		b := &bankStore{r: r, held: make([]int64, 2+r.IntN(3)), shape: checkertest.RandomShape(r)}
		for i := range b.held {
			b.held[i] = 10
		}
		if seed%2 == 0 {
			b.fractured, b.lossy = []float64{0, 0.8}[r.IntN(2)], []float64{0.3, 0.5}[r.IntN(2)]
		}
		begin := slices.Clone(b.held)
		h := &history.History{Operations: spread(b.shape.Play(r, b))}
		if r.IntN(2) == 0 {
			h.Header.Initial.Keys = make(map[string]history.Value)
			for i, n := range begin {
				h.Header.Initial.Keys[fmt.Sprint(i)] = history.Int(n)
			}
		}
		got := (Bank{NegativeBalances: true}).Check(t.Context(), h)
		count[got.Verdict]++
		explained := explainsBank(h.Operations, begin)
		switch {
		case got.Verdict == checker.Invalid && explained:
			t.Fatalf("seed %d: %s\n%s", seed, got.Message, checkertest.Dump(h.Operations))
		case b.fractured+b.lossy == 0 && got.Verdict == checker.Invalid, got.Verdict == checker.Valid &&
			totals(h.Operations) > 1, got.Verdict == checker.Unknown:
			t.Fatalf("seed %d: %v, %s\n%s", seed, got.Verdict, got.Message, checkertest.Dump(h.Operations))
		}
		for _, a := range got.Anomalies {
			if err := checkBankAnomaly(h, begin, a); err != nil {
				t.Fatalf("seed %d: %v: %+v\n%s", seed, err, a, checkertest.Dump(h.Operations))
			}
		}
	}
	t.Log(count)
	if 3*count[checker.Valid] < histories || 4*count[checker.Invalid] < histories {
		t.Errorf("%v: want both", count)
	}
}

var (
	bankMessage = regexp.MustCompile(`^Read skew \(G-single\): (client .*? s) shows a total of (-?\d+), although ` +
		`(?:the initial total is|(client .*? s) shows) (-?\d+), and transfers never change (?:it|the total)` +
		`(?:; (\d+) of (\d+) reads (?:contradict the initial balances|do not show (-?\d+)))?\.$`)
	bankHint = regexp.MustCompile(`state\.(?: The difference, (-?\d+), is the amount of (.*), which (ran|may have run) ` +
		`at the same time\.)?$`)
)

// checkBankAnomaly checks that the reads of a proof contradict each other or the initial balances,
// and compares the claims of its sentences with the history.
func checkBankAnomaly(h *history.History, begin []int64, a checker.Anomaly) error {
	m, hint := bankMessage.FindStringSubmatch(a.Message), bankHint.FindStringSubmatch(a.Proof)
	if m == nil || hint == nil {
		return errors.New("a sentence has no known form")
	}
	reads := slices.DeleteFunc(slices.Clone(h.Operations),
		func(o history.Operation) bool { return o.F != history.Read || o.Outcome != history.OK })
	find := func(name, total string) int {
		return slices.IndexFunc(reads, func(o history.Operation) bool {
			return slices.Contains(a.Ops, o.Call) && showReadWithTime(&o) == name && fmt.Sprint(totalOf(o.Output)) == total
		})
	}
	at, usual := find(m[1], m[2]), m[4]
	if at < 0 || reads[at].Call != a.Focus || m[2] == usual || m[3] != "" && find(m[3], usual) < 0 ||
		m[3] == "" && (len(h.Header.Initial.Keys) == 0 || usual != fmt.Sprint(totalOf(balancesOf(begin)))) {
		return errors.New("the proof does not show these two totals")
	}
	read, all := reads[at], len(reads)
	off := len(slices.DeleteFunc(reads, func(o history.Operation) bool { return fmt.Sprint(totalOf(o.Output)) == usual }))
	if m[5] != "" && (m[5] != fmt.Sprint(off) || m[6] != fmt.Sprint(all) || m[7] != "" && m[7] != usual) {
		return fmt.Errorf("%d of %d reads are wrong", off, all)
	}
	if hint[1] != "" && !slices.ContainsFunc(h.Operations, func(o history.Operation) bool {
		t, _ := history.SplitTransfer(o.Input)
		difference, _ := strconv.ParseInt(hint[1], 10, 64)
		return checker.ShowWrite(&o) == hint[2] && t.Amount == max(difference, -difference) &&
			fmt.Sprint(totalOf(read.Output)-difference) == usual && o.Call < read.Return &&
			(o.Return > read.Call || o.Outcome == history.Info && hint[3] != "ran")
	}) {
		return errors.New("there is no such transfer")
	}
	return nil
}

func totals(ops []history.Operation) int {
	all := make(map[int64]bool)
	for _, o := range ops {
		if o.F == history.Read && o.Outcome == history.OK {
			all[totalOf(o.Output)] = true
		}
	}
	return len(all)
}

func totalOf(balances history.Value) (sum int64) {
	for account := range strings.SplitSeq(strings.Trim(string(balances), "{}"), ",") {
		_, amount, _ := strings.Cut(account, ":")
		n, _ := strconv.ParseInt(amount, 10, 64)
		sum += n
	}
	return sum
}

// explainsBank reports whether each read shows the initial balances after some of the transfers.
func explainsBank(ops []history.Operation, begin []int64) bool {
	var transfers []history.TransferOf
	for _, o := range ops {
		if o.F == history.Transfer && o.Outcome != history.Fail {
			one, _ := history.SplitTransfer(o.Input)
			transfers = append(transfers, one)
		}
	}
	possible := make(map[string]bool)
	for set := range 1 << len(transfers) {
		held := slices.Clone(begin)
		for i, one := range transfers {
			if set>>i&1 == 1 {
				held[one.From[0]-'0'] -= one.Amount
				held[one.To[0]-'0'] += one.Amount
			}
		}
		possible[string(balancesOf(held))] = true
	}
	for _, o := range ops {
		if o.F == history.Read && o.Outcome == history.OK && !possible[string(o.Output)] {
			return false
		}
	}
	return true
}

// bankReads returns a history that consists of reads, one after the other.
func bankReads(balances map[string]history.Value, reads ...string) *history.History {
	h := &history.History{Header: history.Header{Initial: history.Initial{Keys: balances}}}
	for i, text := range reads {
		h.Operations = append(h.Operations, history.Operation{Process: history.Process(i), F: history.Read,
			Input: history.Nil, Output: history.Value(text), Outcome: history.OK, Call: int64(2 * i), Return: int64(2*i + 1)})
	}
	return h
}

func TestBank_Golden(t *testing.T) {
	known := map[string]history.Value{"a": history.Int(5), "b": history.Int(5)}
	for _, c := range []struct {
		name     string
		balances map[string]history.Value
		reads    []string
		verdict  checker.Verdict
		anomaly  string
	}{
		{"one total", nil, []string{`{"a":5,"b":5}`, `{"b":10,"a":0}`}, checker.Valid, ""},
		{"one total, and an account below zero", nil, []string{`{"a":5,"b":5}`, `{"b":12,"a":-2}`}, checker.Invalid,
			checker.NegativeBalance},
		{"two totals", nil, []string{`{"a":5,"b":5}`, `{"a":5,"b":4}`}, checker.Invalid, checker.GSingle},
		{"one read, and an unknown total", nil, []string{`{"a":5,"b":4}`}, checker.Valid, ""},
		{"one read of another total", known, []string{`{"a":5,"b":4}`}, checker.Invalid, checker.GSingle},
		{"an account is missing", nil, []string{`{"a":5,"b":5}`, `{"a":5}`}, checker.Unknown, ""},
		{"an initial account is missing", known, []string{`{"a":5,"b":5}`, `{"a":10}`}, checker.Invalid, checker.GSingle},
		{"an account that is nil does not exist", known, []string{`{"a":10,"b":null}`}, checker.Invalid, checker.GSingle},
		{"an account that did not exist", known, []string{`{"a":5,"b":5,"c":0}`}, checker.Invalid, checker.DirtyRead},
		{"different accounts, and two totals of the same ones", nil, []string{`{"a":5}`, `{"a":5,"b":5}`, `{"a":5,"b":6}`},
			checker.Invalid, checker.GSingle},
		{"no integer", nil, []string{`{"a":5.5}`}, checker.Unknown, ""},
		{"no integer, and two totals", nil, []string{`{"a":5.5}`, `{"a":1}`, `{"a":2}`}, checker.Invalid, checker.GSingle},
		{"total above 64 bits", nil, []string{`{"a":9223372036854775807,"b":1}`}, checker.Unknown, ""},
		{"total below 64 bits", nil, []string{`{"a":-9223372036854775807,"b":-2}`}, checker.Unknown, ""},
		{"no reads", nil, nil, checker.Vacuous, ""},
	} {
		got := (Bank{}).Check(t.Context(), bankReads(c.balances, c.reads...))
		name := ""
		for _, a := range got.Anomalies {
			name += a.Name
		}
		if got.Verdict != c.verdict || name != c.anomaly || got.Message == "" {
			t.Errorf("%s: %v %s %q, want %v %s", c.name, got.Verdict, name, got.Message, c.verdict, c.anomaly)
		}
		t.Logf("%s: %s", c.name, got.Message)
	}
}

// The anomaly names the read that most others contradict, and the transfer that ran at that time.
func TestBank_Clients(t *testing.T) {
	h := bankReads(nil, `{"a":5,"b":5}`, `{"a":2,"b":5}`, `{"a":2,"b":8}`)
	h.Operations = append(h.Operations, history.Operation{Process: 7, F: history.Transfer,
		Input: history.Value(`{"from":"a","to":"b","amount":3}`), Outcome: history.Info, Call: 1, Return: -1})
	slices.SortFunc(h.Operations, func(a, b history.Operation) int { return int(a.Call - b.Call) })
	got := (Bank{}).Check(t.Context(), h)
	a := got.Anomalies[0]
	if want := "Read skew (G-single): client 1's read at 0.000 s shows a total of 7, although client 0's read at " +
		"0.000 s shows 10, and transfers never change the total."; a.Message != want {
		t.Errorf("%q\nwant %q", a.Message, want)
	}
	want := "The difference, -3, is the amount of client 7's transfer of 3 from a to b, which may have run at the " +
		"same time."
	if !strings.HasSuffix(a.Proof, want) {
		t.Errorf("%q lacks %q", a.Proof, want)
	}
	if !slices.Equal(a.Ops, []int64{0, 2}) || a.Focus != 2 {
		t.Errorf("%v, focus %d", a.Ops, a.Focus)
	}
}

// The difference between two totals may exceed 64 bits. Then no transfer explains it.
func TestBank_TotalsFarApart(t *testing.T) {
	h := bankReads(nil, `{"a":9223372036854775807,"b":0}`, `{"a":-5,"b":0}`)
	h.Operations = append(h.Operations, history.Operation{Process: 7, F: history.Transfer,
		Input: history.Value(`{"from":"a","to":"b","amount":9223372036854775804}`), Outcome: history.Info, Call: 1,
		Return: -1})
	slices.SortFunc(h.Operations, func(a, b history.Operation) int { return int(a.Call - b.Call) })
	got := (Bank{NegativeBalances: true}).Check(t.Context(), h).Anomalies
	if len(got) != 1 || strings.Contains(got[0].Proof, "The difference") {
		t.Errorf("%+v", got)
	}
}
