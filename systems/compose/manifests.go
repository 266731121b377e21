package compose

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"gopkg.in/yaml.v3"

	"schism/internal/lazy"
)

// Find reads manifests of Kubernetes as if each pod were a service, so the same knowledge serves
// both.

var manifest = lazy.Regexp(`(?m)^apiVersion\s*:|"apiVersion"\s*:`)

// object has what Find reads of any kind of object.
type object struct {
	Kind     string
	Metadata struct{ Name, Namespace string }
	Spec     yaml.Node // its form depends on the kind
	Items    []object  // of a List
	// Data and StringData are those of a ConfigMap or a Secret.
	Data       map[string]string
	StringData map[string]string `yaml:"stringData"`
}

// podsSpec is the spec of a StatefulSet, a Deployment or a Pod.
type podsSpec struct {
	Replicas int
	Ordinals struct{ Start int }
	Template struct {
		Spec struct{ Containers []container }
	}
	Containers []container
}

type container struct {
	Image         string
	Command, Args []string
	Ports         []struct {
		Number   int `yaml:"containerPort"`
		Protocol string
	}
	Env []struct {
		Name, Value string
		From        map[string]reference `yaml:"valueFrom"`
	}
	EnvFrom []struct {
		ConfigMap reference `yaml:"configMapRef"`
		Secret    reference `yaml:"secretRef"`
	} `yaml:"envFrom"`
}

type reference struct{ Name, Key string }

// elsewhere is the value of a variable that only the cluster knows.
const elsewhere = "\x00"

// manifests is a file of objects.
type manifests struct {
	objects   []object
	values    map[string]map[string]string // of ConfigMaps and Secrets, by kind and name
	namespace string                       // that some object names
	unnamed   []string                     // Deployments: their pods have no fixed names
}

func readManifests(text []byte) (*manifests, error) {
	m := &manifests{values: make(map[string]map[string]string)}
	for in := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var o object
		if err := in.Decode(&o); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("%w; for a chart or a kustomization, name the output of `helm template` or "+
				"`kubectl kustomize`", err)
		}
		m.objects = append(append(m.objects, o), o.Items...)
	}
	for _, o := range m.objects {
		values := make(map[string]string)
		for key, value := range o.Data {
			if plain, err := base64.StdEncoding.DecodeString(value); err == nil && o.Kind == "Secret" {
				value = string(plain)
			}
			values[key] = value
		}
		maps.Copy(values, o.StringData)
		m.values[o.Kind+o.Metadata.Name] = values
		if o.Metadata.Namespace != "" {
			m.namespace = o.Metadata.Namespace
		}
	}
	return m, nil
}

// mostPods limits the pods of one object, far above what a run can have.
const mostPods = 1000

// project has a service for each pod with a fixed name, and one for each Deployment.
func (m *manifests) project() (*types.Project, error) {
	project := &types.Project{Services: make(types.Services)}
	for _, o := range m.objects {
		if !slices.Contains([]string{"StatefulSet", "Deployment", "Pod"}, o.Kind) {
			continue
		}
		spec := podsSpec{Replicas: 1}
		if err := o.Spec.Decode(&spec); err != nil {
			return nil, fmt.Errorf("the %s %s: %w", o.Kind, o.Metadata.Name, err)
		}
		s := m.server(append(spec.Containers, spec.Template.Spec.Containers...))
		names := []string{o.Metadata.Name}
		switch o.Kind {
		case "StatefulSet": // it is meant to hold data
			s.Volumes, names = []types.ServiceVolumeConfig{{Type: types.VolumeTypeVolume}}, nil
			for i := range min(spec.Replicas, mostPods) {
				names = append(names, fmt.Sprintf("%s-%d", o.Metadata.Name, spec.Ordinals.Start+i))
			}
		case "Deployment":
			m.unnamed = append(m.unnamed, o.Metadata.Name)
		}
		for _, s.Name = range names {
			project.Services[s.Name] = s
		}
	}
	if len(project.Services) == len(m.unnamed) {
		return nil, errors.New("it has no StatefulSet and no Pod, so the names of its pods are unknown. Make the " +
			"database a StatefulSet. Or apply the file yourself, and name its pods in cluster.kubernetes: " +
			"see docs/kubernetes.md")
	}
	return project, nil
}

// server returns the first container that runs a known system. The others are side-cars.
func (m *manifests) server(containers []container) (first types.ServiceConfig) {
	for i, c := range containers {
		s := m.service(c)
		if seen := examine(s); seen.system != nil && (!seen.tool || seen.part != whole) {
			return s
		}
		if i == 0 {
			first = s
		}
	}
	return first
}

func (m *manifests) service(c container) types.ServiceConfig {
	var s types.ServiceConfig
	s.Image, s.Entrypoint, s.Command = c.Image, c.Command, c.Args
	for _, port := range c.Ports {
		if !strings.EqualFold(port.Protocol, "udp") {
			s.Expose = append(s.Expose, strconv.Itoa(port.Number))
		}
	}
	env := make(types.Mapping)
	for _, from := range c.EnvFrom {
		maps.Copy(env, m.values["ConfigMap"+from.ConfigMap.Name])
		maps.Copy(env, m.values["Secret"+from.Secret.Name])
	}
	for _, v := range c.Env {
		env[v.Name] = v.Value
		for source, from := range v.From {
			kind := map[string]string{"configMapKeyRef": "ConfigMap", "secretKeyRef": "Secret"}[source]
			value, known := m.values[kind+from.Name][from.Key]
			if !known {
				value = elsewhere
			}
			env[v.Name] = value
		}
	}
	s.Environment = env.ToMappingWithEquals()
	return s
}

// findInManifests is Find for manifests.
func findInManifests(file string, text []byte) (*Found, error) {
	m, err := readManifests(text)
	var project *types.Project
	if err == nil {
		project, err = m.project()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	f := findIn(project, file)
	if i := slices.IndexFunc(m.unnamed, func(name string) bool { return slices.Contains(f.Nodes, name) }); i >= 0 {
		for _, name := range m.unnamed {
			delete(project.Services, name)
		}
		f = findIn(project, file)
		f.Others = append(f.Others, m.unnamed...)
		f.NodesWhy = m.unnamed[i] + " is a Deployment, whose pods have no fixed names. To test it, make it a StatefulSet"
	}
	if f.OwnPorts {
		f.OwnPorts, f.PortWhy = false, "the pods have different ones. Let all use one port"
	}
	f.Manifests, f.Namespace = true, m.namespace
	return f, nil
}
