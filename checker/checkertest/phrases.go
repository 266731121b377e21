package checkertest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// phrases returns the true texts for a placeholder. They may have placeholders themselves, in which
// _ is the same operation. ahead is the text that they will be compared with.
func (c claim) phrases(name string, ops []*history.Operation, ahead string) []string {
	switch name {
	case "s":
		return []string{"", "s"}
	case "key":
		return []string{checker.ShowKey(c.f.Key)}
	case "proof":
		return c.listedProof()
	case "steps":
		return c.sessionSteps(c.v, nil)
	case "was": // the value of the one was there, and the other shows it
		by := fmt.Sprintf("%s was seen by client %v", checker.ShowWrite(ops[0]), ops[1].Process)
		end := " at " + checker.ShowTime(ops[1].ReturnTime)
		return slices.Concat(
			onlyIf(ops[0] == ops[1] && acked(ops[0]), checker.ShowWrite(ops[0])+" was acknowledged"+
				checker.ShowPlace("by", ops[0])+end),
			onlyIf(given(ops[0]) != nil && shows(ops[1], given(ops[0])[0]), by+end, by+checker.ShowPlace("at", ops[1])+end))
	case "gap": // from the return of the one to the call of the other
		return onlyIf(ops[0].Outcome != history.Info && ops[0].Return < ops[1].Call,
			checker.ShowSpan(ops[1].CallTime-ops[0].ReturnTime))
	case "lag": // between two returns
		return onlyIf(ops[0].Return < ops[1].Return, checker.ShowSpan(ops[1].ReturnTime-ops[0].ReturnTime))
	}
	o := ops[0]
	ok := o.Outcome == history.OK
	switch name {
	case "client":
		return []string{fmt.Sprint("client ", o.Process)}
	case "by", "at", "from", "to":
		return []string{checker.ShowPlace(name, o)}
	case "called":
		return []string{checker.ShowTime(o.CallTime)}
	case "ended":
		return []string{checker.ShowTime(o.ReturnTime)}
	case "in":
		return given(o)
	case "out":
		return outputs(o, ahead)
	case "ask":
		return []string{checker.ShowWrite(o), strings.Replace(checker.ShowWrite(o), "'s cas of", "'s change of", 1)}
	case "acked":
		return onlyIf(ok, "<ask _> was acknowledged<by _> at <ended _>")
	case "owner":
		return []string{strings.TrimSuffix(" as "+checker.ShowValue(o.Input), " as nil")}
	case "held":
		return []string{"<client _> had acquired <key><owner _>, which its release shows"}
	case "did":
		return did(o)
	case "any":
		return slices.Concat(did(o), []string{"<ask _><to _> was called at <called _>"},
			onlyIf(o.Outcome == history.Info, "<ask _><to _> was called at <called _> and never answered"),
			onlyIf(o.Error == history.Mismatch, "<ask _><at _> failed at <called _> because the value did not match"))
	}
	panic("no placeholder " + name)
}

func onlyIf(holds bool, texts ...string) []string {
	if holds {
		return texts
	}
	return nil
}

// did returns the phrases for an operation with an answer.
func did(o *history.Operation) []string {
	const when = "<at _> at <called _>"
	key, in := checker.ShowKey(o.Key), checker.ShowValue(o.Input)
	if o.F == history.CAS {
		from, to := pair(o)
		changed := fmt.Sprintf(" changed %s from %s to %s", key, from, to) + when
		return slices.Concat(onlyIf(o.Outcome == history.OK, "<client _>'s cas"+changed, "<client _>'s transaction"+changed),
			onlyIf(len(shown(o)) > 0, "<client _>'s cas found "+key+" = "+strings.Join(shown(o), "")+when))
	}
	if o.Outcome != history.OK {
		return nil
	}
	verb := ""
	switch o.F {
	case history.FinalRead:
		return []string{"at the end " + o.Node + " held " + key + " = <out _>"}
	case history.Read, history.Get:
		return []string{"<client _> read " + key + " = <out _>" + when,
			"<client _> read " + key + " = <out _><from _> at <called _>"}
	case history.Acquire:
		return []string{"<client _> acquired " + key + "<owner _>" + when,
			"<client _> acquired " + key + "<owner _><at _> at <ended _>"}
	case history.Release:
		verb = "released " + key + "<owner _>"
	case history.Write, history.Put:
		verb = "wrote " + key + " = " + in
	case history.Add:
		verb = "added " + in + " to " + key
	case history.Append:
		verb = "appended " + in + " to " + key
	case history.Enqueue:
		verb = "enqueued " + in + " on " + key
	case history.Generate:
		verb = "got the id <out _> from " + key
	case history.Dequeue:
		if verb = "dequeued <out _> from " + key; history.IsNil(o.Output) {
			verb = "found " + key + " empty"
		}
	case history.Txn:
		steps := strings.Split(strings.ReplaceAll(checker.ShowTxn(o.Output, true), "write ", "wrote "), ", ")
		verb = checker.ShowList(steps) + " in one transaction"
	}
	return []string{"<client _> " + verb + when}
}

