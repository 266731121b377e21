//go:build linux

package kubernetes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"schism/cluster"
)

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

// A program goes on when the connection that started it breaks.
func TestOwn_BrokenConnection(t *testing.T) {
	m := newMock(t)
	c, said, err := m.start(t, 1)
	if err != nil {
		t.Fatal(err)
	}
	m.hangUp <- struct{}{}
	for limit, reported := time.After(time.Minute), false; !reported; {
		select {
		case one := <-said:
			var i cluster.Incident
			if i, reported = one.(cluster.Incident); i.Kind == cluster.Exited {
				t.Errorf("it counts as an exit: %s", i.What)
			}
		case <-limit:
			t.Fatal("there is no incident")
		}
	}
	wantError(t, c.StartNode(t.Context(), "n1"), "already running")
	if err := c.KillNode(t.Context(), "n1"); err != nil || m.runs.Load() {
		t.Fatalf("the kill did nothing: %v", err)
	}
	if err := c.StartNode(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	m.hangUp <- struct{}{}
}

func TestStart_OtherArchitecture(t *testing.T) {
	m := newMock(t)
	m.uname, m.PullSecrets = "s390x", "registry"
	close(m.hangUp)
	if _, _, err := m.start(t, 1); err != nil || m.program.Load() != "foreign" {
		t.Errorf("the agent got the program %q: %v", m.program.Load(), err)
	}
	for name, made := range m.pods.Range {
		if !strings.Contains(fmt.Sprint(made), "imagePullSecrets:[map[name:registry]]") {
			t.Errorf("pod %s has no pull secret: %v", name, made)
		}
	}
	if err := os.Remove(ProgramFor(m.Binary, "s390x")); err != nil {
		t.Fatal(err)
	}
	_, _, err := m.start(t, 1)
	wantError(t, err, "no schism for s390x")
}

func TestLacks(t *testing.T) {
	mixed, plain := &Runtime{Options{Architectures: "amd64 arm64"}}, &Runtime{Options{Architectures: "amd64"}}
	wantError(t, mixed.Lacks("wall-clock"), "nodes run on arm64")
	if a, b := mixed.Lacks("delay"), plain.Lacks("wall-clock"); a != nil || b != nil {
		t.Error(a, b)
	}
}

func TestProbes_Blocked(t *testing.T) {
	m := newMock(t)
	close(m.hangUp)
	c, said, err := m.start(t, 2)
	if err != nil {
		t.Fatal(err)
	}
	const cause = "a NetworkPolicy or a firewall must allow UDP port 61793"
	var log string
	for len(said) > 0 {
		log += fmt.Sprintln(<-said)
	}
	if !strings.Contains(log, cause) {
		t.Errorf("the start does not name the cause:\n%s", log)
	}
	_, err = c.Probe(t.Context(), cluster.AllLinks(c.Nodes()), time.Millisecond)
	wantError(t, err, cause)
}

func TestFound_Restarts(t *testing.T) {
	const completed = `{"exitCode": 0, "reason": "Completed"}`
	for _, c := range []struct {
		name, probe, restarted, end string
		want                        string // in the excuse; "crash": there is none; "": no incident
	}{
		{"without a probe", "readinessProbe", "db", `{"exitCode": 2, "reason": "Error"}`, "crash"},
		{"liveness probe", "livenessProbe", "db", completed, "liveness probe"},
		{"startup probe", "startupProbe", "db", completed, "startup probe"},
		{"reboot", "readinessProbe", "db", `{"exitCode": 255, "reason": "Unknown"}`, "did not see"},
		{"no status", "readinessProbe", "db", `null`, "did not see"},
		{"first container", "readinessProbe", "proxy", completed, "the container proxy"},
		{"side-car", "readinessProbe", "metrics", completed, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := func(restarts int) []byte {
				return fmt.Appendf(nil, `{"spec": {"containers": [{"name": "proxy"},
					{"name": "db", "ports": [{"containerPort": 6379}], %q: {"periodSeconds": 1}}, {"name": "metrics"}]},
					"status": {"phase": "Running", "podIP": "127.0.0.1", "containerStatuses": [
					{"name": %q, "restartCount": %d, "state": {"running": {}}, "lastState": {"terminated": %s}}]}}`,
					c.probe, c.restarted, restarts, c.end)
			}
			api := mockAPI(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.FormValue("previous") == "true" {
					fmt.Fprintln(w, "farewell")
				} else {
					_, _ = w.Write(text(3))
				}
			}))
			var got []cluster.Incident
			pods := newCluster(&Runtime{Options{API: api}}, cluster.Spec{Nodes: []string{"db-0"}, Dir: t.TempDir(),
				Program: cluster.Program{Running: true, Ports: []cluster.Port{{Name: cluster.ClientPort, Number: 6379}}},
				Report:  func(i cluster.Incident) { got = append(got, i) }})
			pods.end() // the test does the watching
			n := pods.nodes[0]
			var later pod
			for _, err := range []error{n.openLog(), n.find(t.Context()), json.Unmarshal(text(4), &later)} {
				if err != nil {
					t.Fatal(err)
				}
			}
			defer n.end(t.Context())
			n.program.(*foundProgram).compare(t.Context(), &later)
			n.program.(*foundProgram).compare(t.Context(), &later)
			if len(got) != min(1, len(c.want)) {
				t.Fatalf("incidents: %+v", got)
			}
			for _, i := range got {
				if !strings.Contains(cmp.Or(i.Exit.Excuse, "crash"), c.want) || i.Exit.Words != "farewell" {
					t.Errorf("%+v, want %s", i, c.want)
				}
			}
		})
	}
}

func TestAPI_TooManyRequests(t *testing.T) {
	var refusals atomic.Int32
	api := mockAPI(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refusals.Add(-1) >= 0 {
			w.Header().Set("Retry-After", "0")
			http.Error(w, "too many requests", http.StatusTooManyRequests)
		} else if r.Method == "POST" {
			_, _ = io.Copy(w, r.Body)
		} else if conn, err := websocket.Accept(w, r, accepted); err == nil {
			_ = conn.CloseNow()
		}
	}))
	refusals.Store(2)
	var echo string
	if err := api.call(t.Context(), "POST", "/", "body", &echo); err != nil || echo != "body" {
		t.Errorf("%q, %v", echo, err)
	}
	refusals.Store(1)
	s, err := api.exec(t.Context(), "own", "n1", roleNode, []string{"true"})
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
	refusals.Store(mostRetries + 1)
	wantError(t, api.call(t.Context(), "POST", "/", "body", nil), "too many requests")
}

// An API server that has just started refuses everything for a moment.
func TestGrant_Revoke(t *testing.T) {
	var asked atomic.Int32
	g := grant{namespace: "shop", role: "schism-r"}
	g.api = mockAPI(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != "DELETE" || !strings.HasSuffix(r.URL.Path, "/namespaces/shop/roles/schism-r") {
			t.Errorf("%s %s", r.Method, r.URL)
		}
		if asked.Add(1) == 1 {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	if err := g.revoke(t.Context(), time.Minute); err != nil || asked.Load() != 2 {
		t.Errorf("after %d requests: %v", asked.Load(), err)
	}
}
