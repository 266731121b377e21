package hunt

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
	"schism/nemesis"
	"schism/run"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

func (fs findings) file(f *Finding) string { return fs.path(f.Name + ".yaml") }

func (fs findings) controlFile(f *Finding) string { return fs.path(f.Name + "-control.yaml") }

// read returns the scenario of a finding.
func (fs findings) read(f *Finding) (*shrink.Candidate, error) {
	text, err := os.ReadFile(fs.file(f))
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(fs.Path, text)
	return &shrink.Candidate{Scenario: s, Text: text[len(heading().Find(text)):], Suspect: f.Suspect}, err
}

var heading = lazy.Regexp(`^(#.*\n)*`)

// writeFirst gives a finding the scenario and the files of its first run.
func (fs findings) writeFirst(f *Finding) {
	fs.copyFirst(f)
	s, err := fs.scenarioOf(f.Runs[0], f.Anomalies[0])
	if err == nil {
		f.Suspect = s.Suspect
		fs.state.allowCrashes(s.Scenario, f)
		shrink.Fit(s.Scenario, fs.state.Learned.Startup)
		s, err = shrink.Brief(s.Scenario)
	}
	if err == nil {
		err = fs.write(f, s)
	}
	if err != nil {
		fs.o.Say("! %s has no scenario: %v", f.Name, err)
	}
}

// write writes the scenario of a finding. Its steps keep all their names while its faults shrink,
// and these say which recipe the finding comes from.
func (fs findings) write(f *Finding, s *shrink.Candidate) (err error) {
	text := s.Text
	s.Suspect, f.Has = f.Suspect, fs.traits(s)
	if f.Stage > shrinkingFaults {
		if text, err = s.WithoutUnusedNames(); err != nil {
			return err
		}
	} else if seen := fs.state.Seen[f.Runs[0]]; seen != nil {
		f.Recipe = cmp.Or(draw.LastRecipe(nemesis.Schedule{{Steps: []nemesis.Step{s.Blamed()}}}), seen.Recipe)
	}
	often := fmt.Sprintf("Run %d of a hunt found it. The hunt has not counted how often this file does.", f.Runs[0])
	if counted := f.Anomalies[0]; f.Of > 0 {
		if counted == checker.CrashedNode && causes.NameAnError(f.LastWords) {
			counted += " with this error"
		}
		often = fmt.Sprintf("%d of %s of this file found %s.", f.Failed, checker.ShowCount(f.Of, "run"), counted)
	}
	return replace(fs.file(f), append([]byte(comment(f.Message)+comment(often)), text...))
}

// comment returns a text as a comment of YAML.
func comment(text string) string {
	const columns = 98
	var b strings.Builder
	line := "#"
	for _, word := range strings.Fields(history.Plain(text)) {
		if len(line)+len(word) >= columns {
			b.WriteString(line + "\n")
			line = "#"
		}
		line += " " + word
	}
	return b.String() + line + "\n"
}

// scenarioOf returns the scenario of a run, with the faults that can have caused an anomaly.
func (fs findings) scenarioOf(n int, anomaly string) (*shrink.Candidate, error) {
	dir := history.RunDir(fs.runDir(n))
	var proof *checker.Anomaly
	r, err := run.LoadResult(dir)
	if err == nil {
		proof = proofOf(r, anomaly)
	}
	stored, err := shrink.Load(dir, r)
	if err != nil {
		return nil, err
	}
	// If a system does not say who leads, its roles often go with the names of its nodes.
	return stored.Struck(proof, !fs.Leads)
}

// proofOf returns the first anomaly with a name, or nil.
func proofOf(r *checker.Result, anomaly string) *checker.Anomaly {
	if i := slices.IndexFunc(r.Anomalies, func(a checker.Anomaly) bool { return a.Name == anomaly }); i >= 0 {
		return &r.Anomalies[i]
	}
	return nil
}

// addTraits notes what a run had, as a whole and up to each of its anomalies, and how soon it had
// shown those. If it cannot be read, no finding with needs explains it.
func (fs findings) addTraits(seen *sighting, n int, r *checker.Result) {
	stored, err := shrink.Load(history.RunDir(fs.runDir(n)), r)
	if err != nil {
		return
	}
	whole, err := stored.Struck(nil, false)
	if err != nil {
		return
	}
	until := func(proof *checker.Anomaly) []string {
		if s, err := stored.StruckScenario(proof); err == nil {
			part := &shrink.Candidate{Scenario: s, Text: whole.Text} // the settings are the same
			return union(fs.traits(part), causes.Files(s, stored.FilesMet(proof)...))
		}
		return nil
	}
	seen.Has = union(fs.traits(whole), causes.Files(whole.Scenario, stored.FilesMet(nil)...))
	seen.Before = make(map[string][]string)
	var proved time.Duration
	for _, name := range seen.Anomalies {
		proved = max(proved, stored.ProvedAt(proofOf(r, name)))
		seen.Calm = max(seen.Calm, stored.LongestCalm(proofOf(r, name)))
		if has := until(proofOf(r, name)); len(has) < len(seen.Has) {
			seen.Before[name] = has
		}
	}
	seen.Took = min(seen.Took, proved)
	if slices.Contains(seen.Anomalies, checker.Unavailable) {
		size, _ := whole.Scenario.Workload.Size()
		if seen.LongOutage = size > 0; seen.LongOutage { // repetitions do not wait for the proof
			seen.Took = max(briefOutage, seen.Took-whole.Scenario.LivenessLimits().Outage)
		}
	}
}

// traits returns what a cause may need of a scenario: the effects of its faults, the files at
// which they strike, and the paths of the unusual settings that the hunt chose.
func (fs findings) traits(s *shrink.Candidate) []string {
	usual := func(path string) bool { return !causes.MayCause(path) || !fs.Free(path) }
	settings := slices.DeleteFunc(s.Unusual(), usual)
	return slices.Concat(causes.Effects(faults(s.Scenario)...), causes.Files(s.Scenario), settings)
}
