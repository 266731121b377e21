//go:build linux

package docker

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"

	"schism/cluster"
	"schism/cluster/mesh"
)

// newPodman returns the runtime of an engine with a node and its holder. As Podman, it refuses to
// remove a container while another one uses its namespaces.
func newPodman(t *testing.T) *Runtime {
	t.Helper()
	var mu sync.Mutex
	left := []string{"holder", "node"}
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, name, _ := strings.Cut(r.URL.Path, "/containers/")
		if r.Method == http.MethodDelete && name == "node" {
			time.Sleep(100 * time.Millisecond) // a removal takes time
		}
		mu.Lock()
		defer mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.Method == http.MethodDelete && name == "holder" && slices.Contains(left, "node"):
			w.WriteHeader(http.StatusConflict)
			_, _ = io.WriteString(w, `{"message":"container holder has dependent containers"}`)
		case r.Method == http.MethodDelete:
			left = slices.DeleteFunc(left, func(one string) bool { return one == name })
			w.WriteHeader(http.StatusNoContent)
		case name == "json":
			_, _ = fmt.Fprintf(w, `[{"Id":"holder","Labels":{%[1]q:"r1",%[2]q:%[3]q}},{"Id":"node","Labels":{%[1]q:"r1"}}]`,
				labelRun, labelRole, roleHolder)
		case strings.HasSuffix(r.URL.Path, "/networks"):
			_, _ = io.WriteString(w, `[]`)
		default:
			_, _ = io.WriteString(w, `{}`)
		}
	}))
	t.Cleanup(engine.Close)
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestClose_HoldersLast(t *testing.T) {
	c := newCluster(newPodman(t), cluster.Spec{Run: "r1", Nodes: []string{"n1"}})
	c.nodes[0].container, c.nodes[0].holder = "node", "holder"
	if err := c.Close(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestRemoveRuns_HoldersLast(t *testing.T) {
	r := newPodman(t)
	all, err := r.resources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	removed, err := removeRuns(t.Context(), all, map[string]bool{"r1": true}, t.Logf)
	if err != nil || len(removed) != 2 {
		t.Errorf("removed %v, %v", removed, err)
	}
}

// scriptedNode returns a node on an engine that answers by the last word of the path: a status, a
// space and a body. The function returns the requests so far: that word, and the body.
func scriptedNode(t *testing.T, answers map[string]string) (*node, func() string) {
	t.Helper()
	var requests mesh.Tail
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		word := path.Base(r.URL.Path)
		sent, _ := io.ReadAll(r.Body)
		fmt.Fprintf(&requests, "%s%s ", word, sent)
		code, body, _ := strings.Cut(cmp.Or(answers[word], "200 {}"), " ")
		status, _ := strconv.Atoi(code)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(engine.Close)
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	n := newCluster(r, cluster.Spec{Run: "r1", Nodes: []string{"n1"}, FaultyDisks: true}).nodes[0]
	n.container = "node"
	return n, requests.String
}

func TestPodman_KillStopped(t *testing.T) {
	for answer, fine := range map[string]bool{
		"500 node is in state stopped: container state improper": true, "409 not running": true, "500 broken": false,
	} {
		n, _ := scriptedNode(t, map[string]string{"kill": answer})
		if err := n.undoStart(t.Context()); (err == nil) != fine {
			t.Errorf("%s: %v", answer, err)
		}
	}
}

func TestPodman_AttachReason(t *testing.T) {
	n, _ := scriptedNode(t, map[string]string{"attach": "409 no such program", "start": "500 no such program"})
	if err := n.start(t.Context()); err == nil || !strings.Contains(err.Error(), "no such program") {
		t.Errorf("got %v", err)
	}
}

func TestPodman_Disk(t *testing.T) {
	n, requests := scriptedNode(t, map[string]string{
		"version": `200 {"Os":"linux","Components":[{"Name":"Podman Engine"}]}`, "networks": "200 []", "attach": "101 "})
	if _, err := n.cluster.runtime.Available(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := n.prepareDisk(t.Context(), new(container.HostConfig)); err != nil || strings.Contains(requests(), "size") {
		t.Errorf("want a volume without a size: %s, %v", requests(), err)
	}
	if err := n.mountVolumes(t.Context()); err != nil || !strings.Contains(requests(), "attach") {
		t.Errorf("the volumes were not mounted: %s, %v", requests(), err)
	}
	n.holder, n.cluster.data = "holder", "/db"
	for file, want := range map[string]string{
		"/db": "holder:/disk/mounted/here/data", "/db/log": "holder:/disk/mounted/here/data/log", "/db2": "node:/db2",
	} {
		if id, inside := n.locate(file); id+":"+inside != want {
			t.Errorf("%s is at %s:%s, want %s", file, id, inside, want)
		}
	}
}

func TestCheckFUSE(t *testing.T) {
	if cluster.ContainerHere() != "" {
		t.Skip("a container does not see the devices of the engine")
	}
	n, _ := scriptedNode(t, nil)
	missing := path.Join(t.TempDir(), "fuse")
	if err := n.cluster.runtime.checkFUSE(t.Context(), missing); err != nil {
		t.Errorf("as root: %v", err)
	}
	n, _ = scriptedNode(t, map[string]string{"info": `200 {"SecurityOptions":["name=rootless"]}`})
	if err := n.cluster.runtime.checkFUSE(t.Context(), missing); err == nil {
		t.Error("a rootless engine without the device was accepted")
	}
	write(t, "", missing)
	if err := n.cluster.runtime.checkFUSE(t.Context(), missing); err != nil {
		t.Errorf("with the device: %v", err)
	}
}

func TestFirstListening(t *testing.T) {
	folder := t.TempDir()
	stale, live := path.Join(folder, "stale"), path.Join(folder, "live")
	write(t, "", stale)
	if got := firstListening([]string{stale, live}); got != "unix:///var/run/docker.sock" {
		t.Errorf("without an engine: %s", got)
	}
	engine, err := net.Listen("unix", live)
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Close()
	if got := firstListening([]string{stale, live}); got != "unix://"+live {
		t.Errorf("got %s", got)
	}
}

func TestPodman_VolumeLabels(t *testing.T) {
	n, requests := scriptedNode(t, map[string]string{"create": "500 enough"})
	n.cluster.spec.FaultyDisks, n.cluster.spec.Dir = false, t.TempDir()
	_ = n.cluster.createNode(t.Context(), n)
	defer n.log.Close()
	if !strings.Contains(requests(), `create{"Driver":"local","Labels":{`) {
		t.Errorf("the volume was not created with its labels: %s", requests())
	}
}
