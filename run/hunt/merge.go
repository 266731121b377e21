package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"schism/internal/lazy"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
)

// merger makes one hunt of several.
type merger struct {
	*hunt
	homes map[int]string    // the directory of each run that is kept, by its new number
	files map[*Finding]home // where each finding comes from
}

type home struct {
	*shard
	name string
}

// mostSightings limits the runs of a merged finding whose details stay. A resumed hunt judges them
// again after each step.
const mostSightings = 40

// Merge makes one hunt in the empty directory out, of those in some folders and below them. It
// changes none of them.
func Merge(folders []string, out string) (*State, error) {
	all, unread, err := findShards(folders)
	if err != nil {
		return nil, err
	}
	all, gaps := checkShards(all)
	first := all[0].State
	space, err := draw.Outline(first.base(nil, false))
	if err != nil {
		return nil, err
	}
	space.Name = cmp.Or(first.Name, filepath.Base(first.File))
	state := &State{Format: format, File: first.File, Text: first.Text, Variant: first.Variant, Set: first.Set,
		Without: first.Without, With: first.With, Only: first.Only, Ignore: first.Ignore, Runtime: first.Runtime,
		Context: first.Context, RecipeFiles: first.RecipeFiles, KnownDir: first.KnownDir, Name: first.Name,
		Binaries: first.Binaries, Recordable: first.Recordable, Gaps: append(unread, gaps...),
		Verdicts: make(map[string]int), Wasted: make(map[string]waste),
		Seed: first.Seed + 1000} // a resumed hunt must not repeat the runs of the shards
	m := &merger{hunt: &hunt{Space: space, state: state, o: Options{Dir: out}},
		homes: make(map[int]string), files: make(map[*Finding]home)}
	for _, s := range all {
		m.addRuns(s)
		m.addKnown(s)
	}
	m.addLessons(all)
	m.addFindings(all)
	state.countFindings()
	if err := m.copyFiles(); err != nil {
		return nil, err
	}
	return state, errors.Join(state.save(out), m.writePage())
}

var runInText = lazy.Regexp(`^run \d+`)

// addRuns adds the counts of a shard, and gives its runs the next numbers.
func (m *merger) addRuns(s *shard) {
	all := m.state
	s.offset, all.Runs = all.Runs, all.Runs+lastOfGroup(s.Runs)
	all.Spent += s.Spent
	all.For = all.Spent
	renumber := func(text string) string {
		return runInText().ReplaceAllStringFunc(text, func(run string) string {
			n, _ := strconv.Atoi(run[len("run "):]) // the pattern allows only digits
			return fmt.Sprint("run ", s.offset+n)
		})
	}
	all.Bypassed, all.Vacuous = cmp.Or(all.Bypassed, renumber(s.Bypassed)), cmp.Or(renumber(s.Vacuous), all.Vacuous)
	for verdict, n := range s.Verdicts {
		all.Verdicts[verdict] += n
	}
	for name, a := range s.Recipes {
		sum := all.account(name)
		sum.Runs, sum.Vacuous = sum.Runs+a.Runs, sum.Vacuous+a.Vacuous
		sum.Seconds = math.Round(10*(sum.Seconds+a.Seconds)) / 10
	}
	for cause, w := range s.Wasted {
		sum, known := all.Wasted[cause]
		if !known {
			sum, sum.Runs, sum.Example = w, 0, m.keep(s, w.Example)
		}
		sum.Runs += w.Runs
		all.Wasted[cause] = sum
	}
	for _, p := range s.Panics {
		own := p.Example
		if p.Example += s.offset; all.addPanic(p) {
			m.keep(s, own)
		}
	}
	for _, n := range s.Undecided {
		if all.Undecided = append(all.Undecided, s.offset+n); len(all.Undecided) <= mostSightings {
			m.keep(s, n)
		}
	}
}

// keep notes that the merged hunt gets the directory of a run, and returns its new number.
func (m *merger) keep(s *shard, n int) int {
	m.homes[s.offset+n] = filepath.Join(s.dir, "runs", strconv.Itoa(n))
	return s.offset + n
}

func (m *merger) addKnown(s *shard) {
	for _, k := range s.Known {
		i := slices.IndexFunc(m.state.Known, func(own *Known) bool { return own.Name == k.Name })
		if i < 0 {
			m.state.Known = append(m.state.Known, k)
			continue
		}
		sum := m.state.Known[i]
		sum.Runs, sum.Found, sum.Valid = sum.Runs+k.Runs, sum.Found+k.Found, sum.Valid+k.Valid
	}
}

