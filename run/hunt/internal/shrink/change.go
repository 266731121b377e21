package shrink

import (
	"iter"
	"math"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
	"schism/systems"
)

// Change makes a scenario a bit smaller. What and Nth identify it while the rest of the scenario
// changes. A hunt stores them, so after new words it would try rejected changes again.
type Change struct {
	Scenario *scenario.Scenario // after it
	What     string             // "without kill: leader"
	Nth      int                // of the changes with these words
	Steps    bool               // it changes which faults there are
}

// AtOnce begins the words for several edits together. Semicolons separate these.
const AtOnce = "at once: "

// draft is a copy of a scenario for one edit.
type draft struct {
	before   *scenario.Scenario // for its settings; no edit changes them here
	doc      *yaml.Node         // edits change the settings here
	schedule nemesis.Schedule   // takes the place of the one in doc
	suspect  string             // see Candidate
}

func newDraft(text []byte) (*draft, error) {
	s, err := scenario.Parse("", text)
	if err != nil {
		return nil, err
	}
	for i := range s.Nemesis {
		s.Nemesis[i].Sequence = true // an edit may leave any number of steps
	}
	return &draft{before: s, doc: fields(text), schedule: s.Nemesis}, nil
}

// fields returns the mapping of a text that has been read as a scenario.
func fields(text []byte) *yaml.Node {
	var doc yaml.Node
	_ = yaml.Unmarshal(text, &doc)
	return doc.Content[0]
}

func (d *draft) encode() ([]byte, error) {
	if len(d.schedule) == 0 {
		yamlnode.Drop(d.doc, "nemesis")
	} else if err := yamlnode.Field(d.doc, "nemesis").Encode(d.schedule); err != nil {
		return nil, err
	}
	return scenario.Layout(&yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{d.doc}})
}

// scenario returns the scenario after the edit.
func (d *draft) scenario() (*scenario.Scenario, error) {
	text, err := d.encode()
	if err != nil {
		return nil, err
	}
	return scenario.Parse("", text)
}

// edit is a change of a draft that is not made yet.
type edit struct {
	what string
	do   func()
}

func together(edits []edit) edit {
	if len(edits) == 1 {
		return edits[0]
	}
	var all []string
	for _, e := range edits {
		all = append(all, e.what)
	}
	return edit{AtOnce + strings.Join(all, "; "), func() {
		for _, e := range edits {
			e.do()
		}
	}}
}

// changes makes each edit of a list in a draft of its own. It skips an edit if an earlier one had
// the same result, apart from the names of steps.
func (c *Candidate) changes(list func(*draft) []edit) iter.Seq[Change] {
	return func(yield func(Change) bool) {
		count, seen := make(map[string]int), make(map[string]bool)
		for i := 0; ; i++ {
			d, err := newDraft(c.Text)
			if err != nil {
				return
			}
			d.suspect = c.Suspect
			edits := list(d)
			if i == len(edits) {
				return
			}
			what := edits[i].what
			count[what]++
			edits[i].do()
			s, err := d.scenario()
			if err != nil || !fair(c.Scenario, s) {
				continue
			}
			d.dropUnusedNames()
			result, err := d.encode()
			if err != nil || seen[string(result)] {
				continue
			}
			seen[string(result)] = true
			if !yield(Change{s, what, count[what], !slices.Equal(causes.Faults(s), causes.Faults(c.Scenario))}) {
				return
			}
		}
	}
}

// fair reports whether a changed scenario tests the same system, and that still tolerates its
// clocks. A user's recipe may have gone beyond that from the start.
func fair(before, s *scenario.Scenario) bool {
	return s.Cluster.Name() == before.Cluster.Name() && (toleratesClocks(s) || !toleratesClocks(before))
}

func toleratesClocks(s *scenario.Scenario) bool {
	ok, drift := true, 0.0
	if system, drifts := s.Cluster.Options.(systems.Drifting); drifts {
		drift = system.ToleratedDrift()
	}
	s.Nemesis.Each(func(step *nemesis.Step) {
		if clock, is := step.Fault.(*nemesis.Clock); is && math.Abs(clock.Rate-1) > drift+1e-9 {
			ok = false
		}
	})
	return ok
}

// halves returns a list, its halves, their halves, and so on, down to the single elements.
func halves[T any](all []T) [][]T {
	parts := [][]T{all}
	for i := 0; i < len(parts); i++ {
		if part := parts[i]; len(part) > 1 {
			parts = append(parts, part[:len(part)/2], part[len(part)/2:])
		}
	}
	return parts
}
