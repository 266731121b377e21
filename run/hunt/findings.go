package hunt

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
)

// findings keeps the findings of a hunt: which runs belong to each one, and the file with its
// scenario. Whoever changes them holds the lock of the hunt.
type findings struct {
	*draw.Space
	state *State
	o     *Options
}

func (fs findings) path(name string) string { return filepath.Join(fs.o.Dir, name) }
func (fs findings) runDir(n int) string     { return filepath.Join(fs.o.Dir, "runs", strconv.Itoa(n)) }

// assign adds a run to the findings that explain its anomalies. The worst anomaly that none
// explains makes a new finding.
func (fs findings) assign(n int) {
	seen := fs.state.Seen[n]
	for _, name := range seen.Anomalies {
		switch f := fs.state.cause(name, seen); {
		case f == nil:
			f = fs.open(name, n)
			fs.o.Say("run %d: %s", n, strings.Join(f.Messages(), "\n  "))
			return
		case f.Examined && f.Share == 0: // the scenario of this run may bring it back
			fs.startFrom(f, n)
			return
		default:
			f.Runs = union(f.Runs, []int{n})
			f.add(name, elsewhere(seen.Messages[name]), seen.LastWords)
			f.Examined = f.Examined && f.untested(seen) == nil
		}
	}
}

// open makes a new finding of an anomaly of a run.
func (fs findings) open(anomaly string, n int) *Finding {
	f := &Finding{Name: fs.freeName(anomaly), Anomalies: []string{anomaly}, After: fs.state.Seen[n].After}
	fs.state.Findings = append(fs.state.Findings, f)
	fs.startFrom(f, n)
	return f
}

// startFrom gives a finding the scenario and the anomalies of a run.
func (fs findings) startFrom(f *Finding, n int) {
	seen := fs.state.Seen[n]
	seen.Fixed = true
	f.Runs, f.Earlier, f.Examined, f.Of = union([]int{n}, f.Runs), seen.Earlier, false, 0
	f.Lags = seen.Lags && isLoss(f.Anomalies[0]) || seen.LongOutage && f.Anomalies[0] == checker.Unavailable
	f.Early = slices.Contains(seen.Early, f.Anomalies[0])
	f.Missed /= 2 // this run may have better chances
	f.Anomalies = union(f.Anomalies, seen.Anomalies)
	for _, name := range f.Anomalies {
		if slices.Contains(seen.Anomalies, name) || name == f.Anomalies[0] {
			f.describe(name, seen.Messages[name], seen.LastWords)
		} else if old, ok := f.Others[name]; ok {
			f.Others[name] = elsewhere(old)
		}
	}
	fs.writeFirst(f)
}

// add adds an anomaly to the finding, unless it has that.
func (f *Finding) add(anomaly, message string, lastWords []string) {
	if !slices.Contains(f.Anomalies, anomaly) {
		f.Anomalies = append(f.Anomalies, anomaly)
		f.describe(anomaly, message, lastWords)
	}
}

// describe sets the message of one of its anomalies. lastWords are those of the same run.
func (f *Finding) describe(anomaly, message string, lastWords []string) {
	if anomaly == checker.CrashedNode {
		f.LastWords = lastWords
	}
	if anomaly == f.Anomalies[0] {
		f.Message = message
		return
	}
	if f.Others == nil {
		f.Others = make(map[string]string)
	}
	f.Others[anomaly] = message
}

// elsewhere marks a message that does not come from the same run as the first one of its finding.
func elsewhere(message string) string {
	const mark = "In another run: "
	if message == "" {
		return ""
	}
	return mark + strings.TrimPrefix(message, mark)
}

// quote takes the messages of its further anomalies from the run that has given it the first one.
func (f *Finding) quote(r *checker.Result) {
	for name, old := range f.Others {
		if f.Others[name] = elsewhere(old); proofOf(r, name) != nil {
			f.Others[name] = message(r, name)
		}
	}
}

// message returns the message of one of its anomalies, or "".
func (f *Finding) message(anomaly string) string {
	if anomaly == f.Anomalies[0] {
		return f.Message
	}
	return f.Others[anomaly]
}

// freeName returns a name for a finding: that of its anomaly, with a number.
func (fs findings) freeName(anomaly string) string {
	for i := 1; ; i++ {
		name := fmt.Sprintf("%s-%d", anomaly, i)
		if !slices.ContainsFunc(fs.state.Findings, func(f *Finding) bool { return f.Name == name }) {
			return name
		}
	}
}

