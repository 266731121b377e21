package nemesis

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
)

// entryFields are the fields of an entry that a step does not have.
var entryFields = []string{"at", "every", "jitter", "times", "sequence"}

// stepFields are the fields of a step beside its fault.
var stepFields = []string{"ask", "at-most", "at-once", "end", "for", "meanwhile", "name", "wait", "until", "within"}

// DecodeYAML reads the times of an entry, and either a single fault or a `sequence`.
func (e *Entry) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	var step []strictyaml.Field
	for _, f := range d.Fields(n) {
		switch f.Key.Value {
		case "at":
			d.Value(f.Value, &e.At)
		case "every":
			d.Value(f.Value, &e.Every)
		case "jitter":
			d.Value(f.Value, &e.Jitter)
		case "times":
			d.Value(f.Value, &e.Times)
		case "sequence":
			e.Sequence = true
			d.Value(f.Value, &e.Steps)
		default:
			step = append(step, f)
		}
	}
	e.repetition(d)
	switch {
	case e.Sequence && len(step) > 0:
		d.Fail(step[0].Key, "move it into the sequence", "%s cannot be next to sequence", step[0].Key.Value)
	case e.Sequence && len(e.Steps) == 0:
		d.Fail(n, "add faults to it, such as `- kill: leader`", "the sequence is empty")
	case !e.Sequence:
		e.Steps = make([]Step, 1)
		e.Steps[0].decode(n, step, entryFields, d)
	}
}

// repetition reports fields that need `every`. If `at` is missing, the first round begins after the
// time `every`.
func (e *Entry) repetition(d *strictyaml.Document) {
	before := d.Failures()
	switch {
	case d.Has(&e.Every) && e.Every == 0:
		d.Errorf("write every: 5s", []any{&e.Every}, "every must be greater than 0")
	case !d.Has(&e.Every) && (!e.Sequence || d.Has(&e.Jitter)):
		for _, field := range []any{&e.Jitter, &e.Times} {
			if d.Has(field) {
				d.Errorf("add every: 5s", []any{field}, "jitter and times need every")
			}
		}
	case d.Has(&e.Times) && e.Times < 1:
		d.Errorf("every without times repeats the fault until the end of the run", []any{&e.Times},
			"times must be 1 or more, found %d", e.Times)
	}
	if d.Failures() == before && !d.Has(&e.At) {
		e.At = e.Every
	}
}

// DecodeYAML reads a step of a sequence.
func (s *Step) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	s.decode(n, d.Fields(n), nil, d)
}

func (s *Step) decode(n *yaml.Node, fields []strictyaml.Field, known []string, d *strictyaml.Document) {
	if known == nil {
		fields = gatherRun(n, fields)
	}
	had := make(map[string]*yaml.Node) // the fields that were written, with their keys
	before := d.Failures()
	for _, f := range fields {
		switch f.Key.Value {
		case "for", "wait", "within":
			had[f.Key.Value] = f.Key
			d.Value(f.Value, &s.For)
		case "name":
			had["name"] = f.Key
			d.Value(f.Value, &s.Name)
		case "end":
			had["end"] = f.Key
			d.Value(f.Value, &s.End)
		case "until":
			had["until"] = f.Key
			s.Until.decode(f.Value, d)
		case "ask":
			s.Ask = &Ask{}
			d.Value(f.Value, s.Ask)
		case "meanwhile":
			had["meanwhile"] = f.Key
			d.Value(f.Value, &s.Meanwhile)
		case "at-once":
			had["at-once"] = f.Key
			d.Value(f.Value, &s.AtOnce)
		case "at-most":
			had["at-most"] = f.Key
			d.Value(f.Value, &s.AtMost)
		default:
			s.fault(f, slices.Concat(known, stepFields), d)
		}
	}
	if d.Failures() == before {
		s.checkFields(n, had, d)
	}
}

