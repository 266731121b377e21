package scenario

import (
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"schism/clients"
	"schism/clients/exec"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/systems"
	"schism/workload"
)

// writer is a driver that can write registers and sets, and change nothing else.
type writer struct {
	Level string `yaml:"level"`
}

func (w *writer) Check(d *strictyaml.Document) {
	if w.Level != "one" && w.Level != "quorum" {
		d.Errorf("one or quorum", []any{&w.Level, w}, "unknown level %q", w.Level)
	}
}

func (*writer) Operations() clients.Operations {
	return clients.Operations{
		history.ModelCASRegister: {history.Read, history.Write},
		history.ModelSet:         {history.Read, history.Append},
	}
}

func (*writer) Dial(cluster.Node) workload.Client { return nil }

func addWriter(t *testing.T) {
	before := table
	t.Cleanup(func() { table = before })
	AddSystem(SystemKind{Name: "writer", New: func() systems.System { return new(bare) },
		Driver: func() clients.Driver { return &writer{Level: "one"} }})
}

func TestParse_UnsupportedOperation(t *testing.T) {
	addWriter(t)
	const system = "name: x\ncluster: {system: writer}\n"
	for name, c := range map[string]struct{ text, want string }{
		"workload": {system + "workload: {name: queue}\n",
			"s.yaml:3:18: the driver writer does not support the workload queue (it supports register, set)"},
		"operation": {system + "workload: {name: register, mix: {read: 1, cas: 1}}\n",
			"s.yaml:3:48: the driver writer has no operation cas for the workload register (it has read, write; choose " +
				"with mix)"},
		"ask": {system + "workload: {name: register, mix: {read: 1}}\n" +
			"nemesis: [{at: 1s, ask: {f: cas, key: x, at: n1}}]\n", "the driver writer has no operation cas"},
		"option": {system + "client: {options: {level: two}}\nworkload: {name: set}\n",
			`s.yaml:3:27: unknown level "two" (one or quorum)`},
		"unknown option": {system + "client: {options: {quorum: true}}\nworkload: {name: set}\n",
			`s.yaml:3:20: unknown field "quorum"`},
		"unknown driver": {"name: x\nclient: {driver: writre}\n",
			`s.yaml:2:18: unknown driver "writre" (did you mean writer?)`},
	} {
		if _, err := Parse("s.yaml", []byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got  %v\nwant %s", name, err, c.want)
		}
	}
}

// A scenario that a run wrote down reads as the one that was run.
func TestEncode_Client(t *testing.T) {
	addWriter(t)
	for text, want := range map[string]string{
		"name: x\ncluster: {system: writer}\nworkload: {name: set}\n":                                     "",
		"name: x\ncluster: {system: writer}\nclient: {options: {level: quorum}}\nworkload: {name: set}\n": "quorum",
		"name: x\nclient: {driver: writer}\nworkload: {name: set}\n":                                      "one",
	} {
		s, err := Parse("s.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		written, err := s.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if has := strings.Contains(string(written), "client:"); has != (want != "") {
			t.Errorf("%q is written as\n%s", text, written)
		}
		again, err := Parse("again.yaml", written)
		if err != nil {
			t.Fatalf("%v in\n%s", err, written)
		}
		if got := *again.Client.Options.(*writer); want != "" && got.Level != want || again.Client.Driver != "writer" {
			t.Errorf("%q is read as %+v with %+v", text, again.Client, got)
		}
	}
}

// A run whose driver only another program has can still be checked, but not repeated.
func TestLoadRecorded_UnknownDriver(t *testing.T) {
	path := filepath.Join(t.TempDir(), "scenario.yaml")
	text := "name: x\nclient: {driver: theirs, options: {level: two}}\nworkload: {name: queue}\n"
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	s, err := LoadRecorded(path)
	if err != nil || s.Client.Driver != "theirs" {
		t.Errorf("got %+v, %v", s, err)
	}
	if _, err := Load(path); err == nil || !strings.Contains(err.Error(), `unknown driver "theirs"`) {
		t.Errorf("it can be run: %v", err)
	}
}