// addLessons takes the figures of the shard with the most runs, and the moments and turns of all.
func (m *merger) addLessons(all []*shard) {
	l := &m.state.Learned
	*l = slices.MaxFunc(all, func(a, b *shard) int { return a.Runs - b.Runs }).Learned
	l.Moments, l.Turns = nil, make(draw.Turns)
	used := func(recipe string) bool {
		a := m.state.Recipes[recipe]
		return a != nil && a.Runs > 0
	}
	for _, s := range all {
		l.Moments.merge(s.Learned.Moments)
		l.Turns.Add(s.Learned.Turns, used)
	}
}

// addFindings keeps the best finding of each cause, by the rules of a single hunt.
func (m *merger) addFindings(shards []*shard) {
	var all []*Finding
	for _, s := range shards {
		for _, f := range s.Findings {
			all, m.files[f] = append(all, f), home{s, f.Name}
		}
	}
	rank := func(f *Finding) []int {
		return []int{min(len(f.Known), 1), min(f.Stage, 1), min(len(f.Control), 1), f.Stage, -len(causes.OfFaults(f.Has)),
			int(10 * f.Share), -int(f.Took)}
	}
	slices.SortStableFunc(all, func(a, b *Finding) int { return slices.Compare(rank(b), rank(a)) })
	for _, f := range all {
		s, runs := m.files[f].shard, f.Runs
		same := m.sameCause(f, s.Seen[runs[0]])
		if same == nil {
			same, f.Runs, f.Name = f, nil, cmp.Or(prefixed("known-", f.Known), m.findings().freeName(f.Anomalies[0]))
			for i, n := range f.Earlier {
				f.Earlier[i] = m.keep(s, n)
			}
			m.state.Findings = append(m.state.Findings, f)
		} else if f.Stage > shrinkingFaults {
			same.Aliases = union(union(same.Aliases, f.Anomalies[:1]), f.Aliases)
		} else if seen := s.Seen[runs[0]]; seen != nil {
			seen.Fixed = false // it may turn out to have another cause
		}
		for _, name := range f.Anomalies {
			same.add(name, f.message(name), f.LastWords)
		}
		same.After = min(same.After, f.After)
		for i, n := range runs {
			// Each shard's first run counts, because it may have had other faults.
			if seen := s.Seen[n]; seen != nil && (i == 0 || len(same.Runs) < mostLinks) && m.sightings(same) < mostSightings {
				seen.Earlier = nil
				m.state.saw(m.keep(s, n), seen)
			}
			same.Runs = append(same.Runs, s.offset+n)
		}
	}
}

func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

func (m *merger) sightings(f *Finding) (count int) {
	for _, n := range f.Runs {
		if m.state.Seen[n] != nil {
			count++
		}
	}
	return count
}

// sameCause returns the merged finding that has the cause of f, or nil. first is its first run.
func (m *merger) sameCause(f *Finding, first *sighting) *Finding {
	s := m.state
	switch {
	case f.Known != "":
		return s.findingOf(&Known{Name: f.Known})
	case f.Stage > shrinkingFaults:
		all := s.causes()
		all.All = append(all.All, f.asCause())
		if i := all.Same(len(s.Findings), causes.Essential(f.Has)); i >= 0 {
			return s.Findings[i]
		}
	case first != nil:
		return s.cause(f.Anomalies[0], first)
	}
	return nil
}

// copyFiles copies the findings and the runs that are kept. A shard may have removed any run.
func (m *merger) copyFiles() error {
	errs := []error{os.MkdirAll(m.path("runs"), 0o755)}
	copyOne := func(from, to string) {
		if info, err := os.Stat(from); err == nil && info.IsDir() {
			errs = append(errs, link(from, to))
		} else if err == nil {
			errs = append(errs, copyFrom(from, 0, to))
		}
	}
	for _, n := range slices.Sorted(maps.Keys(m.homes)) {
		copyOne(m.homes[n], m.runDir(n))
	}
	for _, f := range m.state.Findings {
		from := m.files[f]
		for _, suffix := range []string{"", ".yaml", "-control.yaml"} {
			copyOne(filepath.Join(from.dir, filepath.Base(from.name)+suffix), m.path(filepath.Base(f.Name)+suffix))
		}
	}
	return errors.Join(errs...)
}
