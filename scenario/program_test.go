package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"schism/cluster"
	"schism/systems"
)

const ofProgram = `name: x
cluster:
  image: nats:2.12.1
  nodes: 3
  ports: {client: 4222, peer: 6222}
  command: >-
    --server_name={{.Node}} --routes={{range .Peers}}nats://{{.}}:6222,{{end}}
  env: {HOME: "{{.Data}}"}
  ready: {http: ":8222/healthz", within: 2m}
client: {driver: raft-kv}
`

func TestProgram(t *testing.T) {
	s, err := Parse("s.yaml", []byte(ofProgram))
	if err != nil {
		t.Fatal(err)
	}
	if s.Cluster.Runtime != "docker" {
		t.Errorf("an image runs on %s", s.Cluster.Runtime)
	}
	p := s.Cluster.Options.Program("/schism")
	got := p.Setup(p.Sketch(s.Nodes())[1])
	want := cluster.Setup{
		Args:  []string{"--server_name=n2", "--routes=nats://192.0.2.1:6222,nats://192.0.2.3:6222,"},
		Env:   []string{"HOME=/data"},
		Files: map[string]string{},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if p.Ready.HTTP != "8222/healthz" || len(p.Ports) != 3 || p.Ports[2].Number != 8222 {
		t.Errorf("the readiness check is %+v, with the ports %+v", p.Ready, p.Ports)
	}
}

// The scenario that a run writes starts the same program from another folder, and when the files
// beside the original have changed.
func TestProgram_Encode(t *testing.T) {
	dir := t.TempDir()
	config := filepath.Join(dir, "my.conf")
	if err := os.WriteFile(config, []byte("name = {{.Node}}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(ofProgram, "image: nats:2.12.1", `build: ./nats
  files: {my.conf: {from: my.conf}, /etc/motd: "hello {{.Host}}\n"}
  leader: [sh, -c, "cat leader | head -1"]
  state: cat state.json
  settled: "true"
  setup: {command: "true", at: n2}`, 1)
	first, err := Parse(filepath.Join(dir, "s.yaml"), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(config); err != nil {
		t.Fatal(err)
	}
	written, err := first.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if err := against(t, compiled(t), written); err != nil {
		t.Errorf("the schema refuses what a run writes: %v\n%s", err, written)
	}
	second, err := Parse("elsewhere/scenario.yaml", written)
	if err != nil {
		t.Fatalf("%v\n%s", err, written)
	}
	if !reflect.DeepEqual(first.Cluster, second.Cluster) {
		t.Errorf("got  %+v\nwant %+v\n%s", second.Cluster.Options, first.Cluster.Options, written)
	}
	p := second.Cluster.Options.Program("/schism")
	if files := p.Setup(p.Sketch(second.Nodes())[2]).Files; files["my.conf"] != "name = n3\n" ||
		files["/etc/motd"] != "hello 192.0.2.3\n" {
		t.Errorf("the files are %q", files)
	}
	if _, ok := second.Cluster.Options.(systems.State); !ok {
		t.Error("its state cannot be read")
	}
}

func TestProgram_Errors(t *testing.T) {
	const image = "image: nats:2.12.1"
	const command = "  command: >-\n    --server_name={{.Node}} --routes={{range .Peers}}nats://{{.}}:6222,{{end}}\n"
	for name, c := range map[string]struct{ old, new, want string }{
		"two programs": {image, image + "\n  binary: nats-server",
			"s.yaml:3:3: the cluster has image and binary (keep one"},
		"a system as well": {image, image + "\n  system: raft-kv", "s.yaml:4:11: a cluster runs either a system that"},
		"no program":       {image, "runtime: docker", `s.yaml:5:3: unknown field "ports" (known: binary, build, image, `},
		"a typo":           {"command:", "comand:", `s.yaml:6:3: unknown field "comand" (did you mean command?)`},
		"no driver": {"client: {driver: raft-kv}\n", "",
			"s.yaml:1:1: schism does not know how clients talk to this program (write client: {driver: NAME}"},
		"no ports": {"  ports: {client: 4222, peer: 6222}\n", "", "the program has no ports (write ports: {client: 6379}"},
		"port 0":   {"4222", "0", "s.yaml:5:19: invalid port 0 (1 to 65535; to let schism choose, write a list"},
		"one port": {"6222}", "4222}", "client and peer are the same port"},
		"template": {"{{.Node}}", "{{.Name}", `s.yaml:6:12: bad character U+007D '}' (known: .Node, .Number`},
		"a peer that only some nodes have": {command, "  command: '{{(index .Peers 1).Name}} {{if eq .Node " +
			"\"n3\"}}{{.Prot}}{{end}}'\n",
			"s.yaml:6:12: there is no .Prot"},
		"environment": {"{{.Data}}", "{{.Home}}", "s.yaml:8:15: there is no .Home"},
		"readiness":   {":8222/healthz", "healthz", `s.yaml:9:17: there is no port "healthz" (write http: ":8222/healthz"`},
		"two checks": {`http: ":8222/healthz"`, `http: ":8222/healthz", command: "true"`,
			"s.yaml:9:10: ready has both http and command"},
		"an image without containers": {image, image + "\n  runtime: process",
			"s.yaml:4:12: the system nats:2.12.1 only runs in containers (runtime: docker)"},
		"a fixed port with proxies": {image, "binary: nats-server\n  runtime: process\n  network: proxies",
			"cannot all listen on port 4222 (remove this line, or let the binary take its ports from templates"},
		"an absolute file of a binary": {image, "binary: nats-server\n  files: {/etc/nats.conf: x}",
			"s.yaml:4:27: a binary cannot have the file /etc/nats.conf (write a relative path"},
		"a missing file": {image, image + "\n  files: {nats.conf: {from: none.conf}}",
			"none.conf: no such file or directory"},
		"the data of a binary": {image, "binary: nats-server\n  data: /data", `s.yaml:4:9: invalid data folder "/data"`},
		"state alone": {image, image + "\n  state: dump",
			"s.yaml:4:10: state needs the commands leader and settled"},
		"who leads": {"client: {", "nemesis: [{at: 1s, for: 1s, kill: leader}]\nclient: {",
			"the system nats:2.12.1 does not say who leads (write leader: COMMAND under cluster, or name nodes"},
		"what a node holds": {"client: {", "checks: [final-reads]\nclient: {",
			"does not show what a node holds by itself (write state: COMMAND under cluster, or leave it out)"},
		"terms": {"\nclient: {", "\n  leader: whoami\nchecks: [one-leader]\nclient: {",
			"the check one-leader does not work with the system nats:2.12.1, which has no terms"},
		"a limit on terms": {"\nclient: {", "\n  leader: whoami\nlimits: {term-growth: 1}\nclient: {",
			"s.yaml:11:23: a limit on leaders, and the system nats:2.12.1 has no terms"},
		"a command of the schedule": {"client: {",
			"nemesis: [{at: 1s, run: {command: 'promote {{.Addr \"http\"}}', at: n1}}]\nclient: {",
			"s.yaml:10:35: there is no port named http"},
	} {
		text := strings.Replace(ofProgram, c.old, c.new, 1)
		if _, err := Parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got  %v\nwant %s", name, err, c.want)
		}
	}
}

// Words in a command are not selectors.
func TestProgram_CommandWithLeader(t *testing.T) {
	text := strings.Replace(ofProgram, "client: {",
		"nemesis: [{at: 1s, run: {command: move leader, at: n1}}]\nclient: {", 1)
	if _, err := Parse("s.yaml", []byte(text)); err != nil {
		t.Error(err)
	}
}

func TestVersion(t *testing.T) {
	const text = "name: x\ncluster: {version: 3.6.12, system: etcd, options: {election-timeout: 2s}}\n"
	s, err := Parse("s.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	written, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	again, err := Parse("scenario.yaml", written)
	if err != nil {
		t.Fatalf("%v\n%s", err, written)
	}
	for _, s := range []*Scenario{s, again} {
		if image := s.Cluster.Options.Program("").Image; image != "quay.io/coreos/etcd:v3.6.12" {
			t.Errorf("the image is %q", image)
		}
	}
}
