package hunt

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/nemesis"
	"schism/scenario"
)

// Base is the scenario from which a hunt starts. What it says stays as it is; the hunt chooses the
// rest, and writes faults of its own.
type Base struct {
	Path    string // of the file; relative paths inside start at its folder
	Text    []byte
	Variant string
	Set     []string // values that replace those of the file
	Runtime cluster.Runtime
	Without []string // kinds of faults that the hunt leaves out
	With    []string // kinds of faults that it uses only on request
	Flat    bool     // no fault strikes during another one
}

// space is what the runs of a hunt can differ in.
type space struct {
	base         Base
	name         string
	combinations []map[string]string // of the settings below vary
	varied       []string            // their paths
	open         []dimension
	kinds        []nemesis.Kind     // what the system and the runtime support, without:
	ofDisks      []nemesis.Kind     // those that need disks that can fail
	diskless     atomic.Bool        // a start has shown that the nodes cannot have such disks
	selectors    []nemesis.Selector // what the system supports
	leads        bool               // it says who leads
}

// fresh are the settings of a run before the hunt chooses any: nothing of what the file orders and
// expects of a run stays.
var fresh = []string{"nemesis=[]", "require={}", "expect={verdict: valid}", "workload.duration=24h",
	"workload.stop=after-faults"}

// onRequest are faults that most correct systems do not promise to survive. Corrupt passes the
// checksum of TCP, and without TLS it crashes etcd and makes ZooKeeper's servers diverge.
var onRequest = []string{"corrupt"}

// survey finds out what can vary, by asking scenario.Parse about each setting and each fault.
func survey(b Base) (*space, error) {
	for _, name := range b.Without {
		if known := nemesis.KindNames(); !slices.Contains(known, name) {
			return nil, fmt.Errorf("--without %s: there is no such fault: %s", name, strictyaml.DidYouMean(name, known))
		}
	}
	for _, name := range b.With {
		if !slices.Contains(onRequest, name) {
			return nil, fmt.Errorf("--with %s: only %s can be added; a hunt uses its other faults by default",
				name, strings.Join(onRequest, ", "))
		}
	}
	s := &space{base: b}
	plain, err := scenario.ParseVariant(b.Path, b.Text, b.Variant, s.set()...)
	if err != nil {
		return nil, err
	}
	if namespace := plain.Cluster.Kubernetes.Namespace; namespace != "" {
		return nil, fmt.Errorf("a hunt needs new clusters, so it cannot use the pods in the namespace %s: "+
			"name their manifests in cluster.kubernetes.manifests instead", namespace)
	}
	s.name = strings.TrimSuffix(plain.Name, "-"+b.Variant) // parse adds it
	for _, c := range plain.Combinations() {
		s.combinations = append(s.combinations, c.Choice)
		s.varied = slices.AppendSeq(s.varied, maps.Keys(c.Choice))
	}
	given, err := s.given()
	if err != nil {
		return nil, err
	}
	for _, d := range dimensions() {
		if !d.decidedBy(given) {
			s.open = append(s.open, d)
		}
	}
	for _, selector := range nemesis.Selectors() {
		// There may be no former leader, and an episode returns to its nodes by itself.
		if selector.Name != nemesis.Rest && selector.Name != nemesis.FormerLeader &&
			s.with("kill: "+string(selector.Name)) != nil {
			s.selectors = append(s.selectors, selector.Name)
		}
	}
	s.leads = slices.Contains(s.selectors, nemesis.Leader)
	for _, kind := range nemesis.Kinds() {
		wanted := !slices.Contains(onRequest, kind.Name) || slices.Contains(b.With, kind.Name)
		if kind.Form.Text != "" && wanted && !slices.Contains(b.Without, kind.Name) {
			s.add(kind)
		}
	}
	if len(s.kinds)+len(s.ofDisks) == 0 {
		return nil, errors.New("no fault is left for the hunt")
	}
	return s, nil
}

// set returns the values for a run: those of the user, and then more.
func (s *space) set(more ...string) []string { return slices.Concat(s.base.Set, fresh, more) }

// given returns the paths of the settings that the user has decided.
func (s *space) given() ([]string, error) {
	paths, err := strictyaml.Paths(s.base.Path, s.base.Text)
	for i, path := range paths {
		paths[i] = strings.TrimPrefix(path, "variants."+s.base.Variant+".")
	}
	for _, set := range s.base.Set {
		path, _, _ := strings.Cut(set, "=")
		paths = append(paths, path)
	}
	return paths, err
}

// with returns the scenario with one fault, or nil if the system or the runtime lacks that.
func (s *space) with(fault string) *scenario.Scenario {
	one, err := s.parse(0, "nemesis=[{sequence: [{"+fault+", for: 1s}]}]")
	if err != nil || one.LackingOn(s.base.Runtime) != nil {
		return nil
	}
	return one
}

// add adds a kind of fault, if it works here. It tries several forms, because some need more nodes
// than others.
func (s *space) add(k nemesis.Kind) {
	if k.Name == "add" && s.with("remove: one") != nil {
		s.kinds = append(s.kinds, k) // it needs a spare or a removal, which only some runs have
		return
	}
	w := &writer{random: rand.New(rand.NewPCG(0, 0)), beat: time.Second, drift: leastDrift}
	for range 5 {
		switch one := s.with((&episode{writer: w, letter: 'a'}).fault(k, nemesis.One)); {
		case one == nil:
			continue
		case k.Form.Class == nemesis.StrainsLinks && len(one.Nodes()) == 1: // it has no links
		case one.Nemesis.OnDisk():
			s.ofDisks = append(s.ofDisks, k)
		default:
			s.kinds = append(s.kinds, k)
		}
		return
	}
}

// chooses reports whether the hunt chooses a setting, and not the user.
func (s *space) chooses(path string) bool {
	return path == "seed" || slices.Contains(s.varied, path) ||
		slices.ContainsFunc(s.open, func(d dimension) bool { return path == d.path })
}

// within reports whether a setting is another one, or a part of it.
func within(path, outer string) bool { return path == outer || strings.HasPrefix(path, outer+".") }

// parse reads the scenario with one combination of the settings that the user lets vary.
func (s *space) parse(combination int, more ...string) (*scenario.Scenario, error) {
	return scenario.ParseCombination(s.base.Path, s.base.Text, s.base.Variant, combination, s.set(more...)...)
}
