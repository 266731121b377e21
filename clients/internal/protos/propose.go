package protos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"schism/internal/lazy"
)

// Proposal has first requests for a key-value store, by the names of its methods and fields.
type Proposal struct {
	Read, Write string   // the fields of a request in YAML; empty: no method fits
	Methods     []string // each with the fields that it takes
}

var (
	readName  = lazy.Regexp(`(?i)^(kv_?)?(get|read|range|lookup|fetch|query)`)
	writeName = lazy.Regexp(`(?i)^(kv_?)?(put|set|write|store|upsert|insert)`)
	keyName   = lazy.Regexp(`(?i)^(keys?|k|path)$`)
	valueName = lazy.Regexp(`(?i)^(values?|val|v|data|payload)$`)
)

// Propose guesses which methods read and write a key.
func (s *Set) Propose() *Proposal {
	p, names := new(Proposal), s.Names()
	for _, name := range names {
		if !strings.HasPrefix(name, "grpc.") {
			p.Methods = append(p.Methods, name+" "+Outline(s.methods[name].Input()))
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return len(s.methods[a].Name()) - len(s.methods[b].Name()) })
	for _, name := range names { // Get comes before GetHistory
		m := s.methods[name]
		key, value := find(m.Input(), keyName().MatchString), find(m.Input(), valueName().MatchString)
		result := find(m.Output(), valueName().MatchString)
		call := "grpc: " + name[strings.LastIndex(name, ".")+1:]
		if m.IsStreamingServer() {
			call += ", take: 1"
		}
		switch {
		case key == nil:
		case p.Read == "" && result != nil && readName().MatchString(string(m.Name())):
			p.Read = fmt.Sprintf(`%s, body: '%s', %s`, call, body(key, nil), result.meaning())
		case p.Write == "" && value != nil && writeName().MatchString(string(m.Name())):
			p.Write = fmt.Sprintf(`%s, body: '%s', ok: OK`, call, body(key, value))
		}
	}
	return p
}

// trail leads from a message to a field in it, or in a message within it.
type trail []protoreflect.FieldDescriptor

// find returns the shortest trail to a string or bytes whose name fits, or nil.
func find(m protoreflect.MessageDescriptor, fits func(string) bool) trail {
	const deepest = 3
	for queue := []trail{nil}; len(queue) > 0; queue = queue[1:] {
		before, fields := queue[0], m.Fields()
		if before != nil {
			fields = before[len(before)-1].Message().Fields()
		}
		for i := range fields.Len() {
			f := fields.Get(i)
			t := append(slices.Clone(before), f)
			if kind := f.Kind(); (kind == protoreflect.StringKind || kind == protoreflect.BytesKind) && fits(string(f.Name())) {
				return t
			} else if f.Message() != nil && !f.IsMap() && len(t) < deepest {
				queue = append(queue, t)
			}
		}
	}
	return nil
}

// body returns the template of a request that has the key, and the value unless that is nil.
func body(key, value trail) string {
	var members []string
	if len(value) > 1 && len(key) > 1 && key[0] == value[0] {
		members = append(members, member(key[0], body(key[1:], value[1:])))
	} else if members = append(members, key.member(".Key")); value != nil {
		members = append(members, value.member(".Value"))
	}
	return "{" + strings.Join(members, ", ") + "}"
}

func (t trail) member(field string) string {
	switch {
	case len(t) > 1:
		return member(t[0], "{"+t[1:].member(field)+"}")
	case t[0].Kind() == protoreflect.BytesKind:
		return member(t[0], `"{{base64 `+field+`}}"`)
	}
	return member(t[0], `"{{`+field+`}}"`)
}

func member(f protoreflect.FieldDescriptor, value string) string {
	if f.IsList() {
		value = "[" + value + "]"
	}
	return fmt.Sprintf("%q: %s", f.JSONName(), value)
}

// meaning returns the fields value and absent for the trail to the result of a read.
func (t trail) meaning() string {
	path, absent := "", ""
	for _, f := range t {
		if path += "." + f.JSONName(); f.IsList() {
			absent = cmp.Or(absent, "'"+path+" == []'")
			path += "[0]"
		}
	}
	absent = cmp.Or(absent, "NotFound") // only one: the other may mean that a table is missing
	if t[len(t)-1].Kind() == protoreflect.BytesKind {
		path += " | base64"
	}
	return fmt.Sprintf("value: '%s', absent: %s", path, absent)
}
