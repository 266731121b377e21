package scenario

import (
	"encoding"
	"fmt"
	"maps"
	"reflect"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/txn"
	"schism/clients"
	"schism/clients/exec"
	"schism/clients/inline"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/kubernetes"
	"schism/nemesis"
	"schism/systems"
	"schism/systems/compose"
	"schism/systems/program"
	"schism/workload"
)

// Schema returns the JSON Schema of scenarios, for editors. It is made from the types into which
// Load reads them, and from the tables of names. Load is stricter, because it also checks whether
// the fields fit together.
func Schema() map[string]any {
	g, services := &schemer{words: choices()}, &schemer{words: choices(), services: true}
	root := g.of(reflect.TypeFor[Scenario]())
	root["$schema"] = "http://json-schema.org/draft-07/schema#"
	root["title"] = "A scenario of schism"
	root["required"] = []string{"name"}
	root["properties"].(schema)[variantsField] = schema{
		"type": "object", "minProperties": 1, "additionalProperties": schema{"type": []string{"object", "null"}},
		"description": "variants by name; each one has the fields that it overrides",
	}
	root["properties"].(schema)[varyField] = schema{
		"type": "object", "minProperties": 1, "additionalProperties": schema{"type": "array", "minItems": 1},
		"description": "settings with several values, of which the seed chooses one: {workload.timeout: [500ms, 8s]}",
	}
	root["definitions"] = map[string]any{
		"selector": selectorSchema(`n[0-9]+|clients`), "service-selector": selectorSchema(`[a-zA-Z0-9._-]+`),
		"step": g.step(nil), "service-step": services.step(nil),
	}
	// The nodes of a compose file have the names of its services, and pods have their own.
	ofPods := schema{"required": []string{"kubernetes"}, "properties": schema{
		"kubernetes": schema{"required": []string{"pods"}}}}
	named := schema{"required": []string{"cluster"}, "properties": schema{
		"cluster": schema{"anyOf": []schema{{"required": []string{"compose"}}, ofPods}}}}
	schedule := func(g *schemer) schema {
		return schema{"properties": schema{"nemesis": g.of(reflect.TypeFor[nemesis.Schedule]())}}
	}
	root["properties"].(schema)["nemesis"] = schema{}
	root["if"], root["then"], root["else"] = named, schedule(services), schedule(g)
	return root
}

// schema is one JSON Schema.
type schema = map[string]any

// schemer makes schemas of Go types.
type schemer struct {
	words    map[string]schema // what a field may hold, by its type's name and its own: "Failpoint.name"
	services bool              // the nodes are services of a compose file
}

// ref refers to a definition that depends on the names of the nodes.
func (g *schemer) ref(name string) schema {
	if g.services {
		name = "service-" + name
	}
	return schema{"$ref": "#/definitions/" + name}
}

// of is the schema of what strictyaml reads into a value of type t.
func (g *schemer) of(t reflect.Type) schema {
	if own, ok := g.own(t); ok {
		return own
	}
	switch t.Kind() {
	case reflect.Pointer:
		return g.of(t.Elem())
	case reflect.Struct:
		return g.structure(t)
	case reflect.Slice:
		return schema{"type": "array", "items": g.of(t.Elem())}
	case reflect.Map:
		return schema{"type": "object", "additionalProperties": g.of(t.Elem())}
	case reflect.Bool:
		return schema{"type": "boolean"}
	case reflect.Int:
		return schema{"type": "integer"}
	case reflect.Uint64:
		return schema{"type": "integer", "minimum": 0}
	case reflect.Float64:
		return schema{"type": "number"}
	case reflect.String:
		return schema{"type": "string"}
	}
	panic(fmt.Sprintf("schism: no schema for type %v", t))
}

