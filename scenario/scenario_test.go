package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func scenarioFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("../configs/*/*.yaml")
	findings, _ := filepath.Glob("../configs/findings/*/*.yaml") // the same error, if any
	if err != nil || len(files) == 0 || len(findings) == 0 {
		t.Fatalf("%d scenarios and %d findings: %v", len(files), len(findings), err)
	}
	return append(files, findings...)
}

// What a run writes down as its scenario reads as the same scenario: a repeat is a repeat.
func TestScenarios_RoundTrip(t *testing.T) {
	for _, path := range scenarioFiles(t) {
		all, err := LoadVariants(path)
		if err != nil {
			t.Error(err)
			continue
		}
		for _, s := range all {
			base := strings.TrimSuffix(filepath.Base(path), ".yaml")
			if base == "scenario" {
				base = filepath.Base(filepath.Dir(path))
			}
			if s.Name != base &&
				(len(all) == 1 || !strings.HasPrefix(s.Name, base+"-")) {
				t.Errorf("%s: its name is %s", path, s.Name)
			}
			roundTrip(t, path, s)
		}
	}
}

func roundTrip(t *testing.T, path string, s *Scenario) {
	t.Helper()
	first, err := s.Encode()
	if err != nil {
		t.Fatal(err)
	}
	again, err := Parse(path, first)
	if err != nil {
		t.Errorf("%s was written as\n%s\nwhich is refused: %v", path, first, err)
		return
	}
	second, err := again.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first, second) {
		t.Errorf("%s was written as\n%s\nand then as\n%s", path, first, second)
	}
}

// Each file says in its head which claim it makes real.
func TestScenarios_Described(t *testing.T) {
	for _, path := range scenarioFiles(t) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(string(text), "# ") {
			t.Errorf("%s does not begin with a comment that says what it shows", path)
		}
	}
}

const good = `name: demo
cluster:
  nodes: 5
workload:
  name: register
  duration: 5s
nemesis:
  - at: 1s
    for: 1s
    partition: [leader, rest]
expect:
  verdict: valid
`