var collection = regexp.MustCompile(`^([\[{])(…,)?([^\]}]*)[\]}](?: \((\d+) \w+\))?`)

// outputs returns the texts for an answer. A set may be in any order, and a long set or list may
// have only some of its elements and their number.
func outputs(o *history.Operation, ahead string) []string {
	texts := slices.Concat([]string{checker.ShowValue(o.Output)}, onlyIf(history.IsNil(o.Output), "0", "[]", "{}"))
	m := collection.FindStringSubmatch(ahead)
	if m == nil || !isList(o.Output) {
		return texts
	}
	all, some := shown(o), strings.Fields(strings.ReplaceAll(m[3], ",", " "))
	whole := strings.ReplaceAll(regexp.QuoteMeta(m[2]+m[3]), "…", ".+") // one element or more
	right := regexp.MustCompile("^" + whole + "$").MatchString(strings.Join(all, ","))
	if m[1] == "{" {
		all = slices.Compact(slices.Sorted(slices.Values(all)))
		right = !slices.ContainsFunc(some, func(v string) bool { return !slices.Contains(all, v) })
	}
	return append(texts, onlyIf(right && (m[2] == "" && len(some) == len(all) || number(m[4]) == len(all)), m[0])...)
}

// listedProof returns the phrases for all operations in the proof of a register.
func (c claim) listedProof() []string {
	var writes, others, reads []string
	for _, o := range c.proof {
		from, to := pair(o)
		switch {
		case o == c.f, o == c.a && c.anomaly.Name == checker.DirtyRead: // the refused write has no place in an order
		case o.F == history.Write:
			writes = append(writes, given(o)...)
		case o.F == history.Read:
			reads = append(reads, shown(o)...)
		case o.Found() != nil:
			others = append(others, "the cas that found "+shown(o)[0])
		case o.Outcome == history.Fail:
			others = append(others, "the cas that did not find "+from)
		default:
			others = append(others, "the cas from "+from+" to "+to)
		}
	}
	of := func(noun string, values []string) []string {
		if len(values) > 1 {
			noun += "s"
		}
		return onlyIf(len(values) > 0, "the "+noun+" of "+checker.ShowList(values))
	}
	return []string{fmt.Sprintf("these %d operations", len(c.anomaly.Ops)),
		checker.ShowList(slices.Concat(of("write", writes), others, of("read", reads), []string{"this " + c.f.F}))}
}

// sessionSteps returns the phrases for the steps of sessions that lead from the value from to u.
// Each step is a cas, or two operations of one client. After four steps only a number follows.
func (c claim) sessionSteps(from string, before []string) (all []string) {
	if from == c.u {
		return []string{checker.ShowList(before)}
	}
	if len(before) == 4 {
		return []string{checker.ShowList(append(before, "<n> more such steps"))}
	}
	verbs := func(o *op) map[string][]string {
		return map[string][]string{"read": shown(o), "wrote": onlyIf(!failed(o), given(o)...)}
	}
	step := func(text, to string) { all = append(all, c.sessionSteps(to, append(slices.Clip(before), text))...) }
	for _, a := range c.proof {
		if old, to := pair(a); a.F == history.CAS && old == from && to != from && !failed(a) {
			step(checker.ShowWrite(a), to)
		}
		for first, values := range verbs(a) {
			for _, b := range c.proof {
				if !slices.Contains(values, from) || b.Process != a.Process || b.Call <= a.Call {
					continue
				}
				for second, to := range verbs(b) {
					if len(to) == 1 && to[0] != from {
						step(fmt.Sprintf("client %v %s %s, then %s %s", a.Process, first, from, second, to[0]), to[0])
					}
				}
			}
		}
	}
	return all
}
