package txn

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// Bank judges reads of all accounts of a bank while clients transfer money between the accounts.
// All reads must show the same total.
//
// Theorem: assume that no transaction sees aborted or intermediate writes, and that no cycle has
// exactly one anti-dependency. These are the conditions of Adya's PL-2+, so they hold at snapshot
// isolation, repeatable-read and above. Then every transaction sees a consistent state: an
// invariant that each committed transaction preserves when it runs alone holds in all that a
// transaction sees (Adya, Weak Consistency, 1999, section 4.1). A transfer takes from one account
// what it gives to another, so it preserves the total. It does not matter which transfers took
// effect. Failed ones, and those with an unknown outcome, move money like all others and create
// none.
//
// The check is exact for this promise: either there is one total, or two reads show two. The
// anomaly is called G-single, because a read with a wrong total saw one half of a transfer but not
// the other. The read depends on the transfer (wr), and the transfer depends on the read (rw). If
// two transfers both wrote what one of them had read (a lost update), that is a cycle of one write
// dependency and one anti-dependency too. The totals do not show which of the two happened.
//
// Only the history can say what the total is, by the initial balances. Without them, two reads must
// contradict each other. It is also unknown then which accounts exist, so reads that show different
// accounts are undecided. Counterexample: an account was opened, with money from elsewhere.
//
// A balance below zero is an anomaly of its own, because the clients of this test never overdraw an
// account that they have seen. It is none if the bank allows it.
//
// Source: Jepsen's bank test (jepsen.tests.bank). There the test states the total and the accounts.
type Bank struct {
	NegativeBalances bool // the bank allows them
}

// Name returns the checker's name in results.
func (Bank) Name() string { return "bank" }

// Check judges each key separately. A key is a bank.
func (b Bank) Check(_ context.Context, h *history.History) checker.Check {
	check := checker.Check{Name: b.Name(), Verdict: checker.Valid}
	banks := make(map[string]*bank)
	reads := 0
	var unclear []string
	for i := range h.Operations {
		op := &h.Operations[i]
		if banks[op.Key] == nil {
			banks[op.Key] = &bank{h: h, key: op.Key}
		}
		if op.F != history.Read || op.Outcome != history.OK {
			continue
		}
		reads++
		if err := banks[op.Key].addRead(op); err != nil {
			unclear = append(unclear, showReadWithEvent(op)+": "+err.Error())
		}
	}
	for _, key := range slices.Sorted(maps.Keys(banks)) {
		found, why := banks[key].judge()
		check.Anomalies = append(check.Anomalies, found...)
		if why != "" {
			unclear = append(unclear, why)
		}
		if !b.NegativeBalances {
			check.Anomalies = append(check.Anomalies, banks[key].overdrawn()...)
		}
	}
	switch {
	case len(check.Anomalies) > 0:
		check.Verdict, check.Message = checker.Invalid, check.Anomalies[0].Message
	case len(unclear) > 0:
		check.Verdict, check.Message = checker.Unknown, "Not everything could be decided: "+unclear[0]+"."
	case reads == 0:
		check.Verdict, check.Message = checker.Vacuous, "No client read the accounts."
	default:
		check.Message = fmt.Sprintf("All reads show the same total. Reads: %d.", reads)
	}
	check.Figures = map[string]float64{"operations": float64(len(h.Operations)), "reads": float64(reads)}
	return check
}

// bank has the reads of one key.
type bank struct {
	h   *history.History
	key string
	// in the order of their calls
	reads []bankRead
}

// bankRead is the result of one read.
type bankRead struct {
	op       *history.Operation
	accounts string // their names, as JSON
	total    int64
	negative history.Balance // the first one, if its amount is below zero
}

func (b *bank) addRead(op *history.Operation) error {
	balances, err := history.SplitBalances(op.Output)
	if err != nil {
		return err
	}
	s := bankRead{op: op}
	var names []string
	for _, one := range balances {
		if one.Nil {
			continue // the account does not exist
		}
		names = append(names, one.Account)
		if one.Amount < 0 && s.negative.Amount == 0 {
			s.negative = one
		}
		if s.total, err = addAmounts(s.total, one.Amount); err != nil {
			return err
		}
	}
	s.accounts = string(history.Encode(names))
	b.reads = append(b.reads, s)
	return nil
}

