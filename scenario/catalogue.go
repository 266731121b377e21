package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/txn"
	"schism/history"
	"schism/history/importers"
	"schism/nemesis"
	"schism/workload"
)

// Topic is an entry of `schism list`: a fault, a check, an anomaly, and so on.
type Topic struct {
	Group   string // "faults"
	Name    string
	About   string          // one line
	More    string          // paragraphs for `schism explain`, or empty
	Example checker.Example // of an anomaly
	File    string          // the text that defines it, if a file does
}

// Topics returns all entries, group by group. Defects are missing here: the system lists its own.
func Topics() []Topic {
	var all []Topic
	for _, t := range Systems() {
		all = append(all, Topic{Group: "systems", Name: t.Name, About: t.About})
	}
	for _, d := range Drivers() {
		all = append(all, Topic{Group: "drivers", Name: d.Name, More: driverUse,
			About: "for the workloads " + strings.Join(workloadsOf(d.New().Operations()), ", ")})
	}
	for _, r := range Runtimes() {
		all = append(all, Topic{Group: "runtimes", Name: r.Name, About: r.About})
	}
	for _, k := range workload.Kinds() {
		all = append(all, Topic{Group: "workloads", Name: k.Name, About: k.About})
	}
	all = append(all, modelTopics()...)
	all = append(all, isolationTopics()...)
	for _, k := range nemesis.Kinds() {
		all = append(all, Topic{Group: "faults", Name: k.Name, About: k.About, More: faultLife})
	}
	all = append(all, selectorTopics()...)
	all = append(all, momentTopics()...)
	for _, c := range judge.Checks() {
		all = append(all, Topic{Group: "checks", Name: c.Name, About: c.About})
	}
	all = append(all, anomalyTopics()...)
	all = append(all, verdictTopics()...)
	return all
}

const driverUse = `Clients use the driver of the system's own name. If you bring your own image or compose file, choose
one with client: {driver: NAME}. Its settings go under client.options; see docs/systems.md.`

const faultLife = `The affected nodes are chosen when the fault begins. schism measures the effect before, during and after the
fault. If there was no measurable effect, the run is vacuous. See docs/faults.md for the syntax of each fault, and
docs/proofs.md for how it is measured.`

const clientLinks = `cut, delay, partition and one-way can name the clients, and services of a compose file that are no nodes. No
other selector picks them. A cut of the clients holds up their requests or answers, and delivers them when it ends, even
if the client has given up. See docs/faults.md.`

func modelTopics() (all []Topic) {
	for _, m := range judge.Models() {
		var checks, workloads []string
		for _, c := range judge.Checks() {
			if c.Name != m.Check && slices.Contains(c.Models, m.Name) {
				checks = append(checks, c.Name)
			}
		}
		for _, k := range workload.Kinds() {
			if k.Model == m.Name {
				workloads = append(workloads, k.Name)
			}
		}
		all = append(all, Topic{Group: "models", Name: m.Name, About: m.About, More: paragraphs(
			listing("Operations", operationsOf(m.Name)), promiseOf(m), listing("Optional checks", checks),
			listing("Workloads that use it", workloads), "Check a history: schism check FILE --model "+m.Name)})
	}
	return all
}

// operationsOf returns the operations that the histories of a model may contain.
func operationsOf(model string) (names []string) {
	all := importers.Models()
	for _, op := range all[slices.IndexFunc(all, func(m importers.Model) bool { return m.Name == model })].Ops {
		if len(op.Parts) > 0 {
			var parts []string
			for _, p := range op.Parts {
				parts = append(parts, ":"+p.String())
			}
			op.F += ", made of " + checker.ShowList(parts)
		}
		names = append(names, op.F)
	}
	return names
}

// promiseOf says what a valid history of a model shows.
func promiseOf(m judge.Model) string {
	c, _ := judge.FindCheck(m.Check)
	promise := c.About
	switch {
	case m.At != nil:
		promise = fmt.Sprintf("transactions keep an isolation level, by default %s. `schism list isolation-levels` "+
			"shows the others", txn.StrictSerializable)
	case m.Name == history.ModelBank:
		promise = fmt.Sprintf("every read shows the same total (else %s), and no balance is below zero (else %s)",
			checker.GSingle, checker.NegativeBalance)
	case m.Name == history.ModelLongFork:
		promise = "transactions keep " + string(txn.SnapshotIsolation)
	case m.Name == history.ModelSetFull:
		promise = "no acknowledged element is lost"
	}
	return "Promise: " + promise + "."
}

