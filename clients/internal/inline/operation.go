package inline

import (
	"encoding/json"
	"maps"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
)

// Operation has the requests for one operation, in their order. In YAML it is a list, or a single
// one.
type Operation []*Step

// Step is a request, and the meaning of its answers.
type Step struct {
	Request  `yaml:",inline"`
	Absent   Conditions `yaml:"absent,omitempty,flow"`
	Mismatch Conditions `yaml:"mismatch,omitempty,flow"`
	Fail     Conditions `yaml:"fail,omitempty,flow"`
	// Keep has selectors for the parts of the answer that later requests use, by their names.
	Keep map[string]string `yaml:"keep,omitempty,flow"`
	// Changes is true for a request that may change something, although it is not the last.
	Changes bool `yaml:"changes,omitempty"`
}

// mostSteps limits an Operation.
const mostSteps = 20

// DecodeYAML reads a request, or a list of them.
func (o *Operation) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	all := oneOrMore(n)
	if len(all) == 0 || len(all) > mostSteps {
		d.Fail(n, "", "an operation has 1 to %d requests, not %d", mostSteps, len(all))
		return
	}
	for _, n := range all {
		step := new(Step)
		d.Value(n, step)
		*o = append(*o, step)
	}
}

// MarshalYAML writes what DecodeYAML reads.
func (o Operation) MarshalYAML() (any, error) {
	if len(o) == 1 {
		return o[0], nil
	}
	return []*Step(o), nil
}

// sends reports whether a template of any request uses the field.
func (o Operation) sends(field string) bool {
	return slices.ContainsFunc(o, func(s *Step) bool { return s.sends(field) })
}

// reader returns the index of the request that reads the value of the key, or -1. Its value is the
// result of a read, or what a cas compares.
func (o Operation) reader(name string) int {
	if isRead(name) {
		if i := slices.IndexFunc(o, func(s *Step) bool { return s.Value != "" }); i >= 0 {
			return i
		}
		return len(o) - 1
	}
	return slices.IndexFunc(o[:len(o)-1], func(s *Step) bool {
		return compares(name) && (s.Value != "" || s.Absent != nil && s.Keep == nil)
	})
}

func isRead(name string) bool { return history.TraitsOf(name).Shows }

// compares reports whether the operation can fail because of the value that it finds.
func compares(name string) bool {
	return slices.Contains([]string{history.CAS, create, history.Acquire, history.Release}, name)
}

// step is a Step that is ready for use.
type step struct {
	request
	list                   selector // the value, for reads of lists and sets
	absent, mismatch, fail conditions
	keep                   map[string]selector
	reads                  bool // see Operation.reader
	changes                bool
	// conflicts is true if a mismatch only says that the key has changed since an earlier request.
	// It may have got the same value again, so no check may conclude anything from that.
	conflicts bool
}

var keptName = lazy.Regexp(`^[a-zA-Z]\w*$`)

// operation compiles the requests with this name.
func (c *compiler) operation(name string, o Operation, d *Driver) (steps []*step) {
	c.sample = data{Key: "x", Node: "n1", Now: 1, Kept: make(map[string]any)}
	if !isRead(name) && name != setup {
		c.sample.Value = 2
	}
	if name == history.CAS {
		c.sample.From = 1
	}
	reader := o.reader(name)
	for i, source := range o {
		c.parents = []any{source, d}
		s := &step{
			request: c.request(&source.Request), list: c.selector(&source.Value, true),
			absent: c.conditions(&source.Absent), mismatch: c.conditions(&source.Mismatch),
			fail: append(c.conditions(&source.Fail), c.conditions(&d.Fail)...), keep: make(map[string]selector),
			reads: i == reader, changes: source.Changes || i == len(o)-1,
			conflicts: i > 0 && (reader >= 0 || source.sends(".Kept") || !compares(name)),
		}
		if s.reads && s.absent == nil && source.RESP != nil {
			s.absent = c.conditions(&Conditions{respNil})
		}
		for _, part := range slices.Sorted(maps.Keys(source.Keep)) {
			var err error
			if s.keep[part], err = newSelector(source.Keep[part], false); err != nil {
				c.errorf(strictyaml.Entry(&source.Keep, part), selectorHint, "%v", err)
			} else if !keptName().MatchString(part) {
				c.errorf(strictyaml.Entry(&source.Keep, part), "use letters and digits", "invalid name %q", part)
			}
			c.sample.Kept[part] = json.Number("1")
		}
		steps = append(steps, s)
	}
	return steps
}

// checkOperation reports fields that its requests lack or cannot have, and values that it does not
// send.
func (c *compiler) checkOperation(name string, o Operation, steps []*step, keys int) {
	for i, s := range o {
		c.checkStep(name, s, steps[i], i == len(o)-1)
	}
	if slices.ContainsFunc(o, func(s *Step) bool { return s.protocol() == nil }) {
		return
	}
	needs := func(field string, needed bool, hint string) {
		if needed && !o.sends(field) {
			c.errorf(o[len(o)-1], "add {{"+field+"}}"+hint, "the request for %s does not send %s", name, field)
		}
	}
	compared := compares(name) && o.reader(name) >= 0
	needs(".Key", name != setup && keys > 1, ", or write keys: 1 in the workload")
	needs(".Value", !isRead(name) && name != setup && name != history.Add && name != history.Delete && // each add is 1
		!(compared && name == history.Release), "")
	needs(".From", name == history.CAS && !compared, ", or let an earlier request read the value")
}

func (c *compiler) checkStep(name string, s *Step, compiled *step, last bool) {
	switch {
	case compiled.reads && compiled.absent == nil:
		c.errorf(s, `add absent: 404, for example`, "%s does not say which answer means that there is no value", name)
	case last && !isRead(name) && s.OK == nil:
		c.errorf(s, "add ok: 204 or ok: OK, for example", "%s does not say which answer means success", name)
	case last && !isRead(name) && (s.Absent != nil || s.Value != ""):
		c.errorf(s, "remove them", "value and absent are for read and dequeue, not for %s", name)
	case s.Value != "" && !compiled.reads:
		c.errorf(&s.Value, "write keep: {NAME: ...} for a part that a later request uses",
			"%s does not use the value of this request", name)
	case s.Absent != nil && !compiled.reads && s.Keep == nil:
		c.errorf(&s.Absent, "remove it", "%s neither reads nor keeps anything with this request", name)
	case last && compares(name) && s.Mismatch == nil:
		c.errorf(s, "add mismatch: 409, for example", "%s does not say which answer means another value", name)
	case s.Mismatch != nil && !compares(name) && !compiled.conflicts:
		c.errorf(&s.Mismatch, "write fail for a refusal", "%s compares no values, so it has no mismatch", name)
	case s.Changes && compiled.reads && compares(name):
		c.errorf(&s.Changes, "write mismatch here, or read first",
			"a request that changes the key cannot read it for %s", name)
	case last && s.Keep != nil:
		c.errorf(&s.Keep, "remove it", "keep is for later requests, and this is the last")
	}
}
