package scenario

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"schism/configs/strictyaml"
)

// source is one variant of a scenario.
type source struct{ file, text, variant string }

// completed returns the scenario as the checks get it.
func (src source) completed(t *testing.T) (*Scenario, *strictyaml.Document) {
	t.Helper()
	s := Defaults()
	d := s.decode(src.file, []byte(src.text), src.variant, &strictyaml.Vary{Field: varyField})
	if err := d.Err(); err != nil {
		t.Fatal(err)
	}
	s.complete(d)
	return s, d
}

func bundledSources(t *testing.T) (all []source) {
	t.Helper()
	for _, file := range scenarioFiles(t) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		names := variants(file, text)
		if len(names) == 0 {
			names = []string{""}
		}
		for _, name := range names {
			all = append(all, source{file, string(text), name})
		}
	}
	return all
}

// brokenSources returns scenarios in which each check finds a mistake.
func brokenSources(t *testing.T) (all []source) {
	t.Helper()
	file := composeScenario(t, "")
	for _, text := range []string{`{name: A, cluster: {runtime: x, nodes: 0}}`, `
name: a
cluster: {system: etcd, options: {flags: [x]}, runtime: process, kubernetes: {namespace: shop}, data-at: n9}
client: {driver: etcd, port: 1, options: {reads: x}}
workload: {keys: 0, watchers: true, clients: 5, reads-at: [n9], aborts: 10%}
nemesis:
  - {at: 1s, for: 1s, kill: n9}
  - {at: 1s, elect: n2}
  - {at: 1s, maintain: {task: x}}
  - {at: 1s, remove: n1}
  - {at: 1s, upgrade: {to: new}}
  - {at: 1s, ask: {f: append, key: x, at: region-leader}}
isolation: serializable
limits: {term-growth: -1}
staleness: {time: 1s}
require: {retried: 1}
expect: {verdict: invalid}
`, `
name: a
cluster: {kubernetes: {namespace: shop, pods: [db-0]}}
client: {driver: raft-kv}
`, `
name: a
cluster: {kubernetes: {namespace: shop, pods: [db-0]}, state: x}
client: {driver: redis, port: 6379}
`, `
name: a
cluster: {image: x, ports: {a: 1, b: 2}}
client: {exec: cat, env: {A: "${SCHISM_NOT_SET}"}}
`, `
name: a
cluster: {compose: stack/docker-compose.yml, nodes: [db-1, db-2], allow: [x]}
client: {exec: cat, port: 7001}
nemesis: [{at: 1s, power-loss: db-1}]
`} {
		all = append(all, source{file: file, text: text})
	}
	return all
}

// snapshot adds all values that v reaches to the map, by their paths. It includes private fields.
func snapshot(all map[string]string, path string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		snapshot(all, path, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			snapshot(all, path+"."+v.Type().Field(i).Name, v.Field(i))
		}
	case reflect.Slice:
		for i := range v.Len() {
			snapshot(all, fmt.Sprintf("%s[%d]", path, i), v.Index(i))
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			snapshot(all, fmt.Sprintf("%s[%v]", path, key), value)
		}
	default:
		all[path] = fmt.Sprint(v)
	}
}

func TestChecks_ChangeNothing(t *testing.T) {
	for _, src := range append(bundledSources(t), brokenSources(t)...) {
		s, d := src.completed(t)
		before, after := make(map[string]string), make(map[string]string)
		snapshot(before, "", reflect.ValueOf(s))
		for _, check := range checks(s) {
			check(s, d)
		}
		snapshot(after, "", reflect.ValueOf(s))
		if !maps.Equal(before, after) {
			maps.DeleteFunc(after, func(path, value string) bool { return before[path] == value })
			t.Errorf("%s %s: the checks changed the scenario: %v", src.file, src.variant, after)
		}
	}
}

func TestChecks_AnyOrder(t *testing.T) {
	mistakes := func(d *strictyaml.Document) []string {
		var all strictyaml.Errors
		if !errors.As(d.Err(), &all) {
			t.Fatal("a broken scenario has no mistake")
		}
		return slices.Sorted(strings.SplitSeq(all.Error(), "\n"))
	}
	count := len(checks(Defaults()))
	found := make([]bool, count)
	for _, src := range brokenSources(t) {
		s, forward := src.completed(t)
		for i, check := range checks(s) {
			before := forward.Failures()
			check(s, forward)
			found[i] = found[i] || forward.Failures() > before
		}
		s, backward := src.completed(t)
		for _, check := range slices.Backward(checks(s)) {
			check(s, backward)
		}
		if want, got := mistakes(forward), mistakes(backward); !slices.Equal(got, want) {
			t.Errorf("%s\nin order: %q\nin reverse: %q", src.text, want, got)
		}
	}
	if i := slices.Index(found, false); i >= 0 {
		t.Errorf("check %d of %d finds no mistake: add one to brokenSources", i+1, count)
	}
}

// Only complete may ask kubectl for the pods of a label selector.
func TestDecode_StartsNoProgram(t *testing.T) {
	folder := t.TempDir()
	const script = `#!/bin/sh
echo "$0" >>"${0%/*}/started"
case "$*" in *--selector*) printf 'db-0 db-1';; *) echo staging;; esac
`
	for _, name := range []string{"kubectl", "docker"} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", folder)
	selected := source{file: "shop.yaml", text: strings.Replace(shop, "[db-0, db-1]", "app=postgres", 1)}
	for _, src := range slices.Concat(bundledSources(t), brokenSources(t), []source{selected}) {
		d := Defaults().decode(src.file, []byte(src.text), src.variant, &strictyaml.Vary{Field: varyField})
		if err := d.Err(); err != nil {
			t.Error(err)
		}
	}
	if started, err := os.ReadFile(filepath.Join(folder, "started")); err == nil {
		t.Errorf("decoding started %s", started)
	}

	s, err := Parse(selected.file, []byte(selected.text))
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"db-0", "db-1"}
	if !slices.Equal(s.Nodes(), want) || !slices.Equal(s.Cluster.Kubernetes.Pods, want) {
		t.Errorf("the nodes are %v and the pods %v, want %v", s.Nodes(), s.Cluster.Kubernetes.Pods, want)
	}
	_, err = Parse(selected.file, []byte(strings.Replace(selected.text, "staging", "other", 1)))
	if err == nil || !strings.Contains(err.Error(), "cannot find the pods") || strings.Contains(err.Error(), "\n") {
		t.Errorf("with an unknown context: %v, want only that the pods cannot be found", err)
	}
}
