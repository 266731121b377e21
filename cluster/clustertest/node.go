package clustertest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/cluster"
)

// Node controls a test node through its client port, which no network fault affects.
type Node struct {
	Name    string
	cluster cluster.Cluster
	http    *http.Client
}

// At returns the test node of this name in c.
func At(c cluster.Cluster, name string) *Node {
	return &Node{Name: name, cluster: c, http: &http.Client{
		Timeout: 10 * time.Second,
		// A connection that was kept would answer the first request after a restart with a reset.
		Transport: &http.Transport{DisableKeepAlives: true},
	}}
}

// Reply is the result of one request from node to node.
type Reply struct {
	Answer string
	// Failure is empty, or timeout, refused, reset, eof, or the error text of the system.
	Failure string
	Bytes   int // received
}

// Heard is what a node has received on its peer port since it was started.
type Heard struct {
	Accepted int      // connections
	Texts    []string // of requests
}

// Stream is how one end sees a long-lived connection that carries numbered lines.
type Stream struct {
	Sent     int    // lines handed to the kernel
	Received int    // number of the last line that arrived
	Wrong    string // the first line that was not the expected one
	Ended    string // why it ended; empty while it is open
}

// call sends one order and decodes the answer into out.
func (n *Node) call(method, path string, query url.Values, body string, out any) error {
	u := "http://" + n.cluster.Address(n.Name, "client") + path + "?" + query.Encode()
	req, err := http.NewRequest(method, u, strings.NewReader(body))
	if err != nil {
		return err
	}
	resp, err := n.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s %s: %s: %s", n.Name, method, path, resp.Status, strings.TrimSpace(string(b)))
	}
	return json.Unmarshal(b, out)
}

// order is call for an order that must succeed. It returns the answer.
func order[T any](t *testing.T, n *Node, method, path string, query url.Values, body string) (answer T) {
	t.Helper()
	must(t, n.call(method, path, query, body, &answer))
	return answer
}

// AwaitUp waits until the node answers.
func (n *Node) AwaitUp(t *testing.T) {
	t.Helper()
	Eventually(t, n.Name+" answers on its client port", patience, func() (bool, string) {
		err := n.call("GET", "/pid", nil, "", new(int))
		return err == nil, fmt.Sprint(err)
	})
}

// PID returns the process id that the node itself sees.
func (n *Node) PID(t *testing.T) int {
	t.Helper()
	return order[int](t, n, "GET", "/pid", nil, "")
}

// Clock returns how far the node's wall clock is from the right time.
func (n *Node) Clock(t *testing.T) time.Duration {
	t.Helper()
	now := order[int64](t, n, "GET", "/time", nil, "")
	return time.Until(time.Unix(0, now))
}

// View returns what the node knows about its cluster.
func (n *Node) View(t *testing.T) cluster.View {
	t.Helper()
	return order[cluster.View](t, n, "GET", "/view", nil, "")
}

// Write stores a file in the node's data directory, and syncs it.
func (n *Node) Write(t *testing.T, name, text string) {
	t.Helper()
	order[string](t, n, "PUT", "/data/"+name, nil, text)
}

// Read returns a file from the node's data directory.
func (n *Node) Read(t *testing.T, name string) string {
	t.Helper()
	return order[string](t, n, "GET", "/data/"+name, nil, "")
}

// Log makes the node print a line.
func (n *Node) Log(t *testing.T, text string) {
	t.Helper()
	order[string](t, n, "POST", "/log", url.Values{"text": {text}}, "")
}

// Spawn makes the node start a child that appends to the file "beats" forever. It returns the
// process id that the node sees.
func (n *Node) Spawn(t *testing.T) int {
	t.Helper()
	pid := order[int](t, n, "POST", "/spawn", nil, "")
	Eventually(t, "a beat of "+n.Name+"'s child", patience, func() (bool, string) {
		var beats string
		err := n.call("GET", "/data/beats", nil, "", &beats)
		return beats != "", fmt.Sprint(err)
	})
	return pid
}

// Exit makes the node exit by itself with status 7. There is no answer.
func (n *Node) Exit() {
	_ = n.call("POST", "/exit", nil, "", new(string)) // the connection breaks, as expected
}

// Ask makes the node send one request to another node over a new connection, and waits for the
// answer.
func (n *Node) Ask(t *testing.T, to, text string, wait time.Duration) Reply {
	t.Helper()
	return order[Reply](t, n, "POST", "/ask", url.Values{"to": {to}, "text": {text}, "wait": {wait.String()}}, "")
}

// Heard returns what the node has received.
func (n *Node) Heard(t *testing.T) Heard {
	t.Helper()
	return order[Heard](t, n, "GET", "/heard", nil, "")
}

// HasHeard reports whether a request with this text arrived.
func (n *Node) HasHeard(t *testing.T, text string) bool {
	t.Helper()
	return slices.Contains(n.Heard(t).Texts, text)
}

// Open makes the node dial another node. Both ends keep the connection under this id.
func (n *Node) Open(t *testing.T, to, id string) {
	t.Helper()
	order[string](t, n, "POST", "/streams/"+id, url.Values{"to": {to}}, "")
}

// Push makes the node send count more numbered lines over its end of a stream. It does not wait for
// them.
func (n *Node) Push(t *testing.T, id string, count int) {
	t.Helper()
	order[string](t, n, "POST", "/streams/"+id+"/push", url.Values{"n": {fmt.Sprint(count)}}, "")
}

// Hang makes the node close its end of a stream.
func (n *Node) Hang(t *testing.T, id string) {
	t.Helper()
	order[string](t, n, "POST", "/streams/"+id+"/close", nil, "")
}

// Stream returns how the node sees a stream.
func (n *Node) Stream(t *testing.T, id string) Stream {
	t.Helper()
	return order[Stream](t, n, "GET", "/streams/"+id, nil, "")
}