func addAmounts(a, b int64) (int64, error) {
	if b > 0 && a > math.MaxInt64-b || b < 0 && a < math.MinInt64-b {
		return 0, fmt.Errorf("the total exceeds 64 bits")
	}
	return a + b, nil
}

// judge returns the worst anomaly of a bank, or why it could not decide everything.
func (b *bank) judge() (found []checker.Anomaly, why string) {
	if len(b.reads) == 0 {
		return nil, ""
	}
	if len(b.h.Header.Initial.Keys) > 0 {
		return b.judgeByInitial()
	}
	byAccounts := make(map[string][]bankRead)
	for _, s := range b.reads {
		byAccounts[s.accounts] = append(byAccounts[s.accounts], s)
	}
	for _, s := range b.reads { // if there are several sets of accounts, the one that was read first
		if a, broken := b.contradiction(byAccounts[s.accounts]); broken {
			return []checker.Anomaly{a}, ""
		}
		delete(byAccounts, s.accounts)
	}
	first := b.reads[0]
	at := slices.IndexFunc(b.reads, func(s bankRead) bool { return s.accounts != first.accounts })
	if at < 0 {
		return nil, ""
	}
	return nil, fmt.Sprintf("%s shows the accounts %s, but %s shows %s. The history does not say which accounts "+
		"existed at first: state the initial balances, as in --initial 0=10,1=20",
		showReadWithEvent(first.op), first.accounts, showReadWithEvent(b.reads[at].op), b.reads[at].accounts)
}

// overdrawn returns the first read that shows a negative balance.
func (b *bank) overdrawn() []checker.Anomaly {
	all := slices.DeleteFunc(slices.Clone(b.reads), func(s bankRead) bool { return s.negative.Amount >= 0 })
	if len(all) == 0 {
		return nil
	}
	a := proofs.Anomaly(b.h, checker.NegativeBalance, b.key, all[0].op, all[0].op)
	a.Message = fmt.Sprintf("Negative balance: %s shows %d in account %s%s.", showReadWithTime(all[0].op),
		all[0].negative.Amount, checker.ShowKey(all[0].negative.Account),
		andOthers(len(all), len(b.reads), "show a negative balance"))
	a.Proof = "a transfer may not take more than there is. If this bank allows it, use --negative-balances."
	return []checker.Anomaly{a}
}

// contradiction finds two reads with different totals. One shows the most frequent total; if two
// totals are equally frequent, the one that was read first. The other is the first read with
// another total.
func (b *bank) contradiction(reads []bankRead) (checker.Anomaly, bool) {
	count := make(map[int64]int)
	for _, s := range reads {
		count[s.total]++
	}
	if len(count) < 2 {
		return checker.Anomaly{}, false
	}
	usual := reads[0].total
	for _, s := range reads {
		if count[s.total] > count[usual] {
			usual = s.total
		}
	}
	off := reads[slices.IndexFunc(reads, func(s bankRead) bool { return s.total != usual })]
	other := reads[slices.IndexFunc(reads, func(s bankRead) bool { return s.total == usual })]
	for _, s := range reads { // the last one before the wrong read explains most
		if s.total == usual && s.op.Return < off.op.Call {
			other = s
		}
	}
	a := proofs.Anomaly(b.h, checker.GSingle, b.key, off.op, off.op, other.op)
	a.Message = fmt.Sprintf("Read skew (G-single): %s shows a total of %d, although %s shows %d, and transfers "+
		"never change the total%s.",
		showReadWithTime(off.op), off.total, showReadWithTime(other.op), usual,
		andOthers(len(reads)-count[usual], len(reads), fmt.Sprintf("do not show %d", usual)))
	a.Proof = "no transfer changes the total, so two reads with different totals cannot both show a consistent " +
		"state." + b.matchingTransfer(off, usual)
	return a, true
}