func TestParse_ClientProgram(t *testing.T) {
	for name, c := range map[string]struct{ client, want string }{
		"driver too":  {"{exec: ./client, driver: raft-kv}", "s.yaml:2:26: a client has either exec or driver"},
		"options too": {"{options: {}, exec: ./client}", "s.yaml:2:10: a client has either exec or options"},
		"no program":  {"{dir: clients}", "s.yaml:2:10: dir is for a client program, and there is none"},
		"quotes": {`{exec: 'python3 "my client.py"'}`,
			`s.yaml:2:16: no shell reads this line, which has a " (write a list of words`},
		"empty":      {"{exec: ''}", "s.yaml:2:16: the command is empty"},
		"empty list": {"{exec: []}", "s.yaml:2:16: the command is empty"},
		"unknown port": {"{exec: ./client, port: clinet}",
			`s.yaml:2:32: the nodes have no port "clinet" (did you mean client?)`},
		"hidden variable": {"{exec: ./client, env: {SCHISM_ADDR: x}}",
			"s.yaml:2:45: schism sets the variable SCHISM_ADDR itself (choose another name)"},
		"unknown template": {"{exec: ./client, env: {HOST: '{{.Hsot}}'}}",
			"s.yaml:2:38: there is no .Hsot (known: .Node"},
		"unknown port of a template": {`{exec: ./client, env: {P: '{{.Port "peer"}}'}}`, "there is no port named peer"},
		"variable without program":   {"{env: {A: b}}", "s.yaml:2:10: env is for a client program, and there is none"},
		"unset variable":             {`{exec: ./client, env: {A: "${SCHISM_UNSET}"}}`, "SCHISM_UNSET is not set"},
		"unknown field":              {"{exec: ./client, prot: client}", `unknown field "prot"`},
		"unknown operation":          {"{exec: ./client, operations: [read, put]}", `unknown operation "put"`},
		"too few operations":         {"{exec: ./client, operations: [write, cas]}", "no workload can do with"},
		"mix with a cas": {"{exec: ./client, operations: [read, write]}\nworkload: {mix: {read: 1, cas: 1}}",
			"has no operation cas for the workload register (it has read, write"},
		"lists": {"{exec: ./client, operations: [read, write]}\nworkload: {name: append}",
			"does not support the workload append (it supports register)"},
		"sessions": {"{exec: ./client}\nworkload: {name: append, retry: same-identity}",
			"s.yaml:3:33: client programs have no sessions, which retry: same-identity needs"},
		"sessions of an operation": {"{exec: ./client}\nworkload: {name: append}\n" +
			"nemesis: [{at: 1s, ask: {f: append, key: x, at: n1, retry: same-identity}}]",
			"client programs have no sessions"},
	} {
		_, err := Parse("s.yaml", []byte("name: x\nclient: "+c.client+"\n"))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got  %v\nwant %s", name, err, c.want)
		}
	}
}

// The default mix has only what the client has, also in the scenario that a run writes.
func TestParse_MixOfClient(t *testing.T) {
	for operations, want := range map[string]Mix{
		"[read, write]": {Read: 5, Write: 4}, "[cas, read]": {Read: 5, CAS: 1},
	} {
		s, err := Parse("s.yaml", []byte("name: x\nclient: {exec: ./client, operations: "+operations+"}\n"))
		if err != nil {
			t.Fatal(err)
		}
		written, err := s.Encode()
		if err == nil {
			err = against(t, compiled(t), written)
		}
		if err != nil || s.Workload.Mix != want || !strings.Contains(string(written), "operations: "+operations) {
			t.Errorf("%s: the mix is %+v, want %+v; %v\n%s", operations, s.Workload.Mix, want, err, written)
		}
	}
}

// Clients can read at some nodes and write at others, unless that is impossible.
func TestParse_Places(t *testing.T) {
	text := func(workload string) []byte {
		return []byte("name: x\ncluster: {nodes: 3}\nworkload: {clients: 2, " + workload + "}\n")
	}
	s, err := Parse("s.yaml", text("writes-at: n1, reads-at: [n2, n3]"))
	if err != nil {
		t.Fatal(err)
	}
	written, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if err := against(t, compiled(t), written); err != nil {
		t.Errorf("the schema refuses what a run writes: %v", err)
	}
	again, err := Parse("again.yaml", written)
	if err != nil || !slices.Equal(again.Readers(), []string{"n2", "n3"}) ||
		!slices.Equal(again.Writers(), []string{"n1"}) {
		t.Errorf("%v: read again as %v and %v", err, again.Readers(), again.Writers())
	}
	for workload, want := range map[string]string{
		"writes-at: n4": `s.yaml:3:35: there is no node "n4", and clients stay at their nodes (the nodes are n1, n2, ` +
			`n3)`,
		"writes-at: leader":      `there is no node "leader"`,
		"reads-at: [n1, n1]":     "s.yaml:3:39: n1 is named twice",
		"reads-at: [n1, n2, n3]": "2 clients cannot be at 3 nodes (write clients: 3, or more)",
		"reads-at: []":           "the group is empty",
		"writes-at: n1, reads-at: n2}\nnemesis: [{at: 1s, for: 1s, kill: n1}]\n" +
			"require: {during: [{fault: kill, at: n1, f: read, asked: 1}]": "no client sends read operations to n1",
		"writes-at: n1, reads-at: n2}\nnemesis: [{at: 1s, for: 1s, kill: n3}]\n" +
			"require: {during: [{fault: kill, at: n3, asked: 1}]": "no client sends operations to n3",
	} {
		if _, err := Parse("s.yaml", text(workload)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got  %v\nwant %s", workload, err, want)
		}
	}
}

