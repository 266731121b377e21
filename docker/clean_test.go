//go:build linux

package docker

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/system"
	"github.com/docker/docker/api/types/volume"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/cluster/mesh"
)

// writes reports whether the test node at the address can write a new file.
func writes(address string) (ok bool, state string) {
	request, err := http.NewRequest("PUT", "http://"+address+"/data/note", strings.NewReader("text"))
	if err != nil {
		return false, err.Error()
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false, err.Error()
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK, response.Status
}

// answers reports whether an HTTP server answers at the address.
func answers(address string) (ok bool, state string) {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return false, err.Error()
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(300 * time.Millisecond)); err != nil {
		return false, err.Error()
	}
	if _, err := conn.Write([]byte("GET / HTTP/1.0\r\n\r\n")); err != nil {
		return false, err.Error()
	}
	n, err := conn.Read(make([]byte, 100))
	if err != nil {
		return false, err.Error()
	}
	return n > 0, "it answers"
}

// TestClean_OnlyTheDead checks that Clean does not remove what belongs to other programs, to live
// runs, or to runs that may be starting.
func TestClean_OnlyTheDead(t *testing.T) {
	r := newIsolatedRuntime(t)
	spec, _ := testSpec(t, 1)
	live := startCluster(t, r, spec) // this also builds the image

	prefix := "decoy-" + spec.Run + "-"
	makeDecoys(t, r, prefix+"dead", live, map[string]string{r.label: "decoy"})
	makeDecoys(t, r, prefix+"stranger", live, map[string]string{"some": "label"})
	leaveNetwork(t, r, prefix+"starting")

	// Two cleans at the same time: neither may fail if the other one is faster.
	var logs [2]bytes.Buffer
	var removed [2][]cluster.Remains
	err := mesh.Together(
		func() (err error) { removed[0], err = r.Clean(t.Context(), &logs[0]); return err },
		func() (err error) { removed[1], err = r.Clean(t.Context(), &logs[1]); return err },
	)
	if err != nil {
		t.Fatal(err)
	}
	var decoys []string
	for _, remains := range slices.Concat(removed[0], removed[1]) {
		if remains.Run != "decoy" {
			t.Errorf("removed of run %s: %v", remains.Run, remains.What)
		}
		decoys = append(decoys, remains.What...)
	}
	slices.Sort(decoys)
	want := []string{"container " + prefix + "dead", "network " + prefix + "dead", "volume " + prefix + "dead"}
	if !slices.Equal(decoys, want) {
		t.Errorf("removed %v, want %v", decoys, want)
	}
	log := logs[0].String() + logs[1].String()
	lines := []string{"run " + prefix + "starting is not removed: it may still be starting", "run " + spec.Run +
		" is not removed: the agent in "}
	for _, thing := range want {
		lines = append(lines, "removed "+thing+" of run decoy\n")
	}
	for _, line := range lines {
		if !strings.Contains(log, line) {
			t.Errorf("the log lacks %q:\n%s", line, log)
		}
	}
	wantDecoys(t, r, prefix+"dead", false)
	wantDecoys(t, r, prefix+"stranger", true)
	if left := thingsOf(t, r, prefix+"starting"); len(left) != 1 {
		t.Errorf("a run that may be starting has %v", left)
	}
	if state, err := live.State(t.Context(), "n1"); err != nil || state != cluster.Running {
		t.Errorf("the live run's node is %v, %v", state, err)
	}
}

// A paused agent cannot report whether its controller is alive, so its run stays until the agent
// continues.
func TestClean_PausedAgent(t *testing.T) {
	r := newIsolatedRuntime(t)
	k := startController(t, r, controllerOrder{})
	k.await("the cluster", time.Minute, standing)
	if err := r.engine.ContainerPause(t.Context(), k.holder("n1")); err != nil {
		t.Fatal(err)
	}
	k.kill()
	if left := k.clean(); len(left) > 0 {
		t.Errorf("removed %v while an agent was paused", left)
	}
	if err := r.engine.ContainerUnpause(t.Context(), k.holder("n1")); err != nil {
		t.Fatal(err)
	}
	clustertest.Eventually(t, "the run is removed after the agent went on", time.Minute, func() (bool, string) {
		left := k.clean()
		// A network, and for each of the three nodes a holder, a container and a volume.
		return len(left) == 10, strings.Join(left, ", ")
	})
}

func TestWhyStarting(t *testing.T) {
	now := time.Now()
	engine := system.Info{SystemTime: now.Format(time.RFC3339Nano)}
	for age, want := range map[time.Duration]string{
		startTime - time.Minute: "it may still be starting; otherwise `schism clean` removes it in 1m0s",
		startTime + time.Second: "",
	} {
		if got := whyStarting(engine, now.Add(-age)); got != want {
			t.Errorf("after %v: %q, want %q", age, got, want)
		}
	}
	if whyStarting(system.Info{SystemTime: "?"}, now.Add(-24*time.Hour)) == "" {
		t.Error("a run of unknown age was taken for dead")
	}
}

// makeDecoys creates a stopped container, a volume and a network of this name, and removes them
// after the test.
func makeDecoys(t *testing.T, r *Runtime, name string, like *Cluster, labels map[string]string) {
	t.Helper()
	ctx := context.Background()
	seen, err := r.engine.ContainerInspect(ctx, like.nodes[0].container)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		// Errors do not matter, because the test may have removed these already.
		r.engine.ContainerRemove(ctx, name, removal)
		r.engine.VolumeRemove(ctx, name, true)
		r.engine.NetworkRemove(ctx, name)
	})
	config := &container.Config{Image: seen.Config.Image, Cmd: []string{binaryPath}, Labels: labels}
	if _, err := r.engine.ContainerCreate(ctx, config, nil, nil, nil, name); err != nil {
		t.Fatal(err)
	}
	if _, err := r.engine.VolumeCreate(ctx, volume.CreateOptions{Name: name, Labels: labels}); err != nil {
		t.Fatal(err)
	}
	if _, err := r.engine.NetworkCreate(ctx, name, network.CreateOptions{Driver: "bridge", Labels: labels}); err != nil {
		t.Fatal(err)
	}
}

func wantDecoys(t *testing.T, r *Runtime, name string, want bool) {
	t.Helper()
	_, containerErr := r.engine.ContainerInspect(t.Context(), name)
	_, volumeErr := r.engine.VolumeInspect(t.Context(), name)
	_, networkErr := r.engine.NetworkInspect(t.Context(), name, network.InspectOptions{})
	for what, err := range map[string]error{"container": containerErr, "volume": volumeErr, "network": networkErr} {
		if there := err == nil; there != want {
			t.Errorf("%s %s: there %v, want %v (%v)", what, name, there, want, err)
		}
	}
}

// A disk that can fail needs a volume before its agent runs. Other runs must not take this volume
// for a sign that the run has started and its agents are gone.
func TestClean_DiskBeforeAgent(t *testing.T) {
	r := newIsolatedRuntime(t)
	spec, _ := testSpec(t, 1)
	c := newCluster(r, spec)
	t.Cleanup(func() {
		if err := c.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	if err := c.createNetwork(t.Context(), c.name(""), network.CreateOptions{Driver: "bridge"}); err != nil {
		t.Fatal(err)
	}
	if err := c.nodes[0].prepareDisk(t.Context(), &container.HostConfig{}); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	if removed, err := r.Clean(t.Context(), &log); err != nil || len(removed) > 0 {
		t.Errorf("removed %v of a run that is starting, %v: %s", removed, err, log.String())
	}
}