// judgeByInitial compares every read with the initial balances.
func (b *bank) judgeByInitial() (found []checker.Anomaly, why string) {
	first := bank{h: b.h}
	if err := first.addRead(&history.Operation{Output: history.Encode(b.h.Header.Initial)}); err != nil {
		return nil, "the initial balances: " + err.Error()
	}
	total, accounts := first.reads[0].total, first.reads[0].accounts
	right := func(s bankRead) bool { return s.total == total && s.accounts == accounts }
	off := slices.DeleteFunc(slices.Clone(b.reads), right)
	if len(off) == 0 {
		return nil, ""
	}
	s := off[0]
	a := proofs.Anomaly(b.h, checker.GSingle, b.key, s.op, s.op)
	more := andOthers(len(off), len(b.reads), "contradict the initial balances")
	if s.accounts != accounts {
		a.Message = fmt.Sprintf("Read skew (G-single): %s shows the accounts %s, although the bank has the accounts "+
			"%s%s.", showReadWithTime(s.op), s.accounts, accounts, more)
		a.Proof = "no transfer opens or closes an account, so the read saw only some of the initial balances."
		if b.showsUnknownAccount(s) {
			a.Name, a.Message = checker.DirtyRead, "Dirty read"+strings.TrimPrefix(a.Message, "Read skew (G-single)")
			a.Proof = "no transfer opens an account, so no transaction wrote what the read shows."
		}
		return []checker.Anomaly{a}, ""
	}
	a.Message = fmt.Sprintf("Read skew (G-single): %s shows a total of %d, although the initial total is "+
		"%d, and transfers never change it%s.",
		showReadWithTime(s.op), s.total, total, more)
	a.Proof = "no transfer changes the total, so a read with another total does not show a consistent state." +
		b.matchingTransfer(s, total)
	return []checker.Anomaly{a}, ""
}

// showsUnknownAccount reports whether a read shows an account that does not exist.
func (b *bank) showsUnknownAccount(s bankRead) bool {
	balances, _ := history.SplitBalances(s.op.Output) // addRead has parsed it before
	return slices.ContainsFunc(balances, func(one history.Balance) bool {
		_, there := b.h.Header.Initial.Keys[one.Account]
		return !there && !one.Nil
	})
}

// matchingTransfer describes a transfer of exactly the missing or surplus amount that ran during
// the read. The read need not have seen half of this transfer, so it is no part of the proof.
func (b *bank) matchingTransfer(s bankRead, usual int64) string {
	difference := s.total - usual
	if (difference < 0) != (s.total < usual) {
		return "" // the difference exceeds 64 bits, and no transfer does
	}
	for i := range b.h.Operations {
		op := &b.h.Operations[i]
		if op.Call > s.op.Return {
			break
		}
		ended := op.Return >= 0 && op.Outcome != history.Info && op.Return < s.op.Call
		if op.F != history.Transfer || op.Key != b.key || ended || op.Outcome == history.Fail {
			continue
		}
		if t, err := history.SplitTransfer(op.Input); err == nil && t.From != t.To &&
			(t.Amount == difference || t.Amount == -difference) {
			ran := "ran"
			if op.Outcome == history.Info { // it may have ended long before
				ran = "may have run"
			}
			return fmt.Sprintf(" The difference, %d, is the amount of %s, which %s at the same time.", difference,
				checker.ShowWrite(op), ran)
		}
	}
	return ""
}

// andOthers returns "; 12 of 300 reads do not show 100", or nothing if there is only one such
// read.
func andOthers(n, all int, what string) string {
	if n < 2 {
		return ""
	}
	return fmt.Sprintf("; %d of %d reads %s", n, all, what)
}

func showReadWithEvent(op *history.Operation) string {
	return fmt.Sprintf("client %v's read (event %d)", op.Process, op.Call)
}

// showReadWithTime returns "client 3's read by n2 at 1.200 s".
func showReadWithTime(op *history.Operation) string {
	return fmt.Sprintf("client %v's read%s", op.Process, proofs.Answer("by", op))
}