func TestParse_Errors(t *testing.T) {
	if _, err := Parse("s.yaml", []byte(good)); err != nil {
		t.Fatalf("the scenario that the others are made of: %v", err)
	}
	for name, c := range map[string]struct{ old, new, want string }{
		"unknown field": {"cluster:", "clutser:\n  nodes: 3\ncluster:",
			`s.yaml:2:1: unknown field "clutser" (did you mean cluster?)`},
		"wrong type": {"nodes: 5", "nodes: five", `s.yaml:3:10: want a whole number, found "five"`},
		"10^20 nodes": {"nodes: 5", "nodes: 100000000000000000000",
			"s.yaml:3:10: 100000000000000000000 is out of range"},
		"no nodes":          {"nodes: 5", "nodes: 0", "s.yaml:3:10: a cluster of 0 nodes (1 to 50)"},
		"too many nodes":    {"nodes: 5", "nodes: 51", "s.yaml:3:10: a cluster of 51 nodes"},
		"negative duration": {"duration: 5s", "duration: -5s", "s.yaml:6:13: a duration cannot be negative: -5s"},
		"n9 of five": {"[leader, rest]", "[n9, rest]",
			`s.yaml:10:17: "n9" is neither a selector nor one of the 5 nodes (the nodes are n1 to n5)`},
		"a fault too late": {"at: 1s", "at: 5s", "s.yaml:8:9: the fault would end 6s after the start, but the run " +
			"lasts 5s"},
		"unknown runtime": {"nodes: 5", "runtime: dokcer", `unknown runtime "dokcer" (did you mean docker?)`},
		"image, no engine": {"nodes: 5", "system: etcd\n  runtime: process",
			"s.yaml:4:12: the system etcd only runs in containers (runtime: docker)"},
		"no version": {"nodes: 5", "system: etcd\n  version: latest",
			`s.yaml:4:12: "latest" is not a version such as 3.6.12`},
		"two versions": {"nodes: 5", "system: etcd\n  version: 3.6.12\n  options: {version: 3.5.2}",
			"duplicate field version"},
		"a version of an image": {"nodes: 5", "image: redis\n  version: 7.2.0", "the version of your own system selects " +
			"nothing"},
		"one version only": {"nodes: 5", "version: 1.0.0", `s.yaml:3:3: unknown field "version"`},
		"unknown system":   {"nodes: 5", "system: raft", `unknown system "raft" (did you mean raft-kv?)`},
		"unknown option":   {"nodes: 5", "options: {read: local}", `unknown field "read" (did you mean reads?)`},
		"unknown mode":     {"nodes: 5", "options: {reads: locl}", `unknown way to read "locl" (did you mean local?)`},
		"lease without":    {"nodes: 5", "options: {reads: lease, check-quorum: false}", "it needs check-quorum"},
		"a lease of 1ms": {"nodes: 5", "options: {region-lease: 1ms}",
			"a region lease of 1ms (100ms to 10m, or leave it out)"},
		"a home of nothing": {"nodes: 5", "options: {region-home: n1}",
			"region-home names n1, but there is no region lease (region-lease: 2s)"},
		"no region": {"[leader, rest]", "[region-leader, rest]",
			"there is no region leader without a region lease (region-lease: 2s, under cluster.options)"},
		"unknown workload": {"name: register", "name: registre", `unknown workload "registre" (did you mean register?)`},
		"no rate": {"duration: 5s", "duration: 5s\n  rate: fast",
			`s.yaml:7:9: "fast" is not a rate: write 500/s, 2k/s or 30/min`},
		"no clients": {"duration: 5s", "duration: 5s\n  clients: 0",
			"s.yaml:7:12: clients must be between 1 and 10000, found 0"},
		"a size too many": {"duration: 5s", "duration: 5s\n  value-size: 1000\n  largest-value: 2000",
			"s.yaml:8:18: values have either one value-size or mixed sizes (remove one of them)"},
		"time-outs out of order": {"duration: 5s", "duration: 5s\ntimeouts: {election: 2s, slowest: 1s}",
			"the slowest time-out is shorter than the election time-out, 2s"},
		"a negative size": {"duration: 5s", "duration: 5s\n  value-size: -1", "value-size must be between 0 and 1048576"},
		"aborts of nothing": {"duration: 5s", "duration: 5s\n  aborts: 20%",
			"s.yaml:7:11: the workload register has no transactions to abort (leave it out, or use the workload list-append)"},
		"aborts in etcd": {"nodes: 5\nworkload:\n  name: register", "system: etcd\nworkload:\n  aborts: 20%\n" +
			"  name: multi-register", "the driver etcd does not support aborts (leave it out)"},
		"aborts in a program": {"workload:\n  name: register", "client: {exec: cat}\nworkload:\n  aborts: 20%\n" +
			"  name: multi-register", "the driver exec does not support aborts (leave it out)"},
		"an empty mix": {"duration: 5s", "duration: 5s\n  mix: {read: 0, write: 0, cas: 0}",
			"all shares of the mix are 0"},
		"a share too many": {"duration: 5s", "duration: 5s\n  mix: {read: 1, append: 1}",
			"s.yaml:7:26: the workload register has no operation append (it has cas, read, write)"},
		"unknown loop":  {"duration: 5s", "duration: 5s\n  loop: opn", `unknown loop "opn" (did you mean open?)`},
		"open, no rate": {"duration: 5s", "duration: 5s\n  loop: open", "s.yaml:7:9: an open loop needs a rate"},
		"unknown retry": {"duration: 5s", "duration: 5s\n  retry: same",
			`unknown retry mode "same" (did you mean same-identity?)`},
		"attempt": {"duration: 5s", "duration: 5s\n  retry: same-identity\n  attempt: 2s",
			"s.yaml:8:12: attempt: 2s is for clients that try again before their timeout of 1s"},
		"no attempts": {"duration: 5s", "duration: 5s\n  attempt: 100ms", "and retry: same-identity"},
		"a write twice": {"duration: 5s", "duration: 5s\n  retry: fresh-identity",
			"s.yaml:7:10: retry: fresh-identity can apply an operation twice, which looks like a bug of the system in the " +
				"workload register (write same-identity, or use one of the workloads append, "},
		"a dequeue twice": {"register\n  duration: 5s", "queue\n  duration: 5s\n  retry: fresh-identity",
			"s.yaml:7:10: retry: fresh-identity can apply an operation twice, which looks like a bug of the system in the " +
				"workload queue"},
		"a write asked": {"nemesis:", "nemesis:\n  - at: 1s\n    sequence: [{ask: {f: write, key: x, at: n1, retry: " +
			"fresh-identity}}]", "s.yaml:9:56: retry: fresh-identity can apply an operation twice, which looks like a bug " +
			"of the system in the workload register"},
		"nobody retries": {"duration: 5s", "duration: 5s\n  once: 2",
			"s.yaml:7:9: once: 2 needs other clients that retry"},
		"only watchers": {"duration: 5s", "duration: 5s\n  watchers: true\n  clients: 5",
			"s.yaml:7:13: each of the 5 nodes needs a client beside its watcher, but there are only 5 clients"},
		"all try once": {"duration: 5s", "duration: 5s\n  retry: same-identity\n  once: 10",
			"s.yaml:8:9: once: 10 needs other clients that retry"},
		"a negative share": {"duration: 5s", "duration: 5s\n  mix: {read: -1}",
			"a share must be between 0 and 1000000, found -1"},
		"unknown anomaly": {"verdict: valid", "verdict: invalid\n  anomalies: [stale-reads]",
			`unknown anomaly "stale-reads" (did you mean stale-read?)`},
		"anomaly and valid": {"verdict: valid", "anomalies: [stale-read]",
			"anomalies are expected, but not the verdict invalid"},
		"invalid by what": {"verdict: valid", "verdict: invalid", "the verdict invalid needs the anomalies"},
		"unknown verdict": {"verdict: valid", "verdict: vallid", `verdict "vallid"`},
		"unknown check": {"expect:", "checks: [linear]\nexpect:",
			`unknown check "linear" (did you mean linearizable?)`},
		"sessions of locks": {"name: register\n  duration: 5s", "name: mutex\n  duration: 5s\nchecks: [sessions]",
			"the check sessions does not support the model mutex (it supports append, cas-register, register; " +
				"for mutex, use linearizable)"},
		"exit of no node": {"expect:", "expect:\n  exits: [n9]", `there is no node "n9"`},
		"broken error":    {"expect:", "expect:\n  exits: [/lost (lease/]", "missing closing )"},
		"any error":       {"expect:", "expect:\n  exits: [/.*/]", "/.*/ matches any error"},
		"no check":        {"expect:", "checks: []\nexpect:", "a run without a check proves nothing"},
		"unseen staleness": {"expect:", "staleness: {time: 1s}\nexpect:",
			"a limit is set, but no check uses it (add staleness to checks)"},
		"no staleness": {"expect:", "checks: [staleness]\nstaleness: {versions: 0}\nexpect:",
			"the limit must be 1 version or more, found 0"},
		"unseen limits": {"expect:", "checks: [linearizable]\nlimits: {leader-changes: 0}\nexpect:",
			"s.yaml:12:9: limits are set, but no check uses them (add liveness to checks)"},
		"a limit below 0": {"expect:", "limits: {term-growth: -1}\nexpect:",
			"s.yaml:11:23: the limit cannot be negative: -1 (0 allows none)"},
		"a limit of 0s": {"expect:", "limits: {unavailable: 0s}\nexpect:",
			"s.yaml:11:23: the limit must be greater than 0"},
		"service of no time": {"expect:", "limits: {service: [{f: write}]}\nexpect:",
			"s.yaml:11:20: the limit must be greater than 0 (write unavailable: 2s)"},
		"service nowhere": {"expect:", "limits: {service: [{at: n9, unavailable: 1s}]}\nexpect:",
			`there is no node "n9"`},
		"service of nothing": {"expect:", "limits: {service: [{f: append, unavailable: 1s}]}\nexpect:",
			"the workload register has no operation append (it has cas, read, write)"},
		"unknown limit": {"expect:", "limits: {leader-change: 1}\nexpect:",
			`unknown field "leader-change" (did you mean leader-changes?)`},
		"requires nothing": {"expect:", "require: {during: [{fault: partition}]}\nexpect:", "this requires nothing"},
		"retries nothing": {"expect:", "require: {retried: 5}\nexpect:",
			"clients that try once retry nothing (retry: same-identity, in the workload)"},
		"no such fault": {"expect:", "require: {during: [{fault: kill, asked: 1}]}\nexpect:",
			`the nemesis has no fault "kill"`},
		"refuses unharmed": {"expect:", "require: {refused: [n1]}\nexpect:",
			"no fault damages the disk of n1 (add corrupt-tail: n1 to the nemesis)"},
		"no node refuses": {"expect:", "require: {refused: [n9]}\nexpect:", `there is no node "n9"`},
		"a second document": {"expect:", "---\nexpect:",
			"a second YAML document begins here, but a file has only one scenario"},
		"an alias":         {"name: demo", "name: &a demo\ndescription: *a", "YAML aliases such as *a are not supported"},
		"a name with dots": {"name: demo", "name: ../demo", "the scenario needs a name of lower-case letters"},
	} {
		text := strings.Replace(good, c.old, c.new, 1)
		if text == good {
			t.Fatalf("%s: %q is not in the scenario", name, c.old)
		}
		if _, err := Parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got  %v\nwant %s", name, err, c.want)
		}
	}
}

