package draw

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/nemesis"
	"schism/scenario"
	"schism/workload"
)

// Base is the scenario from which a hunt starts. What it says stays as it is; the hunt chooses the
// rest, and writes faults of its own.
type Base struct {
	Path    string // of the file; relative paths inside start at its folder
	Text    []byte
	Variant string
	Set     []string // values that replace those of the file
	Runtime cluster.Runtime
	Without []string // kinds of faults and recipes that the hunt leaves out
	With    []string // kinds of faults that it uses only on request
	Only    []string // the recipes that it uses; empty: all
	// Recipes has the user's own recipes: the texts of their files, by their paths.
	Recipes map[string]string
	Flat    bool // no fault strikes during another one
	Shard   Shard
}

// Space is what the runs of a hunt can differ in.
type Space struct {
	Base
	Name  string // of the scenario
	Leads bool   // the system says who leads
	// Exits are the errors in expect.exits of the scenario. The system exits with these on purpose.
	Exits []string

	recipes      []*Recipe
	combinations []map[string]string // of the settings below vary
	varied       []string            // their paths
	given        []string            // the paths of all settings that the user has decided
	open         []dimension
	workloads    []string           // that suit the client and the user's settings
	selectors    []nemesis.Selector // what the system supports
	// kinds and ofDisks are the faults that the system and the runtime support. Those in ofDisks
	// need disks that can fail.
	kinds, ofDisks []nemesis.Kind
	diskless       atomic.Bool // a start has shown that the nodes cannot have such disks
}

// fresh are the settings of a run before the hunt chooses any: nothing of what the file orders and
// expects of a run stays.
var (
	unscheduled = []string{"nemesis=[]", "require={}", "workload.duration=24h", "workload.stop=after-faults"}
	fresh       = append([]string{"expect={verdict: valid}"}, unscheduled...)
)

// Plain reads the scenario without what a hunt ignores, and so without the mistakes in that.
func (b Base) Plain() (*scenario.Scenario, error) {
	return scenario.ParseVariant(b.Path, b.Text, b.Variant, slices.Concat(b.Set, fresh)...)
}

// exits returns the errors in expect.exits. The names of nodes there belong to the ignored faults.
func (b Base) exits() []string {
	s, err := scenario.ParseVariant(b.Path, b.Text, b.Variant, slices.Concat(b.Set, unscheduled)...)
	if err != nil { // a hunt ignores the mistakes in expect
		return nil
	}
	return filter(s.Expect.Exits, func(entry string) bool { return !slices.Contains(s.Nodes(), entry) })
}