// own returns the schema of a type that has its own decoder.
func (g *schemer) own(t reflect.Type) (schema, bool) {
	switch t {
	case reflect.TypeFor[time.Duration]():
		return pattern(`^([0-9]*\.?[0-9]+(ns|us|µs|ms|s|m|h))+$`, "a duration: 250ms, 10s, 1m30s"), true
	case reflect.TypeFor[Mix]():
		shares := schema{}
		for _, f := range operationNames() {
			shares[f] = g.of(reflect.TypeFor[int]())
		}
		return object(shares), true
	case reflect.TypeFor[workload.Rate]():
		return pattern(`^[0-9.]+k?\s*/\s*(s|sec|min|m|h)$`, "a rate: 500/s, 2k/s, 30/min"), true
	case reflect.TypeFor[workload.Loop]():
		return enum(workload.Loops()...), true
	case reflect.TypeFor[workload.Retry]():
		return enum(workload.Retries()...), true
	case reflect.TypeFor[checker.Verdict]():
		return enum("valid", "invalid", "vacuous"), true // unknown stands for valid in old runs
	case reflect.TypeFor[checker.Times]():
		return enum(checker.TimesNames()...), true
	case reflect.TypeFor[history.Kind]():
		return enum(string(history.OK), string(history.Info), string(history.Fail)), true
	case reflect.TypeFor[ClusterSpec]():
		return g.cluster(), true
	case reflect.TypeFor[ClientSpec]():
		return g.client(), true
	case reflect.TypeFor[exec.Command]():
		return schema{
			"anyOf": []schema{
				{"type": "string", "minLength": 1}, {"type": "array", "minItems": 1, "items": schema{"type": "string"}},
			},
			"description": "a program that is started for each client: python3 client.py",
		}, true
	case reflect.TypeFor[templates.Command]():
		return oneOrMore(schema{"type": "string"}), true
	case reflect.TypeFor[inline.Action]():
		return g.commandOr(reflect.TypeFor[inline.Question]()), true
	case reflect.TypeFor[inline.Offer]():
		return g.commandOr(t), true
	case reflect.TypeFor[inline.Tasks]():
		return g.of(reflect.TypeFor[map[string]*inline.Offer]()), true
	case reflect.TypeFor[inline.Conditions]():
		return oneOrMore(schema{"type": []string{"string", "integer", "boolean", "null"}}), true
	case reflect.TypeFor[inline.Operation]():
		step := g.structure(reflect.TypeFor[inline.Step]())
		step["properties"].(schema)["take"] = nameOrNumber()
		return oneOrMore(step), true
	case reflect.TypeFor[inline.Command]():
		return oneOrMore(schema{"type": []string{"string", "number", "boolean"}}), true
	case reflect.TypeFor[inline.Files]():
		return oneOrMore(schema{"type": "string"}), true
	case reflect.TypeFor[clients.TLS]():
		return g.structure(t), true
	case reflect.TypeFor[program.Path]():
		return schema{"type": "string"}, true
	case reflect.TypeFor[program.File]():
		return schema{"anyOf": []schema{{"type": "string"}, object(schema{"from": schema{"type": "string"}})}}, true
	case reflect.TypeFor[program.Ports]():
		return portsSchema(), true
	case reflect.TypeFor[nemesis.Entry]():
		return g.entry(), true
	case reflect.TypeFor[nemesis.Step]():
		return g.ref("step"), true
	case reflect.TypeFor[nemesis.Condition]():
		words := pattern(`^(written|recovered|(region-)?leader( changed|\s*[=!]=\s*\S+)?|`+
			`fired \S+( at \S+)?( \d+ times)?|\d+ hold \S+|answered \S+)$`,
			"written, recovered, leader, leader changed, "+
				"leader == n1, leader != n1, the same of the region-leader, fired ack.hold at n1 4 "+
				"times, 3 hold NAME, answered NAME")
		return schema{"anyOf": []schema{words, g.structure(reflect.TypeFor[nemesis.Moment]())}}, true
	case reflect.TypeFor[nemesis.Selector]():
		return g.ref("selector"), true
	case reflect.TypeFor[nemesis.Group](), reflect.TypeFor[nemesis.OfNodes](), reflect.TypeFor[nemesis.OfOne]():
		return oneOrMore(g.ref("selector")), true
	case reflect.TypeFor[nemesis.Arrows]():
		return oneOrMore(g.of(reflect.TypeFor[nemesis.Arrow]())), true
	case reflect.TypeFor[nemesis.Arrow]():
		return pattern(`^[^<>]+?\s*<?->\s*[^<>]+$`, "a link in one direction: n1->n2, or in both: leader<->n2"), true
	case reflect.TypeFor[nemesis.Partition]():
		return g.partition(), true
	}
	switch value := reflect.New(t).Interface().(type) {
	case strictyaml.Unmarshaler:
		// A guess would mislead people.
		panic(fmt.Sprintf("schism: no schema for %T, which has its own decoder", value))
	case encoding.TextUnmarshaler:
		return schema{"type": "string"}, true
	}
	return nil, false
}

