//go:build linux

package kubernetes

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/coder/websocket"

	"schism/cluster"
	"schism/cluster/netagent"
)

var accepted = &websocket.AcceptOptions{Subprotocols: []string{channels}}

func mockAPI(t *testing.T, handler http.Handler) *API {
	server := httptest.NewTLSServer(handler)
	t.Cleanup(server.Close)
	return &API{Server: server.URL, Token: func() (string, error) { return "token", nil },
		CA: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})}
}

// mock is an API server that adds a side-car to each pod. It also plays the agents, over whose
// links no probe comes.
type mock struct {
	*Runtime
	uname   string      // of the agents' machine
	runs    atomic.Bool // the program of a node
	hangUp  chan struct{}
	program atomic.Value // what an agent pod received
	pods    sync.Map
}

func newMock(t *testing.T) *mock {
	t.Parallel()
	m := &mock{uname: runtime.GOARCH, hangUp: make(chan struct{})}
	routes := http.NewServeMux()
	routes.HandleFunc("POST "+podsPath("own"), m.create)
	routes.HandleFunc(podPath("own", "{pod}"), func(w http.ResponseWriter, r *http.Request) {
		found, _ := m.pods.Load(r.PathValue("pod"))
		_ = json.NewEncoder(w).Encode(found)
	})
	routes.HandleFunc(podPath("own", "{pod}")+"/exec", m.exec)
	m.Runtime = &Runtime{Options{API: mockAPI(t, routes), Namespace: "own", Binary: filepath.Join(t.TempDir(), "schism")}}
	for path, text := range map[string]string{m.Binary: "native", ProgramFor(m.Binary, "s390x"): "foreign"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

// start starts nodes from an image. Incidents and lines of progress arrive in said.
func (m *mock) start(t *testing.T, nodes int) (c cluster.Cluster, said chan any, err error) {
	said = make(chan any, 100)
	c, err = m.Start(t.Context(), cluster.Spec{Run: "r", Nodes: cluster.Names(nodes), Dir: t.TempDir(),
		Program: cluster.Program{Image: "db", Args: func(cluster.View) []string { return []string{"database"} },
			Files: func(cluster.View) map[string]string { return map[string]string{"conf": "text"} }},
		Report: func(i cluster.Incident) { said <- i },
		Log:    func(format string, args ...any) { said <- fmt.Sprintf(format, args...) }})
	if err == nil {
		t.Cleanup(func() { _ = c.Close(context.Background()) })
	}
	return c, said, err
}

func (m *mock) create(_ http.ResponseWriter, r *http.Request) {
	var made struct {
		Metadata map[string]any `json:"metadata"`
		Spec     map[string]any `json:"spec"`
		Status   object         `json:"status"`
	}
	_ = json.NewDecoder(r.Body).Decode(&made)
	made.Status = object{"phase": "Running", "podIP": "127.0.0.1"}
	m.pods.Store(made.Metadata["name"], made)
}

func (m *mock) exec(w http.ResponseWriter, r *http.Request) {
	if !slices.Contains([]string{roleNode, roleAgent}, r.FormValue("container")) {
		http.Error(w, "a container name must be specified", http.StatusBadRequest)
		return
	}
	conn, err := websocket.Accept(w, r, accepted)
	if err != nil {
		return
	}
	defer conn.CloseNow()
	write := func(channel byte, text []byte) {
		_ = conn.Write(r.Context(), websocket.MessageBinary, append([]byte{channel}, text...))
	}
	read := func(each func(text []byte)) {
		for {
			_, message, err := conn.Read(r.Context())
			if err != nil || message[0] == closed {
				return
			}
			each(message[1:])
		}
	}
	say := func(said netagent.Message) {
		line, _ := json.Marshal(said)
		write(fromStdout, append(line, '\n'))
	}
	switch command := r.Form["command"]; {
	case slices.Contains(command, "database"):
		m.runs.Store(true)
		select {
		case <-m.hangUp:
		case <-conn.CloseRead(r.Context()).Done():
		}
		return
	case slices.Contains(command, "agent"):
		say(netagent.Message{Event: netagent.Ready, Port: netagent.ProbePort})
		read(func(line []byte) { say(m.answer(line)) })
	case slices.Contains(command, Receive):
		read(func(text []byte) { m.program.Store(string(text)) })
	default:
		read(func([]byte) {})
		write(fromStdout, []byte(m.uname+"\n"))
	}
	write(ended, []byte(`{"status": "Success"}`))
}

// answer is that of an agent.
func (m *mock) answer(line []byte) netagent.Message {
	var request netagent.Request
	_ = json.Unmarshal(line, &request)
	answer := netagent.Message{ID: request.ID, Processes: new(netagent.Processes)}
	if request.Do == netagent.Kill {
		m.runs.Store(false)
	}
	if m.runs.Load() {
		answer.Processes.Running = 1
	}
	return answer
}