func TestParse_AllErrors(t *testing.T) {
	text := strings.NewReplacer("[leader, rest]", "[n9, n8]", "register", "regster", "nodes: 5",
		"runtime: x").Replace(good)
	_, err := Parse("s.yaml", []byte(text))
	if err == nil {
		t.Fatal("no error")
	}
	for _, want := range []string{"s.yaml:3:12", "s.yaml:5:9", "s.yaml:10:17", "s.yaml:10:21"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%s is not in\n%v", want, err)
		}
	}
	if strings.Contains(err.Error(), "linearizable") {
		t.Errorf("the checks of a workload that nobody knows are no mistake:\n%v", err)
	}
}

// A mix that is left out is the workload's own; one that is given is the whole of it.
func TestMixes(t *testing.T) {
	for name, c := range map[string]struct {
		old, new string
		want     Mix
	}{
		"register":        {"", "", Mix{Read: 5, Write: 4, CAS: 1}},
		"append":          {"name: register", "name: append", Mix{Read: 1, Append: 1}},
		"register, given": {"duration: 5s", "duration: 5s\n  mix: {write: 2}", Mix{Write: 2}},
	} {
		s, err := Parse("s.yaml", []byte(strings.Replace(good, c.old, c.new, 1)))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if s.Workload.Mix != c.want {
			t.Errorf("%s: %+v, want %+v", name, s.Workload.Mix, c.want)
		}
	}
}