// Survey finds out what can vary, by asking scenario.Parse about each setting and each fault. It
// reports the mistakes in the user's recipes.
func Survey(b Base) (*Space, error) {
	s, err := Outline(b)
	if err != nil {
		return nil, err
	}
	for _, survey := range []func() error{s.surveySettings, s.surveyFaults, s.checkOwnRecipes} {
		if err := survey(); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// Outline returns a space that knows only its recipes. It needs none of the scenario's files.
func Outline(b Base) (*Space, error) {
	all, err := All(b.Recipes)
	if err == nil {
		all, err = selected(all, b.Only, b.Without)
	}
	return &Space{Base: b, recipes: all}, err
}

func (s *Space) surveySettings() error {
	plain, err := s.Plain()
	if err != nil {
		return err
	}
	if namespace := plain.Cluster.Kubernetes.Namespace; namespace != "" {
		return fmt.Errorf("a hunt needs new clusters, so it cannot use the pods in the namespace %s: "+
			"name their manifests in cluster.kubernetes.manifests instead", namespace)
	}
	s.Name = strings.TrimSuffix(plain.Name, "-"+s.Variant) // parse adds it
	s.Exits = s.exits()
	for _, c := range plain.Combinations() {
		s.combinations = append(s.combinations, c.Choice)
		s.varied = slices.AppendSeq(s.varied, maps.Keys(c.Choice))
	}
	paths, err := strictyaml.Paths(s.Path, s.Text)
	for _, path := range paths {
		s.given = append(s.given, strings.TrimPrefix(path, "variants."+s.Variant+"."))
	}
	for _, set := range s.Set {
		path, _, _ := strings.Cut(set, "=")
		s.given = append(s.given, path)
	}
	s.open = filter(dimensions(), func(d dimension) bool { return !decided(d.path, s.given) })
	s.workloads = filter(workload.Names(), func(name string) bool {
		_, err := s.Parse("workload.name=" + name)
		return err == nil
	})
	return err
}

func (s *Space) surveyFaults() error {
	for _, selector := range nemesis.Selectors() {
		// There may be no former leader, and an episode returns to its nodes by itself.
		if selector.Name != nemesis.Rest && selector.Name != nemesis.FormerLeader &&
			s.withFault("kill: "+string(selector.Name)) != nil {
			s.selectors = append(s.selectors, selector.Name)
		}
	}
	s.Leads = slices.Contains(s.selectors, nemesis.Leader)
	var onRequest []string
	for _, kind := range nemesis.Kinds() {
		if kind.Traits.OnRequest {
			onRequest = append(onRequest, kind.Name)
		}
		wanted := !kind.Traits.OnRequest || slices.Contains(s.With, kind.Name)
		if kind.Form.Text != "" && wanted && !slices.Contains(s.Without, kind.Name) {
			s.add(kind)
		}
	}
	for _, name := range s.With {
		if !slices.Contains(onRequest, name) {
			return fmt.Errorf("--with %s: only %s can be added; a hunt uses its other faults by default", name,
				strings.Join(onRequest, ", "))
		}
	}
	if len(s.kinds)+len(s.ofDisks) == 0 && len(s.Recipes) == 0 {
		return errors.New("no fault is left for the hunt")
	}
	return nil
}

// withFault returns the scenario with one fault, or nil if the system or the runtime lacks that.
func (s *Space) withFault(fault string) *scenario.Scenario {
	one, err := s.Parse("nemesis=[{sequence: [{" + fault + ", for: 1s}]}]")
	if err != nil || one.LackingOn(s.Runtime) != nil {
		return nil
	}
	return one
}

// add adds a kind of fault, if it works here. It tries several forms, because some need more nodes
// than others.
func (s *Space) add(k nemesis.Kind) {
	if k.Name == "add" && s.withFault("remove: one") != nil {
		s.kinds = append(s.kinds, k) // it needs a spare or a removal, which only some runs have
		return
	}
	random := rand.New(rand.NewPCG(0, 0))
	for range 5 {
		switch one := s.withFault(sample(string(formOf(k)), random)); {
		case one == nil:
			continue
		case (k.Form.Class == nemesis.StrainsLinks || k.Name == "transfer") && len(one.Nodes()) == 1: // it has no peer
		case one.Nemesis.OnDisk():
			s.ofDisks = append(s.ofDisks, k)
		default:
			s.kinds = append(s.kinds, k)
		}
		return
	}
}

// Faults returns the kinds of faults that every run can have.
func (s *Space) Faults() []nemesis.Kind { return s.kinds }

// Selected returns the recipes that the hunt uses.
func (s *Space) Selected() []*Recipe { return s.recipes }

// GiveUpDisks keeps faults of disks out of all later runs. It reports whether that is new.
func (s *Space) GiveUpDisks() bool { return !s.diskless.Swap(true) }

func (s *Space) diskKinds() []nemesis.Kind {
	if s.diskless.Load() {
		return nil
	}
	return s.ofDisks
}

// Chooses reports whether the hunt chooses a setting for each run.
func (s *Space) Chooses(path string) bool {
	return path == "seed" || s.Varies(path) ||
		slices.ContainsFunc(s.open, func(d dimension) bool { return path == d.path })
}

// Varies reports whether the user has listed several values for a setting.
func (s *Space) Varies(path string) bool { return slices.Contains(s.varied, path) }

// Free reports whether the value of a setting comes from the hunt, and not from the user.
func (s *Space) Free(path string) bool { return s.Chooses(path) || !decided(path, s.given) }

// decided reports whether one of some settings gives a path its value, or a part of it.
func decided(path string, settings []string) bool {
	return slices.ContainsFunc(settings, func(other string) bool { return within(path, other) || within(other, path) })
}

// within reports whether a setting is another one, or a part of it.
func within(path, outer string) bool { return path == outer || strings.HasPrefix(path, outer+".") }

// Parse reads the user's scenario without its faults, and with more settings.
func (s *Space) Parse(more ...string) (*scenario.Scenario, error) { return s.parse(0, more...) }

// parse is Parse for one combination of the settings that the user lets vary.
func (s *Space) parse(combination int, more ...string) (*scenario.Scenario, error) {
	return scenario.ParseCombination(s.Path, s.Text, s.Variant, combination, slices.Concat(s.Set, fresh, more)...)
}
