package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// NodesOf is the example of the selector that chooses the nodes of an earlier step again.
const NodesOf = "nodes of NAME"

var nodesOf = lazy.Regexp(`^nodes of (\S+)$`)

// stepName is the form of the names of steps.
var stepName = lazy.Regexp(`^[a-zA-Z][a-zA-Z0-9-]{0,29}$`)

// step returns the name of the step whose nodes s chooses again. It is empty for other selectors.
func (s Selector) step() string {
	if m := nodesOf().FindStringSubmatch(string(s)); m != nil {
		return m[1]
	}
	return ""
}

// NodesOfStep returns the selector that chooses the nodes of the step with a name again.
func NodesOfStep(name string) Selector { return Selector("nodes of " + name) }

// Rename gives the step with the name old another one, also wherever a step refers to it.
func (s Schedule) Rename(old, name string) {
	s.Each(func(step *Step) {
		for _, use := range step.names() {
			if *use == old {
				*use = name
			}
		}
		for _, selector := range step.Selectors() {
			if selector.step() == old {
				*selector = NodesOfStep(name)
			}
		}
	})
}

// names returns the fields of the step that hold the name of a step, apart from its selectors.
func (s *Step) names() []*string {
	names := []*string{&s.Name, &s.End}
	if s.Ask != nil {
		names = append(names, &s.Ask.Name)
	}
	if s.Until.test == held || s.Until.test == answered {
		names = append(names, &s.Until.name)
	}
	if f, ok := s.Fault.(*Failpoint); ok {
		names = append(names, &f.UpTo)
	}
	return names
}

// name returns the name by which other steps refer to this one.
func (s *Step) name() string {
	if s.Ask != nil {
		return s.Ask.Name
	}
	return s.Name
}

// Selectors returns the selectors by which the step itself chooses nodes. They point into the step.
func (s *Step) Selectors() []*Selector {
	if s.Ask != nil {
		return []*Selector{&s.Ask.At}
	}
	if s.Fault == nil {
		return s.Until.moment.selectors()
	}
	return selectorsIn(reflect.ValueOf(s.Fault))
}

// selectorsIn returns all selectors in the fields of a fault.
func selectorsIn(v reflect.Value) (all []*Selector) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			return selectorsIn(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				all = append(all, selectorsIn(v.Field(i))...)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			all = append(all, selectorsIn(v.Index(i))...)
		}
	case reflect.String:
		if v.CanAddr() {
			if s, ok := v.Addr().Interface().(*Selector); ok {
				return []*Selector{s}
			}
		}
	}
	return all
}

// inOrder returns the steps of the first rounds, in the order in which they begin according to the
// schedule.
func (s Schedule) inOrder() []Planned {
	var all []Planned
	for i, e := range s {
		all = append(all, planned(e.Steps, Planned{Entry: i, At: e.At})...)
	}
	slices.SortStableFunc(all, func(a, b Planned) int { return cmp.Compare(a.At, b.At) })
	return all
}

// checkNodesOf reports steps that choose the nodes of a step which does not come before them, or
// more nodes than they can have. names are those of all steps.
func (s Schedule) checkNodesOf(names, nodes []string, d *strictyaml.Document) {
	chosen := make(map[string]int) // how many nodes the steps so far choose, by their names
	for _, p := range s.inOrder() {
		count, others, again := 0, 0, []*Selector(nil)
		seen := make(map[Selector]bool)
		for _, selector := range p.What.Selectors() {
			if seen[*selector] && *selector != One {
				continue
			}
			seen[*selector] = true
			switch name := selector.step(); {
			case name != "":
				again = append(again, selector)
				count += chosen[name]
				checkEarlier(selector, chosen, names, d)
			case slices.Contains(p.What.outsiders(nodes), string(*selector)):
			case *selector == Rest:
				others = 1 // at least
			default:
				count += selector.size(len(nodes))
			}
		}
		for _, selector := range again {
			if n := chosen[selector.step()]; n > 1 && p.What.needsOne() {
				d.Errorf("name one node", []any{selector}, "%s are %d nodes, but this step needs one node", *selector, n)
			} else if n > 0 && count+others > len(nodes) {
				d.Errorf("", []any{selector}, "%s are %d nodes, so the step needs more than the %d of the cluster", *selector, n,
					len(nodes))
			}
		}
		if p.What.Fault == nil && p.What.Until.moment != nil {
			count = 1 // the first node to reach it
		}
		chosen[p.What.name()] = min(count, len(nodes))
	}
}

// checkEarlier reports a selector of the nodes of a step that has chosen none before.
func checkEarlier(s *Selector, chosen map[string]int, names []string, d *strictyaml.Document) {
	name := s.step()
	switch n, earlier := chosen[name]; {
	case !slices.Contains(names, name):
		hint := "write name: " + name + " beside a fault"
		if len(names) > 0 {
			hint = strictyaml.DidYouMean(name, names)
		}
		d.Errorf(hint, []any{s}, "the schedule has no step named %s", name)
	case !earlier:
		d.Errorf("refer to an earlier step", []any{s}, "%s: the step %s comes later", *s, name)
	case n == 0:
		d.Errorf("refer to a step with a selector, such as kill: leader", []any{s}, "%s: the step %s has no selectors", *s,
			name)
	}
}

// needsOne reports whether the step is for a single node.
func (s *Step) needsOne() bool {
	_, one := s.Fault.(interface{ ofOne() })
	return one || s.Ask != nil
}

func (*OfOne) ofOne() {}
func (*Run) ofOne()   {}

// chosenNodes holds the nodes that the named steps of a schedule have chosen.
type chosenNodes struct {
	mu sync.Mutex
	by map[string][]string
}

// add records the nodes that the selectors of a step chose. The nodes that were left for `rest` do
// not count.
func (c *chosenNodes) add(name string, targets map[string][]string) {
	if name == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.by == nil {
		c.by = make(map[string][]string)
	}
	targets = maps.Clone(targets)
	delete(targets, string(Rest))
	c.by[name] = slices.Concat(slices.Collect(maps.Values(targets))...)
}

// await waits until the step has chosen its nodes: steps of other entries may be late.
func (c *chosenNodes) await(ctx context.Context, name string) ([]string, error) {
	for {
		c.mu.Lock()
		nodes := c.by[name]
		c.mu.Unlock()
		if len(nodes) > 0 {
			return nodes, nil
		}
		clock.Sleep(ctx, conditionPoll)
		if ctx.Err() != nil {
			return nil, fmt.Errorf("the step %s has not chosen its nodes yet", name)
		}
	}
}
