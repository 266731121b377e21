package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func layoutScenario(cluster, rest string) []byte {
	return []byte("name: x\nclient: {driver: etcd}\ncluster: {image: db, ports: [client, peer], nodes: 6, " + cluster +
		"}\n" + rest)
}

func TestParse_Layout(t *testing.T) {
	for _, data := range []string{"[n1, n2, n3]", "[[n1, n2, n3], [n4]]", "[[n1], [n2]]", "n1"} {
		s, err := Parse("s.yaml", layoutScenario("clients-at: [n4, n5], data-at: "+data, ""))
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
		if err != nil || !reflect.DeepEqual(again.Layout(), s.Layout()) {
			t.Fatalf("%v: read again from\n%s", err, written)
		}
		ports := again.Program("").Ports
		if got := strings.Join(again.Writers(), " "); got != "n4 n5" || again.Workload.Clients != 4 ||
			strings.Join(ports[0].At, " ") != got || ports[1].At[0] != "n1" {
			t.Errorf("%d clients at %s, ports %+v", again.Workload.Clients, got, ports)
		}
	}
}

func TestParse_LayoutMistakes(t *testing.T) {
	const proxies = "clients-at: [n4, n5], data-at: [n1, n2, n3]"
	for _, c := range []struct{ cluster, rest, want string }{
		{"clients-at: n4", "", "clients-at needs data-at"},
		{"data-at: [n1, n7]", "", `s.yaml:3:69: there is no node "n7"`},
		{"data-at: [[n1, n2], [n2]]", "", "n2 is named twice"},
		{"data-at: [[n1], [n2]], leader: a, settled: b, state: c", "", "these are 2 groups"},
		{proxies, "workload: {reads-at: n1}", "n1 serves no clients"},
		{proxies, "limits: {service: [{at: n1, unavailable: 1s}]}", "n1 serves no clients"},
		{proxies, "nemesis: [{at: 1s, ask: {f: read, key: x, at: n1}}]", "n1 serves no clients"},
		{proxies + ", leader: a", "nemesis: [{at: 1s, ask: {f: read, key: x, at: leader}}]", "the leader serves no"},
		{proxies, "nemesis: [{at: 1s, for: 1s, power-loss: n4}]", "n4 holds no data"},
		{proxies, "nemesis: [{at: 1s, for: 1s, full-disk: random(4)}]", "only 3 such nodes"},
		{proxies, "nemesis: [{at: 1s, for: 1s, cut: clients->n1}]", "n1 serves no clients"},
		{proxies, "nemesis: [{at: 1s, cut: clients->n4}]", "lasts for no time"},
		{proxies, "nemesis: [{at: 1s, for: 1s, kill: clients}]", `"clients" is neither a selector`},
		{proxies, "nemesis: [{at: 1s, for: 1s, cut: n1->etcd}]", `"etcd" is neither a selector`},
		{"data-at: [n1, n2]", "nemesis: [{at: 1s, for: 1s, kill: minority}]", "minority would pick 0 nodes"},
	} {
		_, err := Parse("s.yaml", layoutScenario(c.cluster, c.rest))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s, %s:\ngot  %v\nwant %s", c.cluster, c.rest, err, c.want)
		}
	}
}

func TestParse_Services(t *testing.T) {
	file := filepath.Join(t.TempDir(), "compose.yml")
	err := os.WriteFile(file, []byte(`services:
  a: {image: db}
  b: {image: db}
  lock: {image: etcd}
  far: {image: etcd, networks: [other]}
  many: {image: etcd, scale: 2}
networks: {other: }
`), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	for fault, want := range map[string]string{
		"cut: one<->lock":                    "",
		"partition: [all, [lock, clients]]":  "",
		"one-way: {from: lock, to: a}":       "",
		"delay: {by: 1s, links: all<->lock}": "",
		"cut: a<->lokc":                      `"lokc" is neither a selector`,
		"kill: lock":                         `"lock" is neither a selector`,
		"cut: clients->lock":                 "clients only talk to nodes",
		"cut: a<->far":                       "a and far have no network in common",
		"cut: a<->many":                      "many has 2 containers",
		"partition: [[a, lock], [b, lock]]":  "lock is in two groups",
	} {
		s, err := Parse("s.yaml", []byte("name: x\nclient: {driver: etcd, port: 1}\ncluster: {compose: "+file+
			", nodes: [a, b]}\nnemesis: [{at: 1s, for: 1s, "+fault+"}]"))
		if want != "" && (err == nil || !strings.Contains(err.Error(), want)) ||
			want == "" && (err != nil || !slices.Equal(s.Layout().Services, []string{"lock"})) {
			t.Errorf("%s:\ngot  %v\nwant %s", fault, err, want)
		}
	}
}

func TestParse_NameAndVersion(t *testing.T) {
	s, err := Parse("s.yaml", layoutScenario("name: mydb, version: 1.10, upgrades: {new: {image: db2, version: 2.0}, "+
		"other: {image: db3}}", "nemesis: [{at: 1s, upgrade: {to: new}}, {at: 5s, upgrade: {to: other}}]"))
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
	s, err = Parse("again.yaml", written)
	if err != nil {
		t.Fatalf("%v: read again from\n%s", err, written)
	}
	p, next := s.Program(""), s.Upgrades("")
	got := []string{s.Cluster.Name(), p.System, p.Version, next["new"].System, next["new"].Version, next["other"].Version}
	if want := []string{"mydb 1.10", "mydb", "1.10", "mydb", "2.0", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
