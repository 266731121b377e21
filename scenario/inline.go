package scenario

import (
	"reflect"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/clients/inline"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/systems"
	"schism/systems/commands"
)

// hasRequests reports whether the fields of a client describe its requests.
func hasRequests(fields []strictyaml.Field) bool {
	return slices.ContainsFunc(fields, func(f strictyaml.Field) bool {
		return slices.Contains(inline.Requests(), f.Key.Value)
	})
}

// completeRequests gives the requests what they must know about the workload and the schedule.
func (s *Scenario) completeRequests() {
	if client, ok := s.Client.Options.(*inline.Driver); ok {
		client.Model, client.Mix = s.ModelName(), s.Workload.Mix.byF()
		s.Cluster.questions.Share(client)
	}
	for _, a := range s.Asks() {
		if state := s.Cluster.questions.State; state != nil && a.Name != "" {
			state.Asks = append(state.Asks, a.Name)
		}
	}
}

// RequestFiles returns the files of this machine that the requests need: for TLS and for gRPC.
func (s *Scenario) RequestFiles() []string {
	files := s.Cluster.questions.Files()
	if client, ok := s.Client.Options.(*inline.Driver); ok {
		files = append(files, client.Files()...)
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// checkRequests reports mistakes in the requests of the client and of the cluster.
func checkRequests(s *Scenario, d *strictyaml.Document) {
	if s.Client.recorded { // they were checked before the run
		return
	}
	views := s.Cluster.Options.Program("schism").Sketch(s.Nodes())
	s.Cluster.questions.Check(views, d)
	if setup := s.Cluster.questions.Setup; setup != nil {
		commands.CheckAt(&setup.At, views, d, setup)
	}
	if client, ok := s.Client.Options.(*inline.Driver); ok {
		client.CheckFor(views, s.Workload.Keys, d)
	}
}

// questionFields are the fields of a cluster that have a command or a request.
var questionFields = []string{"leader", "state", "settled"}

// actionFields are those that only inline.Questions has.
var actionFields = []string{"members", "transfer", "maintenance"}

// isRequest reports whether a field of a cluster belongs to inline.Questions.
func isRequest(key string, value *yaml.Node) bool {
	fields := value.Kind == yaml.MappingNode
	if fields && key == "setup" { // its command has fields too
		return inline.HasProtocol(value)
	}
	return fields && slices.Contains(questionFields, key) || slices.Contains(actionFields, key)
}

// decodeDescribed reads the settings of a system that the scenario describes, and returns the
// system with its abilities.
func (c *ClusterSpec) decodeDescribed(n *yaml.Node, system commands.Described, d *strictyaml.Document) systems.System {
	all, requests := n.Content, *n
	n.Content, requests.Content = nil, nil
	for pair := range slices.Chunk(all, 2) {
		to := n
		if isRequest(pair[0].Value, pair[1]) {
			to = &requests
		}
		to.Content = append(to.Content, pair...)
	}
	d.Value(n, system)
	d.Value(&requests, &c.questions)
	if setup := c.questions.Setup; setup != nil {
		setup.Serving = names(c.clientsAt)
	}
	return commands.GiveWith(system, c.questions)
}

// questions lets the fields of a cluster that have a command have a request instead.
func (g *schemer) questions(properties schema) {
	for name, request := range g.structure(reflect.TypeFor[inline.Questions]())["properties"].(schema) {
		if slices.Contains(actionFields, name) {
			properties[name] = request
			continue
		}
		allowNumbers(request.(schema))
		properties[name] = schema{"anyOf": []any{properties[name], request}}
	}
}

// commandOr is a command, or the fields of a request.
func (g *schemer) commandOr(t reflect.Type) schema {
	request := g.structure(t)
	allowNumbers(request)
	return schema{"anyOf": []schema{g.of(reflect.TypeFor[templates.Command]()), request}}
}

// requests is a client that the scenario describes.
func (g *schemer) requests() schema {
	s := g.structure(reflect.TypeFor[inline.Driver]())
	s["properties"].(schema)["follow"] = schema{"type": []string{"boolean", "string"}}
	s["properties"].(schema)["port"] = nameOrNumber()
	return requireOne(s, inline.Requests())
}

func nameOrNumber() schema { return schema{"type": []string{"integer", "string"}} }

// allowNumbers widens the fields of a question that hold a word or a number.
func allowNumbers(question schema) {
	properties := question["properties"].(schema)
	properties["port"], properties["take"] = nameOrNumber(), nameOrNumber()
}
