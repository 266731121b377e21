// Package protos finds the methods of a gRPC server, in files or by reflection, and converts their
// messages from and to JSON.
package protos

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"schism/configs/strictyaml"

	// Files import these without having them, and errors have the details.
	_ "google.golang.org/genproto/googleapis/rpc/errdetails"
	_ "google.golang.org/protobuf/types/known/emptypb"
	_ "google.golang.org/protobuf/types/known/fieldmaskpb"
	_ "google.golang.org/protobuf/types/known/structpb"
	_ "google.golang.org/protobuf/types/known/timestamppb"
	_ "google.golang.org/protobuf/types/known/wrapperspb"
)

// Set has the methods that some files describe.
type Set struct {
	methods map[string]protoreflect.MethodDescriptor // by names such as etcdserverpb.KV/Put
	types   *dynamicpb.Types
	broken  error // of the first file that could not be used
}

// sources are descriptions of files, by the names under which they import each other.
type sources map[string]*descriptorpb.FileDescriptorProto

// link makes a set. An import may be missing: most are only for options, such as those of gogo.
func (all sources) link() *Set {
	s := &Set{methods: make(map[string]protoreflect.MethodDescriptor)}
	files, seen := new(protoregistry.Files), make(map[string]bool)
	var add func(name string)
	add = func(name string) {
		if seen[name] {
			return
		}
		seen[name] = true
		source := all[name]
		if known, err := protoregistry.GlobalFiles.FindFileByPath(name); source == nil && err == nil {
			source = protodesc.ToFileDescriptorProto(known)
		} else if source == nil {
			return
		}
		for _, imported := range source.Dependency {
			add(imported)
		}
		source.Extension = nil // they define options
		file, err := protodesc.FileOptions{AllowUnresolvable: true}.New(source, files)
		if err == nil {
			err = files.RegisterFile(file)
		}
		if err != nil {
			if s.broken == nil {
				s.broken = fmt.Errorf("%s: %s", name, plain(err))
			}
			return
		}
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				m := service.Methods().Get(j)
				s.methods[string(service.FullName())+"/"+string(m.Name())] = m
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		add(name)
	}
	s.types = dynamicpb.NewTypes(files)
	return s
}

// Names returns the full names of the methods.
func (s *Set) Names() []string { return slices.Sorted(maps.Keys(s.methods)) }

// Method finds a method by the end of its name: Put, KV/Put or etcdserverpb.KV.Put.
func (s *Set) Method(name string) (*Method, error) {
	dotted := func(name string) string { return "." + strings.ReplaceAll(strings.TrimPrefix(name, "/"), "/", ".") }
	var found, short []string
	for _, full := range s.Names() {
		if dotted(full) == dotted(name) {
			found = []string{full}
			break
		}
		if strings.HasSuffix(dotted(full), dotted(name)) {
			found = append(found, full)
		}
		if strings.ContainsAny(name, "./") {
			short = append(short, full[strings.LastIndex(full, ".")+1:])
		} else {
			short = append(short, string(s.methods[full].Name()))
		}
	}
	switch {
	case len(found) > 1:
		return nil, fmt.Errorf("%s can mean several methods: write %s", name, strings.Join(found, " or "))
	case len(found) == 0 && s.broken != nil:
		return nil, fmt.Errorf("there is no method %s; one file cannot be used: %w", name, s.broken)
	case len(short) == 0 && len(found) == 0:
		return nil, errors.New("proto has no service: add the file that has it")
	case len(found) == 0:
		return nil, fmt.Errorf("there is no method %s (%s)", name, strictyaml.DidYouMean(name, short))
	}
	m := s.methods[found[0]]
	if lacking := missing(make(map[protoreflect.FullName]bool), m.Input(), m.Output()); lacking != "" {
		err := fmt.Errorf("%s needs the type %s: add the file that has it to proto", name, lacking)
		return nil, errors.Join(err, s.broken)
	}
	return &Method{Name: found[0], Streams: m.IsStreamingServer(), MethodDescriptor: m, types: s.types}, nil
}

// missing returns a type that the messages use and no file has, or "". Its fields would seem empty.
func missing(seen map[protoreflect.FullName]bool, messages ...protoreflect.MessageDescriptor) string {
	for _, m := range messages {
		if m == nil || seen[m.FullName()] {
			continue
		}
		if seen[m.FullName()] = true; m.IsPlaceholder() {
			return strings.TrimPrefix(string(m.FullName()), "*.")
		}
		for i := range m.Fields().Len() {
			if name := missing(seen, m.Fields().Get(i).Message()); name != "" {
				return name
			}
		}
	}
	return ""
}

// Cache reads files once, and asks a server once for each method. It is safe for concurrent use.
type Cache struct {
	methods sync.Map // by the names that callers use

	mu   sync.Mutex
	sets map[string]*Set // by their paths
}

// Files is Read with a memory.
func (c *Cache) Files(paths []string) (s *Set, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := strings.Join(paths, "\n")
	if c.sets[key] == nil {
		if s, err = Read(paths); err != nil {
			return nil, err
		}
		c.sets = map[string]*Set{key: s}
	}
	return c.sets[key], nil
}

// Method finds a method in the files, or asks the server if there are none. An error that may pass
// is a status of gRPC.
func (c *Cache) Method(
	ctx context.Context, paths []string, server grpc.ClientConnInterface, name string,
) (*Method, error) {
	if m, ok := c.methods.Load(name); ok {
		return m.(*Method), nil
	}
	var s *Set
	var err error
	if len(paths) > 0 {
		s, err = c.Files(paths)
	} else {
		s, err = Reflect(ctx, server)
	}
	if err != nil {
		return nil, err
	}
	m, err := s.Method(name)
	if err == nil {
		c.methods.Store(name, m)
	}
	return m, err
}

// compact removes the spaces that protojson puts into its output at random.
func compact(text []byte) string {
	var out bytes.Buffer
	_ = json.Compact(&out, text) // it is JSON
	return out.String()
}

// plain returns an error of protobuf without its prefix, whose space differs from build to build.
func plain(err error) string {
	return strings.TrimPrefix(strings.ReplaceAll(err.Error(), "\u00a0", " "), "proto: ")
}
