package scenario

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const ofServices = `name: own
cluster: {compose: stack/docker-compose.yml, nodes: [db-1, db-2]}
client: {driver: raft-kv, port: 7001}
workload: {name: register, duration: 10s}
nemesis:
  - {at: 1s, for: 1s, partition: [db-1, rest]}
  - {at: 3s, for: 1s, cut: db-1->db-2}
`

// composeScenario writes the scenario and its compose file, and returns the path of the scenario.
func composeScenario(t *testing.T, text string) string {
	t.Helper()
	folder := t.TempDir()
	path := filepath.Join(folder, "own.yaml")
	stack := "services: {db-1: &db {image: db, volumes: ['data:/data']}, db-2: *db}\nvolumes: {data: }"
	for file, content := range map[string]string{path: text, filepath.Join(folder, "stack",
		"docker-compose.yml"): stack} {
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return path
}

func TestCompose(t *testing.T) {
	path := composeScenario(t, ofServices)
	s, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Nodes(); !slices.Equal(got, []string{"db-1", "db-2"}) || s.Cluster.Runtime != "docker" {
		t.Errorf("the nodes are %v on %s", got, s.Cluster.Runtime)
	}
	written, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	for what, text := range map[string][]byte{"the scenario": []byte(ofServices), "what a run writes": written} {
		if err := against(t, compiled(t), text); err != nil {
			t.Errorf("the schema refuses %s: %v\n%s", what, err, text)
		}
	}
	elsewhere := filepath.Join(t.TempDir(), "scenario.yaml")
	if err := os.WriteFile(elsewhere, written, 0o644); err != nil {
		t.Fatal(err)
	}
	again, err := Load(elsewhere)
	if err != nil {
		t.Fatalf("what a run writes cannot be run again: %v\n%s", err, written)
	}
	if got := again.Cluster.Options.Program("").Ports[0].Numbers["db-2"]; got != 7001 {
		t.Errorf("clients go to port %d", got)
	}
	if err := os.RemoveAll(filepath.Dir(path)); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadRecorded(elsewhere); err != nil {
		t.Errorf("a run cannot be judged without its compose file: %v", err)
	}
}

func TestCompose_Errors(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"db-2]}", "db-3]}", `:2:60: docker-compose.yml has no service "db-3" (did you mean db-1?)`},
		{"nodes: [db-1, db-2]", "nodes: [db-1, db-2], system: etcd",
			`unknown field of a cluster with a compose file "system"`},
		{"nodes: [db-1, db-2]", "nodes: [db-1, db-2], runtime: process", "runtime: docker"},
		{"[db-1, rest]", "[db-4, rest]", "db-4"},
		{"nemesis:", "nemesis:\n  - {at: 1s, power-loss: db-1}", "db-1 and db-2 share the volume data"},
		{"driver: raft-kv, ", "", "schism does not know how clients talk to docker-compose.yml"},
		{"port: 7001", "port: 70010", "invalid port 70010"},
		{", port: 7001", "", "the port at which db-1 serves clients is unknown"},
	} {
		_, err := Load(composeScenario(t, strings.Replace(ofServices, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, got %v", c.new, c.want, err)
		}
	}
}

// A node keeps its mounts, so an upgrade with other ones would test the old files.
func TestCompose_UpgradeWithOtherVolumes(t *testing.T) {
	const upgrades = "upgrades: {new: {compose: stack/new.yml}}, "
	path := composeScenario(t, strings.Replace(ofServices, "nodes:", upgrades+"nodes:", 1))
	for mount, want := range map[string]string{
		"data:/data": "", "data:/data', './new.yml:/db.conf:ro": "the upgrade new mounts other volumes or files",
	} {
		stack := "services: {db-1: &db {image: 'db:2', volumes: ['" + mount + "']}, db-2: *db}\nvolumes: {data: }"
		if err := os.WriteFile(filepath.Join(filepath.Dir(path), "stack", "new.yml"), []byte(stack), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("with %s: got %v, want %q", mount, err, want)
		}
	}
}