// Any port of an image can be the one for clients: the one named client, or the only one.
func TestParse_ClientProgramOfImage(t *testing.T) {
	for ports, want := range map[string]string{
		"{peer: 6222, client: 4222}, ready: {http: ':8222/health'}": "client",
		"{db: 5432}": "db",
	} {
		s, err := Parse("s.yaml", []byte("name: x\ncluster: {image: db, ports: "+ports+"}\nclient: {exec: ./client}\n"))
		if err != nil {
			t.Errorf("%s: %v", ports, err)
		} else if got := s.Client.Options.(*exec.Driver).Port; got != want {
			t.Errorf("%s: clients use the port %q, want %q", ports, got, want)
		}
	}
	_, err := Parse("s.yaml", []byte("name: x\ncluster: {image: db, ports: {a: 1, b: 2}}\nclient: {exec: ./client}\n"))
	if err == nil || !strings.Contains(err.Error(), "the ports of the nodes are a, b: which one") {
		t.Errorf("two ports: %v", err)
	}
	_, err = Parse("s.yaml", []byte("name: x\ncluster: {image: db}\nclient: {exec: ./client}\n"))
	if err == nil || !strings.Contains(err.Error(), "client programs need a port of the nodes") {
		t.Errorf("no port: %v", err)
	}
}

// The folder of the program is that of the scenario, also in the scenario that a run writes.
func TestEncode_ClientProgram(t *testing.T) {
	for client, want := range map[string]string{
		"{exec: python3 client.py}":                                           "/tests/db",
		"{exec: [python3, client.py], dir: clients}":                          "/tests/db/clients",
		"{exec: python3 client.py, dir: /clients}":                            "/clients",
		`{exec: python3 client.py, env: {PGHOST: "{{.Host}}", PGPORT: 5432}}`: "/tests/db",
	} {
		s, err := Parse("/tests/db/s.yaml", []byte("name: x\nclient: "+client+"\n"))
		if err != nil {
			t.Fatal(err)
		}
		written, err := s.Encode()
		if err != nil {
			t.Fatal(err)
		}
		again, err := Parse("/store/run/scenario.yaml", written)
		if err != nil {
			t.Fatalf("%v in\n%s", err, written)
		}
		got := again.Client.Options.(*exec.Driver)
		if got.Dir != want || got.Port != "client" || got.Exec.String() != "python3 client.py" ||
			!maps.Equal(got.Env, s.Client.Options.(*exec.Driver).Env) {
			t.Errorf("%s is read again as %+v", client, got)
		}
	}
}

// The scenario that a run writes has the same files of TLS from any folder, and no password.
func TestDriver_Encode(t *testing.T) {
	t.Setenv("SCHISM_TEST_PASSWORD", "open sesame")
	for _, driver := range []string{"etcd", "redis"} {
		text := "name: x\ncluster: {image: db, ports: {client: 1}}\nclient: {driver: " + driver + ", options: " +
			`{username: ann, password: "${SCHISM_TEST_PASSWORD}", tls: {ca: certs/ca.pem}}}`
		first, err := Parse("/tests/s.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		written, err := first.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if err := against(t, compiled(t), written); err != nil {
			t.Errorf("the schema refuses what a run writes: %v", err)
		}
		if !strings.Contains(string(written), "ca: /tests/certs/ca.pem") ||
			!strings.Contains(string(written), "password: ${SCHISM_TEST_PASSWORD}") {
			t.Errorf("written is\n%s", written)
		}
		second, err := Parse("elsewhere/scenario.yaml", written)
		if err != nil || !reflect.DeepEqual(first.Client.Options, second.Client.Options) {
			t.Errorf("%v: got %+v, want %+v", err, second, first)
		}
	}
}