// chooser is an optional ability of the settings of a system or driver: the values that a field may
// hold, by its name in YAML.
type chooser interface{ Choices() map[string][]string }

// structure is the schema of a struct by its `yaml` tags.
func (g *schemer) structure(t reflect.Type) schema {
	properties := schema{}
	own, _ := reflect.New(t).Interface().(chooser)
	for field := range t.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if options == "inline" {
			maps.Copy(properties, g.structure(field.Type)["properties"].(schema))
		}
		if name == "" || name == "-" {
			continue
		}
		s := g.of(field.Type)
		words, ok := g.words[t.Name()+"."+name]
		if own != nil && own.Choices()[name] != nil {
			words, ok = enum(own.Choices()[name]...), true
		}
		if ok {
			s = words
			if field.Type.Kind() == reflect.Slice {
				s = schema{"type": "array", "items": words}
			}
		}
		properties[name] = s
	}
	return object(properties)
}

// client is a ClientSpec: a program, requests, or a driver on which the options depend.
func (g *schemer) client() schema {
	program := g.of(reflect.TypeFor[exec.Driver]())
	program["required"] = []string{"exec"}
	s := object(schema{"driver": enum(driverNames()...), "options": schema{}, "port": port()})
	var rules []schema
	for _, t := range Drivers() {
		named := schema{"properties": schema{"driver": schema{"const": t.Name}}, "required": []string{"driver"}}
		options := g.of(reflect.TypeOf(t.New()))
		rules = append(rules, schema{"if": named, "then": schema{"properties": schema{"options": options}}})
	}
	s["allOf"] = rules
	return schema{"anyOf": []schema{s, program, g.requests()}}
}

// cluster is a ClusterSpec: its options depend on its system. The settings of a program stand
// beside them.
func (g *schemer) cluster() schema {
	properties := g.structure(reflect.TypeFor[program.Settings]())["properties"].(schema)
	maps.Copy(properties, schema{
		"runtime":    enum(RuntimeNames()...),
		"network":    enum(networkNames()...),
		"kubernetes": g.place(),
		"nodes":      schema{"type": "integer", "minimum": 1, "maximum": MaxNodes},
		"system":     enum(systemNames()...),
		"target":     schema{"const": Defaults().Cluster.System, "description": "the old name of system"},
		"options":    schema{},
		"spares":     schema{"type": "integer", "minimum": 0, "maximum": MaxNodes},
	})
	maps.Copy(properties, layoutSchema())
	addUpgrades(properties)
	g.questions(properties)
	s := object(properties)
	var rules []schema
	for _, t := range Systems() {
		named := schema{"properties": schema{"system": schema{"const": t.Name}}}
		if t.Name != Defaults().Cluster.System {
			named["required"] = []string{"system"}
		}
		options := g.of(reflect.TypeOf(t.New()))
		rules = append(rules, schema{"if": named, "then": schema{"properties": schema{"options": options}}})
	}
	s["allOf"] = rules
	return schema{"if": schema{"required": []string{"compose"}}, "then": g.compose(), "else": s}
}

