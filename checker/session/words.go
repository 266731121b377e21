package session

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// message describes the finding in one sentence.
func (f *finding) message(key string) string {
	title := checker.KindOf(f.name).Title
	text := fmt.Sprintf("%s: client %v read %s = %s%s", title, f.focus.Process, checker.ShowKey(key), f.saw,
		proofs.Call("from", f.focus))
	if f.focus.F == history.CAS {
		text = fmt.Sprintf("%s: client %v's cas found %s = %s%s", title, f.focus.Process, checker.ShowKey(key), f.saw,
			proofs.Call("at", f.focus))
	}
	switch {
	case f.missed && f.saw != "":
		return fmt.Sprintf("%s, although its own cas had no longer found %s, %s.", text, f.saw,
			proofs.Earlier(f.before, f.focus))
	case f.missed:
		return fmt.Sprintf("%s: client %v's cas did not find %s = %s%s, although that was its newest value, and "+
			"no write of a newer value had begun.", title, f.focus.Process, checker.ShowKey(key), f.known,
			proofs.Call("at", f.focus))
	}
	switch f.name {
	case checker.DirtyRead:
		return text + ", although no write that could explain this had begun by then."
	case checker.ReadYourWrites:
		return fmt.Sprintf("%s, although its own write of %s had been acknowledged%s %s.", text, f.known,
			checker.ShowPlace("by", f.before), proofs.Earlier(f.before, f.focus))
	case checker.MonotonicReads:
		return fmt.Sprintf("%s, although it had itself read %s%s, %s.", text, f.known, checker.ShowPlace("from", f.before),
			proofs.Earlier(f.before, f.focus))
	case checker.MonotonicWrites:
		return fmt.Sprintf("%s, although client %v wrote %s after %s, and the list does not show %s before %s.", text,
			f.before.Process, f.later(), f.known, f.known, f.later())
	}
	return fmt.Sprintf("%s, although client %v wrote %s after it had read %s, and the list does not show %s before %s.",
		text, f.before.Process, f.later(), f.known, f.known, f.later())
}

// later is the value of a list that must stand behind known.
func (f *finding) later() string { return checker.ShowValue(f.proof[0].Input) }

// reason says why no order of the versions explains the finding.
func (f *finding) reason(key string) string {
	if f.missed {
		return "A cas that does not find the newest value of its session must have seen a newer value."
	}
	switch f.name {
	case checker.DirtyRead:
		return "A read can return a value only after a write of it has begun."
	case checker.ReadYourWrites, checker.MonotonicReads:
		switch {
		case f.list:
			return fmt.Sprintf("%s only grows: each read shows all values that its session had read or appended before.",
				checker.ShowKey(key))
		case f.since == "":
			return fmt.Sprintf("%s holds %s only before its first write: a session that has seen %s never sees %s again.",
				checker.ShowKey(key), f.saw, f.known, f.saw)
		}
		return fmt.Sprintf("%s is older than %s: %s.", f.saw, f.known, f.since)
	case checker.MonotonicWrites:
		return "Every replica applies the writes of a session in their order, and none without the earlier ones."
	}
	return "A replica applies a write only after everything that its session had read before."
}

// because lists the steps from an older version to a newer one.
func because(path []edge) string {
	const most = 4
	var steps []string
	for i, e := range path {
		if i == most {
			steps = append(steps, fmt.Sprintf("%d more such steps", len(path)-most))
			break
		}
		steps = append(steps, e.by.text())
	}
	return checker.ShowList(slices.Compact(steps))
}

func (w *witness) text() string {
	if w.before == w.after {
		return checker.ShowWrite(w.after)
	}
	return fmt.Sprintf("client %v %s, then %s", w.before.Process, operationText(w.before, false),
		operationText(w.after, w.reads))
}

func operationText(o *history.Operation, reads bool) string {
	if v, writes, _ := checker.Written(o); writes && !reads && (o.F != history.CAS || o.Outcome != history.Fail) {
		return "wrote " + checker.ShowValue(v)
	}
	v, _ := checker.Shown(o)
	return "read " + checker.ShowValue(v)
}
