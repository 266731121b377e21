package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/report"
	"schism/history"
	"schism/run"
	"schism/run/hunt/internal/draw"
)

// mostLinks is how many of the runs that found the same have a link.
const mostLinks = 5

// writePage writes index.html, with all findings so far.
func (h *hunt) writePage() error {
	page := report.Hunt{Title: h.Name, Version: judge.Version(), Spent: h.state.Spent, Runs: h.state.Counts(),
		Doubt: h.state.Doubt(), Advice: h.state.Advice(), Undecided: h.reports("run", h.state.Undecided),
		Moments: h.state.Learned.Moments.rows(), Recipes: h.accounts()}
	for _, k := range h.state.Known {
		row := report.HuntKnown{Name: k.Name, Status: k.Status(), Back: k.isBack()}
		if f := h.state.findingOf(k); f != nil {
			row.Reports = h.reports("run", f.Runs)
		}
		page.Known = append(page.Known, row)
	}
	for i, f := range h.state.Ranked() {
		text, _ := os.ReadFile(h.findings().file(f)) // the hunt has said so if there is none
		control, _ := os.ReadFile(h.findings().controlFile(f))
		row := report.HuntFinding{Anomaly: f.Anomalies[0], Message: f.Message, Others: f.Messages()[1:],
			Often: h.state.Status(f), Recipe: f.Recipe,
			Text: string(text), Control: string(control), Drawing: h.drawingOf(f, i)}
		if dir := history.RunDir(h.path(f.Name)); f.Failed > 0 && exists(dir.Report()) {
			row.Reports = append(row.Reports, report.HuntReport{Name: "the smallest scenario", Page: f.Name + "/report.html"})
		}
		row.Next = h.state.NextSteps(h.path(f.Name), f.Name)
		row.Reports = slices.Concat(row.Reports, h.reports("run", f.Runs), h.reports("earlier run", f.Earlier))
		page.Findings = append(page.Findings, row)
	}
	html, err := report.HuntPage(page)
	if err != nil {
		return err
	}
	return replace(h.path("index.html"), html)
}

// NextSteps returns the commands that take the folder of a finding, with shown as its path.
func (s *State) NextSteps(folder, shown string) (commands []string) {
	if !exists(folder) {
		return nil
	}
	if s.Recordable {
		commands = append(commands, "schism record "+checker.ShowPath(shown))
	}
	return append(commands, "schism pack "+checker.ShowPath(shown))
}

// drawing is that of one run, which the time of its result identifies.
type drawing struct {
	of time.Time
	*report.Drawing
}

// drawingOf returns the drawing of a finding: that of its smallest scenario, or else of its first
// run. It is nil if all its runs are gone.
func (h *hunt) drawingOf(f *Finding, number int) *report.Drawing {
	dirs := []history.RunDir{history.RunDir(h.path(f.Name))}
	for _, n := range f.Runs {
		dirs = append(dirs, history.RunDir(h.runDir(n)))
	}
	for _, dir := range dirs {
		info, err := os.Stat(dir.Result())
		if err != nil {
			continue
		}
		key := fmt.Sprint(f.Name, number)
		if known := h.drawings[key]; known.of.Equal(info.ModTime()) {
			return known.Drawing
		}
		result, unread := run.LoadResult(dir)
		past, err := history.Load(dir.History())
		if unread != nil || err != nil {
			continue
		}
		first := func(a checker.Anomaly) bool { return a.Name == f.Anomalies[0] }
		if i := slices.IndexFunc(result.Anomalies, first); i >= 0 {
			if h.drawings == nil {
				h.drawings = make(map[string]drawing)
			}
			h.drawings[key] = drawing{info.ModTime(), report.Draw(past, result.Anomalies[i], number)}
			return h.drawings[key].Drawing
		}
	}
	return nil
}

