package scenario

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"schism/kubernetes"
)

const shop = `name: shop
cluster: {kubernetes: {context: staging, namespace: shop, pods: [db-0, db-1]}}
client: {driver: postgres, port: 5432}
nemesis: [{at: 1s, for: 1s, partition: [[db-0], rest]}]
expect: {verdict: valid}
`

// TestPods reads a scenario for pods that already run, and again what a run writes of it.
func TestPods(t *testing.T) {
	s, err := Parse("shop.yaml", []byte(shop))
	if err != nil {
		t.Fatal(err)
	}
	text, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	again, err := Parse("scenario.yaml", text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	selected := strings.Replace(shop, "[db-0, db-1]", "app=postgres", 1)
	for _, text := range []string{shop, selected, string(text)} {
		if err := against(t, compiled(t), []byte(text)); err != nil {
			t.Errorf("the schema refuses %v\n%s", err, text)
		}
	}
	for _, s := range []*Scenario{s, again} {
		program := s.Cluster.Options.Program("")
		if !slices.Equal(s.Nodes(), []string{"db-0", "db-1"}) || s.Cluster.Runtime != "kubernetes" ||
			s.Cluster.Kubernetes.Context != "staging" || !program.Running || program.Ports[0].Number != 5432 {
			t.Errorf("read %+v, with the program %+v", s.Cluster, program)
		}
	}
}

func TestPods_Mistakes(t *testing.T) {
	for change, want := range map[string]string{
		"pods: [db-0 -> pods: [db-7":                               `"db-0"`,
		"{kubernetes -> {runtime: docker, kubernetes":              "the runtime docker has no pods",
		"namespace: shop, -> ":                                     "either a namespace or manifests",
		"namespace: shop -> namespace: shop, manifests: [db.yaml]": "either a namespace or manifests",
		"driver: postgres -> driver: raft-kv":                      "cannot remove what it writes",
		", port: 5432 -> ":                                         "port at which the pods serve clients is unknown",
		", pods: [db-0, db-1] -> ":                                 "namespace and manifests are for pods",
		"[db-0, db-1] -> ":                                         "pods is empty",
		"[db-0, db-1] -> ' '":                                      "pods is empty",
		"[db-0, db-1] -> null":                                     "pods is empty",
		"pods: -> pull-secrets: [registry], pods:":                 "is not NAMESPACE/NAME",
		"pods: -> architecture: x86, pods:":                        "unknown architecture",
		"partition: [[db-0], rest] -> kill: leader":                "leader",
	} {
		from, to, _ := strings.Cut(change, " -> ")
		_, err := Parse("shop.yaml", []byte(strings.Replace(shop, from, to, 1)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q in it", change, err, want)
		}
	}
}

func TestPods_Disks(t *testing.T) {
	const fault = "nemesis=[{at: 1s, for: 1s, power-loss: all}]"
	for text, want := range map[string]error{
		shop: kubernetes.ErrForeignDisk, "name: own\ncluster: {runtime: kubernetes}": nil,
	} {
		s, err := Parse("pods.yaml", []byte(text), fault)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Lacking(); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", s.Name, err, want)
		}
	}
}