// gatherRun moves the fields beside run into it: {run: COMMAND, at: n2, within: 10s} is the short
// form in a sequence. In other entries, at is a time.
func gatherRun(n *yaml.Node, fields []strictyaml.Field) []strictyaml.Field {
	i := slices.IndexFunc(fields, func(f strictyaml.Field) bool { return f.Key.Value == "run" })
	if i < 0 || fields[i].Value.Kind == yaml.MappingNode {
		return fields
	}
	run := &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: n.Line, Column: n.Column}
	var others []strictyaml.Field
	for _, f := range fields {
		switch f.Key.Value {
		case "run":
			name := *f.Key
			name.Value = "command"
			run.Content = append(run.Content, &name, f.Value)
		case "at", "within":
			run.Content = append(run.Content, f.Key, f.Value)
		default:
			others = append(others, f)
		}
	}
	return append(others, strictyaml.Field{Key: fields[i].Key, Value: run})
}

func (s *Step) checkFields(n *yaml.Node, had map[string]*yaml.Node, d *strictyaml.Document) {
	wait, until, within, lasts, meanwhile := had["wait"], had["until"], had["within"], had["for"], had["meanwhile"]
	switch {
	case had["name"] != nil && s.Fault == nil && s.Until.moment == nil:
		d.Fail(had["name"], "write {kill: leader, name: e}, or ask: {f: read, key: x, at: leader, name: e}",
			"a name belongs beside a fault, or inside ask, or beside a wait for a line or a call")
	case had["at-once"] != nil && meanwhile == nil:
		d.Fail(had["at-once"], "write it beside the fault whose steps must not wait", "at-once needs meanwhile")
	case had["at-most"] != nil && (meanwhile == nil || s.AtMost == 0):
		d.Fail(had["at-most"], "write at-most: 10s beside a fault with meanwhile; other faults have for",
			"at-most needs meanwhile, and a time greater than 0")
	case s.Ask != nil && (s.Fault != nil || len(had) > 0):
		d.Fail(n, "write two steps", "an operation needs its own step")
	case s.Ask != nil:
	case had["end"] != nil && (s.Fault != nil || len(had) > 1 && s.Until.moment == nil):
		d.Fail(had["end"], "write two steps", "end needs its own step")
	case s.End != "" && until == nil:
	case meanwhile != nil && s.Fault == nil:
		d.Fail(meanwhile, "add a fault to the step", "meanwhile needs a fault in the same step")
	case meanwhile != nil && (lasts != nil || until != nil):
		d.Fail(meanwhile, "end the steps with wait or until instead", "a fault with meanwhile lasts as long as these steps")
	case meanwhile != nil && len(s.Meanwhile) == 0:
		d.Fail(meanwhile, "add steps to it, such as `- kill: leader`", "meanwhile is empty")
	case wait != nil && (s.Fault != nil || until != nil || within != nil || lasts != nil):
		d.Fail(n, "write two steps", "a step is either a fault or a wait, not both")
	case until != nil && lasts != nil:
		d.Fail(lasts, "write within instead of for", "a fault has either for or until, not both")
	case until != nil && s.For == 0:
		d.Fail(until, "add within: 5s", "until needs a time limit")
	case within != nil && until == nil:
		d.Fail(within, "add until, such as until: leader changed", "within needs until")
	case s.Fault == nil && wait == nil && until == nil:
		d.Fail(n, "known faults: "+strings.Join(KindNames(), ", "), "this step has no fault")
	}
}

func (s *Step) fault(f strictyaml.Field, known []string, d *strictyaml.Document) {
	if kind, ok := Find(f.Key.Value); ok {
		if s.Fault != nil {
			d.Fail(f.Key, "write two entries", "%s and %s are in one step, but a step has only one fault", kind.Name,
				s.Fault.Kind())
			return
		}
		s.Fault = kind.Decode(f.Value, d)
		d.Place(s.Fault, f.Value)
		return
	}
	if slices.Contains([]string{"optional", "hit", "files"}, f.Key.Value) {
		d.Fail(f.Key, "write until: {before: fsync, "+f.Key.Value+": ...}", "%s belongs inside until", f.Key.Value)
		return
	}
	d.Unknown(f.Key, "fault", append(known, KindNames()...))
}