// reassign assigns the runs again, after the hunt has learned something about a finding. A finding
// keeps its first run while a step examines it.
func (fs findings) reassign() {
	s := fs.state
	for _, f := range slices.Clone(s.Findings) {
		if known := s.explaining(f); known != nil && f.doing == "" {
			s.Seen[f.Runs[0]].Fixed = false // its other anomalies may have other causes
			fs.forget(f, known)
		}
	}
	for _, f := range s.Findings {
		fs.release(f)
	}
	for _, n := range slices.Sorted(maps.Keys(s.Seen)) {
		if !s.Seen[n].Fixed {
			fs.assign(n)
		}
	}
	for _, f := range s.Findings {
		if f.Share == 0 && !f.Examined && f.doing == "" {
			fs.simplify(f)
		}
	}
}

// release takes from a finding the runs that may belong to another one. Those from which it has
// once started stay, unless they lack its faults. So do those that another finding has tried in its
// search for a scenario: it must not try them again.
func (fs findings) release(f *Finding) {
	s, first := fs.state, f.Runs[0]
	f.Runs = slices.DeleteFunc(f.Runs, func(n int) bool {
		seen := s.Seen[n]
		if n == first || seen == nil {
			return false
		}
		seen.Fixed = slices.ContainsFunc(s.Findings, func(g *Finding) bool {
			tried := seen.Fixed && (g == f || g.Share == 0 && slices.Contains(g.Runs, n))
			return g.Runs[0] == n || tried && (g.asCause().Fits(seen.until(g.Anomalies[0])) || s.sameReason(g, n))
		})
		return !seen.Fixed
	})
}

// simplify lets a finding start from the simplest of its runs. That saves most of the shrinking,
// and such a run is less likely to have a second cause.
func (fs findings) simplify(f *Finding) {
	if first, best := f.Runs[0], fs.simplest(f); best != first {
		fs.state.Seen[first].Fixed, f.Anomalies, f.Others, f.LastWords = false, f.Anomalies[:1:1], nil, nil
		fs.startFrom(f, best)
	}
}

// simplest returns the first run of a finding, or an untried one that is simpler. A run whose
// scenario has come back often stays: the simpler one may have a rarer cause. So does a run that
// strikes at files which the simpler one leaves alone.
func (fs findings) simplest(f *Finding) int {
	seen, first := fs.state.Seen, f.Runs[0]
	if n, ok := fs.untried(f); ok && !f.Rechecked && slices.Compare(seen[n].size(), seen[first].size()) < 0 &&
		(causes.Subset(causes.OfFiles(seen[first].until(f.Anomalies[0])), seen[n].Has) || fs.state.sameReason(f, n)) {
		return n
	}
	return first
}

// untried returns the simplest run of a finding from which it has not started yet. That run has no
// other kinds of faults than the first one, which may be another cause, unless both show the same
// reason.
func (fs findings) untried(f *Finding) (best int, ok bool) {
	seen, first := fs.state.Seen, f.Runs[0]
	if seen[first] == nil {
		return 0, false
	}
	faults := func(n int) []string { return causes.Strongest(seen[n].until(f.Anomalies[0])) }
	for _, n := range f.Runs[1:] {
		if s := seen[n]; s != nil && !s.Fixed && slices.Contains(s.Anomalies, f.Anomalies[0]) &&
			(!ok || slices.Compare(s.size(), seen[best].size()) < 0) &&
			(causes.Subset(faults(n), faults(first)) || fs.state.sameReason(f, n)) && exists(fs.runDir(n)) {
			best, ok = n, true
		}
	}
	return best, ok
}

// merge makes a finding a part of one with the same cause.
func (fs findings) merge(f, known *Finding) {
	known.Aliases = union(union(known.Aliases, f.Anomalies[:1]), f.Aliases)
	for _, name := range f.Anomalies {
		known.add(name, elsewhere(f.message(name)), f.LastWords)
	}
	fs.forget(f, known)
}

// forget removes a finding, and gives its runs to the one that explains it.
func (fs findings) forget(f, known *Finding) {
	fs.o.Say("%s seems to have the same cause as %s", f.Name, known.Name)
	known.Runs = union(known.Runs, f.Runs)
	fs.state.Findings = slices.DeleteFunc(fs.state.Findings, func(other *Finding) bool { return other == f })
	fs.remove(fs.path(f.Name), fs.file(f), fs.controlFile(f))
}

func (fs findings) remove(paths ...string) {
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil {
			fs.o.Say("! %v", err)
		}
	}
}

// union appends the elements that a list lacks.
func union[T comparable](list, more []T) []T {
	for _, one := range more {
		if !slices.Contains(list, one) {
			list = append(list, one)
		}
	}
	return list
}