const varied = `name: demo
workload: {name: append, retry: none, duration: 5s, mix: {read: 1, append: 1}}
nemesis:
  - at: 1s
    ask: {f: append, key: x, at: leader, name: e}
expect: {effects: {e: once}}
variants:
  plain:
  fresh:
    workload: {retry: fresh-identity, mix: {append: 2}}
    expect: {verdict: invalid, anomalies: [duplicate-apply], effects: {e: twice}}
    nemesis: [{at: 2s, ask: {f: append, key: x, at: n1, name: e}}]
`

// A mapping is laid over a mapping, and all else takes the place of what it is laid over.
func TestParse_ClientsOfLargeCluster(t *testing.T) {
	for given, want := range map[string]int{"": 100, "workload.clients=7": 7} {
		set := []string{"cluster.nodes=50"}
		if given != "" {
			set = append(set, given)
		}
		s, err := Parse("s.yaml", []byte("name: s\n"), set...)
		if err != nil {
			t.Fatal(err)
		}
		if s.Workload.Clients != want {
			t.Errorf("50 nodes, %q: %d clients, want %d", given, s.Workload.Clients, want)
		}
	}
}

func TestVariants(t *testing.T) {
	path := filepath.Join(t.TempDir(), "demo.yaml")
	if err := os.WriteFile(path, []byte(varied), 0o644); err != nil {
		t.Fatal(err)
	}
	all, err := LoadVariants(path)
	if err != nil || len(all) != 2 {
		t.Fatalf("%d variants: %v", len(all), err)
	}
	plain, fresh := all[0], all[1]
	if plain.Name != "demo-plain" || plain.Workload.Retry != "none" || plain.Expect.Effects["e"] != "once" {
		t.Errorf("plain: %+v", plain)
	}
	if fresh.Name != "demo-fresh" || fresh.Workload.Retry != "fresh-identity" || fresh.Workload.Name != "append" ||
		fresh.Workload.Mix != (Mix{Read: 1, Append: 2}) || fresh.Expect.Effects["e"] != "twice" ||
		fresh.Nemesis[0].Steps[0].Ask.At != "n1" {
		t.Errorf("fresh: %+v", fresh)
	}
	set, err := LoadVariants(path, "workload.keys=7")
	if err != nil || len(set) != 2 || set[1].Name != "demo-fresh" || set[1].Workload.Keys != 7 {
		t.Errorf("with 7 keys: %v, %v", set, err)
	}
}