// compose is a cluster that a compose file describes.
func (g *schemer) compose() schema {
	s := g.structure(reflect.TypeFor[compose.Project]())
	s["properties"].(schema)["runtime"] = enum(AutoRuntime, "docker")
	s["properties"].(schema)["spares"] = schema{"type": "array", "items": schema{"type": "string"}}
	maps.Copy(s["properties"].(schema), layoutSchema())
	addUpgrades(s["properties"].(schema))
	g.questions(s["properties"].(schema))
	s["required"] = []string{"compose", "nodes"}
	return s
}

// addUpgrades adds the field upgrades to those of a cluster.
func addUpgrades(properties schema) {
	fields := schema{"reversible": schema{"type": "boolean"}}
	for _, name := range upgradeFields {
		if s, ok := properties[name]; ok {
			fields[name] = s
		}
	}
	properties["upgrades"] = schema{"type": "object", "additionalProperties": object(fields)}
}

// layoutSchema has the fields of a cluster that say what its nodes are, and what they are for.
func layoutSchema() schema {
	nodes := oneOrMore(schema{"type": "string"})
	return schema{
		"clients-at": nodes, "data-at": oneOrMore(nodes), "guess-leader": schema{"type": "boolean"},
		"supervise": schema{"type": "boolean", "description": "starts a node again that exits by itself"},
		"name":      schema{"type": "string", "description": "of the system, for reports"},
		"version": schema{"type": []string{"string", "number"},
			"description": "of the system, such as 3.6.12. It selects the version of a system that schism knows"},
	}
}

func port() schema { return schema{"type": "integer", "minimum": 1, "maximum": 65535} }

// entry is an entry of a schedule: a step with a time of its own, or a sequence of steps.
func (g *schemer) entry() schema {
	span := g.of(reflect.TypeFor[time.Duration]())
	return g.step(schema{
		"at": span, "every": span, "jitter": span,
		"times":    schema{"type": "integer", "minimum": 1},
		"sequence": schema{"type": "array", "minItems": 1, "items": g.ref("step")},
	})
}

// step is one fault, wait or condition, beside other fields of the same mapping.
func (g *schemer) step(others schema) schema {
	span := g.of(reflect.TypeFor[time.Duration]())
	properties := schema{
		"for": span, "wait": span, "within": span, "at-most": span, "name": schema{"type": "string"},
		"until": g.of(reflect.TypeFor[nemesis.Condition]()), "end": schema{"type": "string"},
	}
	needed := []string{"wait", "until", "end", "ask"} // one of them, or of the faults, or a sequence
	properties["ask"] = g.ask()
	properties["meanwhile"] = schema{"type": "array", "minItems": 1, "items": g.ref("step")}
	properties["at-once"] = schema{"type": "boolean"}
	maps.Copy(properties, others)
	_, isEntry := others["sequence"]
	if isEntry {
		needed = append(needed, "sequence")
	}
	for _, kind := range nemesis.Kinds() {
		s := g.fault(kind)
		s["description"] = kind.About
		properties[kind.Name] = s
		needed = append(needed, kind.Name)
	}
	if !isEntry { // {run: COMMAND, at: n2}
		properties["at"] = g.ref("selector")
		properties["run"] = schema{"anyOf": []any{properties["run"], g.of(reflect.TypeFor[templates.Command]())}}
	}
	return requireOne(object(properties), needed)
}

// requireOne makes an object need at least one of these fields.
func requireOne(s schema, names []string) schema {
	var some []schema
	for _, name := range names {
		some = append(some, schema{"required": []string{name}})
	}
	s["anyOf"] = some
	return s
}

// ask is an operation of the schedule.
func (g *schemer) ask() schema {
	s := g.structure(reflect.TypeFor[nemesis.Ask]())
	s["description"] = "one operation that the schedule itself sends: {f: append, key: x, at: leader}"
	s["required"] = []string{"f", "key", "at"}
	return s
}