// MarshalYAML writes what DecodeYAML reads.
func (e Entry) MarshalYAML() (any, error) {
	fields := []any{"at", e.At.String()}
	if e.Every > 0 {
		fields = append(fields, "every", e.Every.String())
	}
	if e.Jitter > 0 {
		fields = append(fields, "jitter", e.Jitter.String())
	}
	if e.Times > 0 {
		fields = append(fields, "times", e.Times)
	}
	if e.Sequence {
		return mapping(append(fields, "sequence", e.Steps))
	}
	return mapping(append(fields, e.Steps[0].fields()...))
}

// MarshalYAML writes what DecodeYAML reads.
func (s Step) MarshalYAML() (any, error) { return mapping(s.fields()) }

// fields returns the keys of the step, each followed by its value.
func (s Step) fields() (fields []any) {
	onlyMoment := s.Fault == nil && s.Until.moment != nil
	if onlyMoment {
		fields = []any{"until", s.Until.moment, "within", s.For.String()}
		if s.End != "" {
			fields = append(fields, "end", s.End)
		}
	} else if s.Fault != nil {
		fields = []any{s.Fault.Kind(), s.Fault}
	}
	if s.Name != "" {
		fields = append(fields, "name", s.Name)
	}
	if len(s.Meanwhile) > 0 && s.AtMost > 0 {
		fields = append(fields, "at-most", s.AtMost.String())
	}
	switch {
	case onlyMoment:
	case s.Ask != nil:
		return append(fields, "ask", s.Ask)
	case s.End != "":
		return append(fields, "end", s.End)
	case len(s.Meanwhile) > 0 && s.AtOnce:
		return append(fields, "at-once", true, "meanwhile", s.Meanwhile)
	case len(s.Meanwhile) > 0:
		return append(fields, "meanwhile", s.Meanwhile)
	case s.Until != Condition{}:
		return append(fields, "until", s.Until.written(), "within", s.For.String())
	case s.Fault == nil:
		return append(fields, "wait", s.For.String())
	case s.For != 0:
		return append(fields, "for", s.For.String())
	}
	return fields
}

// mapping encodes a list in which each key is followed by its value.
func mapping(fields []any) (*yaml.Node, error) {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for pair := range slices.Chunk(fields, 2) {
		value, err := encode(pair[1])
		if err != nil {
			return nil, err
		}
		n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: pair[0].(string)}, value)
	}
	return n, nil
}

// encode returns the node of a value. Node.Encode prints the value and parses it again. For steps,
// it would do so at each level of their nesting.
func encode(value any) (*yaml.Node, error) {
	if text, plain := value.(string); plain {
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}, nil
	}
	steps, nested := value.([]Step)
	n := &yaml.Node{Kind: yaml.SequenceNode}
	if !nested {
		return n, n.Encode(value)
	}
	for _, s := range steps {
		one, err := mapping(s.fields())
		if err != nil {
			return nil, err
		}
		n.Content = append(n.Content, one)
	}
	return n, nil
}

// flowFields writes the fields of a struct on one line. A MarshalYAML with a pointer receiver
// passes the struct itself, which does not have that method.
func flowFields(v any) (*yaml.Node, error) {
	var n yaml.Node
	err := n.Encode(v)
	n.Style = yaml.FlowStyle
	return &n, err
}

// inOneLine returns the YAML that m writes, without the final newline.
func inOneLine(m yaml.Marshaler) string {
	text, err := yaml.Marshal(m)
	if err != nil {
		panic(fmt.Sprintf("nemesis: encode %+v: %v", m, err)) // it contains only words and numbers
	}
	return strings.TrimSpace(string(text))
}