func isolationTopics() (all []Topic) {
	orders := map[txn.Order]string{
		txn.NoOrder:      "Neither real time nor the order of a client's transactions counts, so reads may be stale.",
		txn.SessionOrder: "The order of each client's transactions counts as a dependency. Real time does not.",
		txn.RealTime:     "Real time counts as a dependency: a transaction follows all that ended before it began.",
	}
	for i, l := range txn.Isolations() {
		var forbids, allows []string
		for _, k := range checker.Anomalies() {
			name := k.Name
			if usual, _, two := strings.Cut(k.Title, " ("); two { // "Write skew (G2-item)"
				name += " (" + strings.ToLower(usual) + ")"
			}
			if l.Forbidden(k.Name) {
				forbids = append(forbids, name)
			} else if k.ForbiddenBy != checker.NoLevel {
				allows = append(allows, name)
			}
		}
		if strings.HasPrefix(l.About, "and ") { // it continues the level before it
			l.About = all[i-1].Name + ", " + l.About
		}
		all = append(all, Topic{Group: "isolation-levels", Name: string(l.Isolation), About: l.About, More: paragraphs(
			listing("Forbids", forbids), listing("Allows", allows), orders[l.Order],
			fmt.Sprintf("Set `isolation: %[1]s` in a scenario, or pass `--isolation %[1]s` to schism check.", l.Isolation),
			listing("Models with isolation levels", judge.LeveledModels()))})
	}
	return all
}

// listing returns a sentence such as "Forbids: G0, G1a.", or "" if there are no names.
func listing(title string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return title + ": " + strings.Join(names, ", ") + "."
}

// paragraphs joins the texts that are not empty.
func paragraphs(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "\n\n")
}

func selectorTopics() []Topic {
	topics := []Topic{
		{Group: "selectors", Name: "random(2)", About: "this many random nodes"},
		{Group: "selectors", Name: history.Clients, About: "all clients, at one end of a cut or delay: clients->leader",
			More: clientLinks},
		{Group: "selectors", Name: nemesis.NodesOf,
			About: "the same nodes as an earlier step, which has name: NAME; its `rest` does not count"},
	}
	for _, s := range nemesis.Selectors() {
		topics = append(topics, Topic{Group: "selectors", Name: string(s.Name), About: s.About})
	}
	slices.SortFunc(topics, func(a, b Topic) int { return cmp.Compare(a.Name, b.Name) })
	return topics
}

func momentTopics() []Topic {
	const more = `The name of the step stands for the first node that reaches the moment. at: SELECTOR limits the nodes. If
the moment does not come, the run is vacuous. census.json in the directory of a run lists the lines and calls of a
system. See docs/schedules.md.`
	return []Topic{
		{Group: "moments", Name: "disk-call", About: "hold a create, write, fsync, rename, truncate or unlink for a kill",
			More: paragraphs(`In a sequence, write {until: {before: rename, files: "*.snap"}, within: 30s, name: m}, and then
{power-loss: nodes of m, for: 1s}. With after in place of before, the call takes effect.`, more)},
		{Group: "moments", Name: "log-line", About: "wait until a node writes a line that matches a regular expression",
			More: paragraphs(`In a sequence, write {until: {log: "installing snapshot"}, within: 30s, name: m}, and then
any fault, such as {pause: nodes of m, for: 1s}.`, more)},
	}
}

func anomalyTopics() []Topic {
	var all []Topic
	for _, k := range checker.Anomalies() {
		all = append(all, Topic{Group: "anomalies", Name: k.Name, About: k.About, More: k.More + allowedBy(k.Name),
			Example: k.Example})
	}
	slices.SortFunc(all, func(a, b Topic) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// allowedBy lists the levels of isolation that allow an anomaly, if others forbid it.
func allowedBy(anomaly string) string {
	var allow []string
	all := txn.Isolations()
	for _, l := range all {
		if !l.Forbidden(anomaly) {
			allow = append(allow, string(l.Isolation))
		}
	}
	if len(allow) == 0 || len(allow) == len(all) {
		return ""
	}
	return fmt.Sprintf(" Allowed by %s, and forbidden by all other isolation levels.", checker.ShowList(allow))
}

func verdictTopics() []Topic {
	topic := func(v checker.Verdict, about, more string) Topic {
		return Topic{Group: "verdicts", Name: v.String(), About: about, More: more}
	}
	return []Topic{
		topic(checker.Valid, "no violation was found, and the run really tested something", ""),
		topic(checker.Invalid, "a promise was broken, and the history proves it", ""),
		topic(checker.Unknown, "undecided: a checker ran out of time or memory, or something unplanned happened", ""),
		topic(checker.Vacuous, "the run did not really test anything",
			`A kind of operation never succeeded, a fault had no measurable effect, or something that the scenario lists
under require did not happen. The field worth of result.json shows what was missing.`),
	}
}