func TestVariants_Errors(t *testing.T) {
	for name, c := range map[string]struct{ text, variant, want string }{
		"none chosen": {varied, "", "s.yaml:1:1: the scenario has variants, of which one is run: plain, fresh " +
			"(--variant plain, for example)"},
		"an unknown one": {varied, "frash", `s.yaml:8:3: unknown variant "frash" (did you mean fresh?)`},
		"there are none": {good, "plain", "cannot select plain: the file has no variants"},
		"a word":         {strings.Replace(varied, "  plain:", "  plain: x", 1), "plain", "s.yaml:8:10: want fields"},
		"empty":          {good + "variants: {}\n", "", "variants is empty (remove the field)"},
		"twice":          {varied + "  plain:\n", "plain", "duplicate field plain, first set on line 8"},
		"a wrong field": {strings.Replace(varied, "retry: fresh", "retri: fresh", 1), "fresh",
			`s.yaml:10:16: unknown field "retri" (did you mean retry?)`},
	} {
		_, err := ParseVariant("s.yaml", []byte(c.text), c.variant)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got  %v\nwant %s", name, err, c.want)
		}
	}
}

// The longest duration that there is leaves no room to add another one: such a run had no plan.
func TestParse_EndlessRun(t *testing.T) {
	const longest = "9223372036854775807ns"
	_, err := Parse("s.yaml", []byte("name: x\nworkload: {duration: "+longest+"}\nnemesis: [{every: "+longest+
		", jitter: "+longest+", kill: one}]\n"))
	if err == nil ||
		!strings.Contains(err.Error(), "s.yaml:2:22: duration can be at most 168h0m0s, found 2562047h47m16.854775807s") {
		t.Errorf("got %v", err)
	}
}

// What is said of the schedule's operations, and what needs the nodes' control ports, must fit.
func TestParse_ScriptErrors(t *testing.T) {
	script := strings.Replace(varied[:strings.Index(varied, "variants:")], "{effects: {e: once}}", "{}", 1)
	if _, err := Parse("s.yaml", []byte(script)); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ old, new, want string }{
		"an unknown name": {"expect: {}", "expect: {effects: {f: once}}",
			"s.yaml:6:23: the schedule has no operation named f (known: e)"},
		"an unknown number": {"expect: {}", "expect: {effects: {e: thrice}}",
			`s.yaml:6:23: "thrice" is not a number of effects`},
		"nobody counts": {"expect: {}", "expect: {}\nrequire: {holders: {e: 3}}",
			"s.yaml:7:24: no step of the schedule counts the nodes that hold e (add {until: 3 hold e, within: 2s}"},
		"too many holders": {"expect: {}", "expect: {}\nrequire: {holders: {e: 6}}",
			"s.yaml:7:24: 6 nodes cannot hold an entry (the cluster has 5 nodes)"},
		"no answer": {"expect: {}", "expect: {}\nrequire: {answers: {e: maybe}}",
			`s.yaml:7:24: unknown outcome "maybe"`},
		"an answer to nothing": {"expect: {}", "expect: {}\nrequire: {answers: {g: ok}}",
			"the schedule has no operation named g"},
		"no such failpoint": {"expect: {}", "expect: {}\nrequire: {fired: [ack.held]}",
			`unknown failpoint "ack.held" (did you mean ack.hold?)`},
		"no control port": {"  - at: 1s\n", "  - {at: 1s, transfer: n2}\n  - at: 1s\n",
			"s.yaml:4:24: transfer: n2: needs the control port of the nodes, which is switched off (write control: true " +
				"under cluster.options)"},
		"a failpoint's name": {
			"nemesis:\n", "cluster: {options: {control: true}}\nnemesis:\n  - {at: 1s, failpoint: {name: ack.held, at: n1, " +
				"action: hold}}\n",
			`s.yaml:5:32: unknown failpoint "ack.held" (did you mean ack.hold?)`,
		},
		"an unknown key kind": {"f: append, key: x", "f: write, key: x",
			"s.yaml:5:14: the workload append has no operation write (it has append, read)"},
		"a retry on one connection": {"name: e}", "name: e, retry: fresh-identity, connection: c}",
			`a retry would leave the connection "c"`},
		"an unknown retry": {"name: e}", "name: e, retry: again}", `unknown retry mode "again"`},
		"an unknown stop": {"duration: 5s", "duration: 5s, stop: after-fault",
			`unknown value "after-fault" for stop (did you mean after-faults?)`},
	} {
		text := strings.Replace(script, c.old, c.new, 1)
		if text == script {
			t.Fatalf("%s: %q is not in the scenario", name, c.old)
		}
		if _, err := Parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got  %v\nwant %s", name, err, c.want)
		}
	}
}

// Runs that were recorded before the field was renamed can still be checked.
func TestParse_OldNameOfSystem(t *testing.T) {
	s, err := Parse("s.yaml", []byte("name: x\ncluster: {target: raft-kv, options: {reads: local}}\n"))
	if err != nil || s.Cluster.System != "raft-kv" {
		t.Errorf("got %+v, %v", s, err)
	}
}