// fault is what stands behind the name of a fault: its fields, or the value of its only one.
func (g *schemer) fault(kind nemesis.Kind) schema {
	nothing := strictyaml.Decode(kind.Name, []byte("{}"), new(struct{}))
	t := reflect.TypeOf(kind.Decode(&yaml.Node{Kind: yaml.MappingNode}, nothing)).Elem()
	if s, ok := g.own(t); ok {
		return s
	}
	if t.NumField() == 1 && t.Field(0).Tag.Get("yaml") == "" {
		return g.of(t.Field(0).Type)
	}
	return g.structure(t)
}

func (g *schemer) partition() schema {
	group := g.of(reflect.TypeFor[nemesis.Group]())
	return schema{"anyOf": []schema{
		{"type": "array", "minItems": 2, "items": group},
		enum(string(nemesis.Halves), string(nemesis.Ring), string(nemesis.Bridge)),
		g.ref("selector"),
	}}
}

func portsSchema() schema {
	return schema{
		"description": "{client: 4222, peer: 6222}, or [client, peer] if templates give the program its ports",
		"anyOf": []schema{
			{"type": "object", "minProperties": 1, "additionalProperties": schema{
				"anyOf": []schema{port(), pattern(`^[0-9]+/(udp|tcp)$`, "a port with its protocol: 7946/udp")},
			}},
			{"type": "array", "minItems": 1, "items": schema{"type": "string"}},
		},
	}
}

// selectorSchema takes a node whose name matches the pattern, and every selector.
func selectorSchema(node string) schema {
	var words []string
	for _, s := range nemesis.Selectors() {
		words = append(words, string(s.Name))
	}
	return schema{"anyOf": []schema{
		enum(words...),
		pattern(`^(random\([0-9]+\)|nodes of \S+|`+node+`)$`, "a node such as n1, a number of random nodes such as "+
			"random(2), or the nodes of an earlier step with a name: nodes of NAME"),
	}}
}

// choices are the values of fields whose type does not list them.
func choices() map[string]schema {
	anomalies := enum(checker.AnomalyNames()...)
	return map[string]schema{
		"Scenario.name":      pattern(scenarioName().String(), "lower-case letters, digits and hyphens"),
		"Scenario.checks":    enum(judge.CheckNames()...),
		"Scenario.isolation": enum(txn.IsolationNames()...),
		"WorkloadSpec.name":  enum(workload.Names()...),
		"WorkloadSpec.stop":  enum(string(StopAfterFaults)),
		"Ask.f":              enum(history.Read, history.Write, history.Append),
		"Ask.retry":          enum(workload.Retries()...),
		"Failpoint.name":     enum(failpoints()...),
		"Failpoint.action":   enum(nemesis.Actions()...),
		"DamageFiles.how":    enum(nemesis.FileDamages()...),
		"Require.fired":      enum(failpoints()...),
		"During.fault":       enum(nemesis.KindNames()...),
		"Expect.anomalies":   anomalies,
		"Expect.allow":       anomalies,
	}
}

// failpoints are those of all systems.
func failpoints() []string {
	var names []string
	for _, t := range Systems() {
		if c, ok := t.New().(systems.Controllable); ok {
			names = append(names, c.Failpoints()...)
		}
	}
	return names
}

func object(properties schema) schema {
	return schema{"type": "object", "properties": properties, "additionalProperties": false}
}

func enum(words ...string) schema { return schema{"enum": words} }

func pattern(regexp, about string) schema {
	return schema{"type": "string", "pattern": regexp, "description": about}
}

// oneOrMore is a list, or a single thing without brackets.
func oneOrMore(s schema) schema {
	return schema{"anyOf": []schema{s, {"type": "array", "minItems": 1, "items": s}}}
}

// place is cluster.kubernetes. A label selector can stand for the names of the pods.
func (g *schemer) place() schema {
	s := g.structure(reflect.TypeFor[kubernetes.Place]())
	properties := s["properties"].(schema)
	properties["pods"] = schema{"anyOf": []any{schema{"type": "string"}, properties["pods"]}}
	return s
}