// reports returns links to the first of these runs that still have a report.
func (h *hunt) reports(label string, runs []int) (links []report.HuntReport) {
	for _, n := range runs {
		if len(links) < mostLinks && exists(history.RunDir(h.runDir(n)).Report()) {
			links = append(links, report.HuntReport{Name: fmt.Sprintf("%s %d", label, n),
				Page: path.Join("runs", strconv.Itoa(n), "report.html")})
		}
	}
	return links
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Messages describes each anomaly of the finding.
func (f *Finding) Messages() []string {
	all := []string{f.Message}
	for _, name := range f.Anomalies[1:] {
		all = append(all, cmp.Or(f.Others[name], "Also found: "+name+"."))
	}
	return all
}

// Ranked returns the findings that are not known, first those with a control, and then those that
// the hunt knows best.
func (s *State) Ranked() []*Finding {
	controlled := func(f *Finding) int { return min(len(f.Control), 1) }
	all := slices.DeleteFunc(slices.Clone(s.Findings), func(f *Finding) bool { return f.Known != "" })
	return slices.SortedStableFunc(slices.Values(all), func(a, b *Finding) int {
		return cmp.Or(controlled(b)-controlled(a), b.Stage-a.Stage, len(s.Suspects(a))-len(s.Suspects(b)))
	})
}

// Advice says how many findings may repeat others, so that their number is not taken for that of
// the bugs. It is empty if none does.
func (s *State) Advice() string {
	all := s.Ranked()
	suspect := slices.DeleteFunc(slices.Clone(all), func(f *Finding) bool { return len(s.Suspects(f)) == 0 })
	if len(suspect) == 0 {
		return ""
	}
	return fmt.Sprintf("%d of the %d findings may repeat another finding. Fix the others first, and hunt again.",
		len(suspect), len(all))
}

// Status says how often a finding comes back, and whether it may belong to another one.
func (s *State) Status(f *Finding) string {
	status := s.repeated(f) + f.Often() + s.showDoubtful(f)
	if known := s.mayBeKnown(f); known != nil {
		return fmt.Sprintf("%s It may be the known finding %s, which only its smallest scenario can show.", status,
			known.Known)
	}
	if names := s.Suspects(f); len(names) > 0 {
		return fmt.Sprintf("%s It may have the same cause as %s.", status, strings.Join(names, " or "))
	}
	return status
}

// repeated quotes the errors of a stuck system. Two such findings often differ in nothing else.
func (s *State) repeated(f *Finding) string {
	if !f.stuck() || len(f.Runs) == 0 {
		return ""
	}
	first := s.Seen[f.Runs[0]]
	if first == nil || len(first.Repeats) == 0 {
		return ""
	}
	verb := "repeat"
	if first.Once {
		verb = "say"
	}
	return fmt.Sprintf(`In run %d, the logs %s "%s". `, f.Runs[0], verb, strings.Join(first.Repeats, `" and "`))
}

// Often says how often the anomaly comes back.
func (f *Finding) Often() string {
	switch cameBack := f.Failed > 0 || f.Share > 0; {
	case !f.Examined && cameBack && f.Of == 0:
		return "It seems to come back. The hunt has not finished the smallest scenario, its count and its control."
	case !f.Examined && f.Control != "":
		return fmt.Sprintf("%d of %d runs of its scenario find it. It is valid %s. The hunt has not finished its "+
			"settings and its count.", f.Failed, f.Of, f.Control+f.apart())
	case !f.Examined && cameBack && f.Ready && len(f.Has) == 0:
		return fmt.Sprintf("%d of %d runs of its scenario find it. It needs no fault, so it has no control. The hunt "+
			"has not finished its settings and its count.", f.Failed, f.Of)
	case !f.Examined && cameBack && f.Ready:
		return fmt.Sprintf("%d of %d runs of its scenario find it. The hunt has found no control, and has not "+
			"finished its settings and its count.", f.Failed, f.Of)
	case !f.Examined && cameBack:
		return fmt.Sprintf("%d of %d runs of its scenario find it. The hunt has not finished the smallest scenario "+
			"and its control.", f.Failed, f.Of)
	case !f.Examined && f.Missed > 0:
		return fmt.Sprintf("Found after %v. The hunt has not yet found a scenario that shows it often.%s",
			f.After.Round(time.Second), f.earlier())
	case !f.Examined || f.Of == 0:
		return fmt.Sprintf("Found after %v, and not repeated yet.%s", f.After.Round(time.Second), f.earlier())
	case !cameBack && len(f.Runs) > 1:
		return fmt.Sprintf("Seen in %s, but %d runs of its scenario did not find it.%s", showRuns(f.Runs), f.Of,
			f.earlier())
	case !cameBack:
		return fmt.Sprintf("Seen once: %d more runs of the same scenario did not find it.%s", f.Of, f.earlier())
	case f.Control == "":
		return fmt.Sprintf("%d of %d runs of the smallest scenario find it. It has no control.", f.Failed, f.Of)
	}
	return fmt.Sprintf("%d of %d runs of the smallest scenario find it. It is valid %s.", f.Failed, f.Of,
		f.Control+f.apart())
}

// earlier names the runs that may have caused the anomaly, as long as its own scenario is not known
// to be enough.
func (f *Finding) earlier() string {
	if len(f.Earlier) == 0 {
		return ""
	}
	return fmt.Sprintf(" Before run %d, its cluster went through the faults of %s.", f.Runs[0], showRuns(f.Earlier))
}

// showRuns names the first of these runs: "runs 3 and 4".
func showRuns(runs []int) string {
	if len(runs) == 1 {
		return fmt.Sprintf("run %d", runs[0])
	}
	var names []string
	for _, n := range runs[:min(len(runs), mostLinks)] {
		names = append(names, strconv.Itoa(n))
	}
	if len(runs) > mostLinks {
		names = append(names, fmt.Sprintf("%d more", len(runs)-mostLinks))
	}
	return "runs " + checker.ShowList(names)
}

// Doubt says why a hunt does not show that the system is sound, even without a finding. It is empty
// if there is no such reason.
func (s *State) Doubt() string {
	all := append(slices.Clone(s.Gaps), s.Learned.doubtOfScenario(), s.doubtOfRuns(), s.doubtOfWaits(),
		s.Learned.Leader.doubt(), s.Learned.Stuck.doubt(), s.doubtOfPanics())
	return strings.TrimSpace(strings.Join(slices.DeleteFunc(all, func(one string) bool { return one == "" }), " "))
}

func (s *State) doubtOfRuns() string {
	switch wasted, all := s.wastedRuns(); {
	case s.Bypassed != "":
		return fmt.Sprintf("Faults of links miss these nodes (%s). So the hunt does not test partitions or slow links: "+
			"use --set cluster.network=namespaces if the nodes have proxies, else --runtime docker.", s.Bypassed)
	case 3*wasted > all:
		return strings.TrimSpace(s.undecided() + " " + s.whyWasted())
	case s.Learned.futile(draw.Disks):
		return strings.TrimSpace("The system often did not start on disks that can fail, so the hunt has hardly tested " +
			"faults of disks. " + s.undecided())
	case s.Learned.futile(draw.Rejoins):
		return strings.TrimSpace("The system did not take removed nodes back, so the hunt has hardly tested that. If " +
			"such a node needs a new identity, put {{.Added}} into it. " + s.undecided())
	case s.Learned.futile(checkPauses):
		return strings.TrimSpace("The system often served no write for long when the check recovery paused nodes, so " +
			"later runs did without that. They may miss a dead replica that still forwards requests. " + s.undecided())
	case len(s.Undecided) > 0:
		return s.undecided()
	case len(s.Findings) == 0 && s.Verdicts[checker.Valid.String()] == 0:
		return "No run was valid, so the hunt proves nothing. " + s.whyNoneValid()
	case len(s.Learned.seldomUsed()) > 0:
		return fmt.Sprintf("Many runs with %s were vacuous, so the hunt has hardly tested that. The last vacuous one: %s.",
			checker.ShowList(s.Learned.seldomUsed()), s.Vacuous)
	}
	return ""
}

func (s *State) undecided() string {
	if len(s.Undecided) == 0 {
		return ""
	}
	return fmt.Sprintf("The hunt could not decide %s. Such a run may hide a bug: read its log and the logs of its nodes.",
		showRuns(s.Undecided))
}

func (s *State) whyNoneValid() string {
	switch {
	case s.Vacuous != "":
		return "The last vacuous one: " + s.Vacuous + "."
	case s.Verdicts[ignored] > 0:
		return "Its runs had only ignored anomalies, which may hide others."
	case s.Cut > 0:
		return fmt.Sprintf("The time was up during run %d: runs/%d/schism.log shows how far it came.", s.Cut, s.Cut)
	}
	return "Give it more time."
}

// Counts returns how many runs had which verdict: "3 invalid, 40 valid".
func (s *State) Counts() string {
	var parts []string
	for _, verdict := range slices.Sorted(maps.Keys(s.Verdicts)) {
		parts = append(parts, fmt.Sprintf("%d %s", s.Verdicts[verdict], verdict))
	}
	return strings.Join(parts, ", ")
}
