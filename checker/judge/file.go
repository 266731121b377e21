package judge

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/txn"
	"schism/history"
	"schism/history/importers"
)

// Options say how to read and judge a history without a scenario.
type Options struct {
	Format    string   // empty: recognized by the first bytes of the file
	Model     string   // empty: the model that the file names, as histories of schism do
	Isolation string   // for transactions; empty: the strictest level
	Checks    []string // some of BareCheckNames; empty: the check of the model
	Overdraft bool     // the accounts of a bank may have negative balances
	Initial   string   // values before the first operation, such as 0 or x=0,y=0; empty: as the file states them
}

// command returns the command that judges path with these options.
func (as Options) command(path string) string {
	words := "schism check " + checker.ShowPath(path)
	for _, flag := range [][2]string{
		{"format", as.Format}, {"model", as.Model}, {"isolation", as.Isolation},
		{"checks", strings.Join(as.Checks, ",")}, {"initial", as.Initial},
	} {
		if flag[1] != "" {
			words += " --" + flag[0] + " " + checker.ShowWord(flag[1])
		}
	}
	if as.Overdraft {
		words += " --negative-balances"
	}
	return words
}

// File judges a history without a scenario, from schism or another tool. It writes nothing. Every
// error in the file has its name, and the line if there is one. If ctx ends before the verdict,
// File returns the error of ctx.
func File(ctx context.Context, path string, as Options) (*checker.Result, error) {
	in, err := readHistory(path, as.Format, as.Model)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	m, err := FindModel(in.Model)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if m, err = m.AtLevel(as.Isolation); err != nil {
		return nil, err
	}
	if as.Overdraft {
		if m.Name != history.ModelBank {
			return nil, fmt.Errorf("only a bank has negative balances, and the model is %s", m.Name)
		}
		m.New = func(checker.Limits) checker.Checker { return txn.Bank{NegativeBalances: true} }
	}
	checkers, err := m.checkers(as.Checks)
	if err != nil {
		return nil, err
	}
	if promise, why := as.sessionPromise(), in.ClientsUnknown(); promise != "" && why != "" {
		return nil, fmt.Errorf("%s: cannot check %s: it depends on the client of each operation, and %s", path, promise, why)
	}
	if err := m.setInitial(in.History, as.Initial); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if in.StepBack != "" {
		for i, c := range checkers {
			checkers[i] = inBothOrders{c, in.StepBack}
		}
	}
	assumed := assumption{initial: in.History.Header.Initial}
	if m.initialUnknown(in.History) {
		for i, c := range checkers {
			checkers[i] = assuming{c, &assumed}
		}
	}
	taken := imported{Import: in}
	if m.At != nil {
		taken.level = cmp.Or(as.Isolation, string(txn.StrictSerializable))
	}
	plan := Plan{Checkers: append(checkers, taken)}
	result := Judge(ctx, in.History, plan)
	if err := ctx.Err(); err != nil {
		return nil, err // an interrupted check says nothing about the history
	}
	if result.Verdict != checker.Valid {
		if err := in.TwoSpellings(); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	annotate(in, assumed.initial, result)
	if assumed.decides {
		assumed.settle(in, as, path, result)
	}
	return result, nil
}

// inBothOrders is a check for a history whose times go back a little. Its verdict must be the same
// in the order of the lines and in that of the times, because only one of them may be right.
type inBothOrders struct {
	checker.Checker
	stepBack string
}

func (b inBothOrders) Check(ctx context.Context, h *history.History) checker.Check {
	byLines, byTimes := b.Checker.Check(ctx, h), b.Checker.Check(ctx, importers.ByTime(h))
	if byLines.Verdict == byTimes.Verdict {
		return byLines
	}
	why := fmt.Sprintf("%v in the order of the lines, but %v in the order of the times. In %s.",
		byLines.Verdict, byTimes.Verdict, b.stepBack)
	return checker.Check{Name: b.Name(), Verdict: checker.Unknown, Message: why}
}

// sessionPromise names the requested promise that depends on the client of each operation. It is
// empty if there is none.
func (as Options) sessionPromise() string {
	for _, check := range as.Checks {
		if check == "sessions" || check == "ordered-sequential" {
			return check
		}
	}
	if as.Isolation != "" && txn.Isolation(as.Isolation).Level().Order == txn.SessionOrder {
		return as.Isolation
	}
	return ""
}

func readHistory(path, format, model string) (*importers.Import, error) {
	var m importers.Model
	if model != "" {
		if _, err := FindModel(model); err != nil {
			return nil, err
		}
		m = importers.Models()[slices.IndexFunc(importers.Models(), func(m importers.Model) bool { return m.Name == model })]
	}
	file, err := importers.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return importers.Read(file, format, m)
}

// imported reports how a history was read, and which parts were ignored.
type imported struct {
	*importers.Import
	level string // isolation level, if the model has levels
}

func (imported) Name() string { return "history" }

func (i imported) Check(context.Context, *history.History) checker.Check {
	stats := statsOf(i.History)
	c := checker.Check{
		Name: i.Name(), Verdict: checker.Valid, Message: i.words(stats),
		Figures: map[string]float64{"events": float64(i.History.Events)},
	}
	if i.Undecided != "" {
		c.Verdict = checker.Unknown
		c.Message += " " + i.Undecided
	} else if !i.showsState() {
		c.Verdict = checker.Vacuous
		c.Message += " No successful operation shows the state of the system, so nothing was tested" +
			failures(i.History, func(*history.Operation) bool { return true }) + "."
	}
	if i.Nemesis > 0 {
		c.Figures["events_of_nemesis"] = float64(i.Nemesis)
	}
	if i.Others > 0 {
		c.Figures["lines_of_others"] = float64(i.Others)
	}
	return c
}

// showsState says whether some operation returned the state of the system. If only writes
// succeeded, every system keeps its promises.
func (i imported) showsState() bool {
	m := importers.Models()[slices.IndexFunc(importers.Models(),
		func(m importers.Model) bool { return m.Name == i.Model })]
	return slices.ContainsFunc(i.History.Operations, func(o history.Operation) bool {
		// the importer accepts only known operations
		op := m.Ops[slices.IndexFunc(m.Ops, func(op importers.Op) bool { return op.F == o.F })]
		switch op.Value {
		case importers.Takes, importers.Moves, importers.Bare:
			return false
		case importers.Transacts:
			return o.Outcome == history.OK && !history.OnlyChanges(o.Input)
		}
		return o.Outcome == history.OK || o.F == history.CAS && o.Error == history.Mismatch
	})
}

func (i imported) words(s checker.Stats) string {
	text := fmt.Sprintf("Format %s, model %s: %s, %d of them ok.", i.Format, i.Model,
		checker.ShowCount(s.Operations, "operation"), s.OK)
	if i.level != "" {
		text += fmt.Sprintf(" Isolation level: %s.", i.level)
	}
	if i.Nemesis > 0 {
		text += fmt.Sprintf(" Ignored events of the nemesis: %d.", i.Nemesis)
	}
	if i.Others > 0 {
		text += fmt.Sprintf(" Ignored lines without an operation: %d.", i.Others)
	}
	if len(i.NotJudged) > 0 {
		text += " Not judged: " + strings.Join(i.NotJudged, "; ") + "."
	}
	if initial := i.History.Header.Initial; initial.Stated() {
		text += fmt.Sprintf(" Initial values: %s.", initial)
	}
	if i.Untimed {
		text += " The events have no times, only an order."
	}
	if i.Uninvoked {
		text += " The file has only completions, so all operations may have overlapped."
	}
	if i.Unnamed {
		text += " The events have no processes, so no operations overlap."
	}
	return text
}

// HowRead describes how File read the history of a result.
func HowRead(r *checker.Result) string {
	at := slices.IndexFunc(r.Checks, func(c checker.Check) bool { return c.Name == imported{}.Name() })
	if at < 0 {
		return ""
	}
	return r.Checks[at].Message
}
