//go:build linux

package docker

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/containerd/errdefs"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/internal/testenv"
)

// entrypoint does the same as those of official database images: as root it gives the data to the
// program's user, and then runs the program as this user.
const entrypoint = `#!/bin/sh
set -e
if [ "$(id -u)" = 0 ]; then
	chown 4711:4711 /var/lib/store
	exec setpriv --reuid=4711 --regid=4711 --clear-groups /bin/sh "$0" "$@"
fi
echo "entrypoint: user $(id -u), $FROM_IMAGE, $1"
exec "$@"
`

// userImage builds an image with programs of this machine, and one volume.
func userImage(t *testing.T, r *Runtime) string {
	t.Helper()
	files := []file{
		{path: "/Dockerfile", data: []byte(`FROM scratch
COPY root /
ENV PATH=/bin FROM_IMAGE=from-image
VOLUME /var/lib/store
EXPOSE 6379
ENTRYPOINT ["/bin/sh", "/entrypoint.sh"]
CMD ["testnode"]
`)},
		{path: "/root/home", isDir: true},
		{path: "/root/entrypoint.sh", data: []byte(entrypoint)},
	}
	programs := map[string]string{"testnode": testenv.Build(t, nodeProgram)}
	for _, name := range []string{"sh", "id", "chown", "setpriv"} {
		programs[name] = testenv.NeedProgram(t, "tools", name)
	}
	for name, program := range programs {
		libraries, err := sharedLibraries(t.Context(), program)
		if err != nil {
			t.Fatal(err)
		}
		for _, library := range libraries {
			files = append(files, file{path: "/root" + library.path, from: library.from})
		}
		files = append(files, file{path: "/root/bin/" + name, from: program})
	}
	image, err := r.ensureImage(t.Context(), "schism/test", files, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	return image
}

// TestImage_EntrypointChangesUser runs an image as its author intended, and applies the usual
// faults to it.
func TestImage_EntrypointChangesUser(t *testing.T) {
	r := newRuntime(t)
	spec, incidents := testSpec(t, 2)
	args := spec.Program.Args
	spec.Program = cluster.Program{
		Image: userImage(t, r),
		Ports: []cluster.Port{{Name: "peer", Peer: true}, {Name: "client", Number: 6379}},
		Args:  func(v cluster.View) []string { return append([]string{"testnode"}, args(v)...) },
		Env:   func(v cluster.View) []string { return []string{"WORD=" + v.Node} },
		Files: func(v cluster.View) map[string]string {
			return map[string]string{"greeting": "hello " + v.Node, "/etc/store/store.conf": "a setting"}
		},
		Ready: cluster.Readiness{Command: []string{"id", "-u"}},
	}
	c := startCluster(t, r, spec)
	n1, n2 := clustertest.At(c, "n1"), clustertest.At(c, "n2")
	n1.AwaitUp(t)
	n2.AwaitUp(t)
	if address := c.Address("n2", "client"); !strings.HasSuffix(address, ":6379") {
		t.Errorf("the client port of n2 is at %s", address)
	}
	run := func(command ...string) string {
		t.Helper()
		output, err := c.Exec(t.Context(), "n2", command)
		if err != nil {
			t.Error(err)
		}
		return output
	}
	got := run("sh", "-c", "echo $WORD $FROM_IMAGE; read line < /etc/store/store.conf || echo $line")
	if got != "n2 from-image\na setting\n" {
		t.Errorf("environment and file of n2: %q", got)
	}

	n2.Write(t, "note", "kept") // as user 4711, in a directory that belonged to root
	workFaults(t, c, n1, n2)
	if got := n2.Read(t, "note") + n2.Read(t, "greeting"); got != "kepthello n2" {
		t.Errorf("n2 reads %q after its restart", got)
	}
	if names, err := c.ListFiles(t.Context(), "n2"); err == nil {
		t.Errorf("the disk of a running node was listed: %v", names)
	}
	log, err := os.ReadFile(filepath.Join(spec.Dir, "nodes", "n2", "n2.log"))
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(string(log), "entrypoint: user 4711, from-image, testnode"); got != 2 {
		t.Errorf("the entrypoint ran %d times as its user, want 2; the log:\n%s", got, log)
	}
	wantNoVolumes(t, c, 2)
	if len(incidents) > 0 {
		t.Errorf("incident: %+v", <-incidents)
	}
}

// TestModule_Compiled runs a program that was compiled because no registry has its image.
func TestModule_Compiled(t *testing.T) {
	r := newRuntime(t)
	spec, _ := testSpec(t, 1)
	version := cluster.Version(fmt.Sprintf("0.0.0-test.%d", os.Getpid()))
	m := cluster.Module{Command: "testnode", Package: "example.com/testnode", Version: version}
	compiled, _ := m.Compiled(runtime.GOARCH)
	if err := os.MkdirAll(filepath.Dir(compiled), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(spec.Program.Binary, compiled); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.Remove(compiled) })
	args := spec.Program.Args
	spec.Program.Binary, spec.Program.Image, spec.Program.Module = "", "example.invalid/testnode:1.2.3", m
	spec.Program.Args = func(v cluster.View) []string { return append([]string{"testnode"}, args(v)...) }
	clustertest.At(startCluster(t, r, spec), "n1").AwaitUp(t)
}

// wantNoVolumes closes the cluster, and fails unless all of its volumes are gone, including those
// that the image declares.
func wantNoVolumes(t *testing.T, c *Cluster, had int) {
	t.Helper()
	var names []string
	for _, n := range c.nodes {
		seen, err := c.runtime.engine.ContainerInspect(t.Context(), n.container)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range seen.Mounts {
			names = append(names, m.Name)
		}
	}
	if len(names) != had {
		t.Errorf("the cluster has the volumes %v, want %d", names, had)
	}
	closeCluster(t, c)
	for _, name := range names {
		if _, err := c.runtime.engine.VolumeInspect(t.Context(), name); !errdefs.IsNotFound(err) {
			t.Errorf("volume %s after Close: %v", name, err)
		}
	}
}

// workFaults cuts off, impairs, pauses and kills n2. Its address and its cuts stay.
func workFaults(t *testing.T, c *Cluster, n1, n2 *clustertest.Node) {
	t.Helper()
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const silence = 500 * time.Millisecond
	link := cluster.Link{From: "n1", To: "n2"}
	must(c.SetCuts(ctx, []cluster.Link{link}))
	if r := n1.Ask(t, "n2", "cut", silence); r.Failure != "timeout" {
		t.Errorf("over a cut link came %+v", r)
	}
	address := c.Address("n2", "client")
	must(c.KillNode(ctx, "n2"))
	must(c.StartNode(ctx, "n2"))
	n2.AwaitUp(t)
	if got := c.Address("n2", "client"); got != address {
		t.Errorf("n2 was at %s and is at %s", address, got)
	}
	if r := n1.Ask(t, "n2", "still cut", silence); r.Failure != "timeout" {
		t.Errorf("over a cut link came %+v after the restart", r)
	}
	must(c.SetCuts(ctx, nil))
	must(c.PauseNode(ctx, "n2"))
	if state, err := c.State(ctx, "n2"); err != nil || state != cluster.Paused {
		t.Errorf("a paused node is %s, %v", state, err)
	}
	if r := n1.Ask(t, "n2", "asleep", silence); r.Failure != "timeout" {
		t.Errorf("from a paused node came %+v", r)
	}
	must(c.ResumeNode(ctx, "n2"))
	must(c.Impair(ctx, map[cluster.Link]cluster.Impairment{link: {Loss: 1}}))
	if r := n1.Ask(t, "n2", "lost", silence); r.Failure != "timeout" {
		t.Errorf("over a link that loses everything came %+v", r)
	}
	must(c.Impair(ctx, nil))
	clustertest.Eventually(t, "n2 answers n1", 20*time.Second, func() (bool, string) {
		r := n1.Ask(t, "n2", "hello", time.Second)
		return r.Answer == "n2 hello", r.Failure
	})
}

// TestImage_Build builds the image from a folder. Scripts in it stay executable.
func TestImage_Build(t *testing.T) {
	r := newRuntime(t)
	spec, _ := testSpec(t, 1)
	spec.Program.Binary = ""
	spec.Program.Build = fstest.MapFS{
		"Dockerfile": {Data: []byte("FROM " + userImage(t, r) + "\nCOPY scripts /scripts\nENTRYPOINT " +
			"[\"/scripts/run.sh\"]\n")},
		"scripts/run.sh":   {Data: []byte("#!/bin/sh\n. /scripts/greeting\nexec testnode \"$@\"\n"), Mode: 0o755},
		"scripts/greeting": {Data: []byte("echo built from a folder\n"), Mode: 0o644},
	}
	c, err := r.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	defer closeCluster(t, c)
	log, err := os.ReadFile(filepath.Join(spec.Dir, "nodes", "n1", "n1.log"))
	if err != nil || !strings.Contains(string(log), "built from a folder") {
		t.Errorf("the log of n1 is %q, %v", log, err)
	}
}

func TestImage_Missing(t *testing.T) {
	r := newRuntime(t)
	spec, _ := testSpec(t, 1)
	spec.Program.Binary, spec.Program.Image = "", "schism/no-such-image:1"
	c, err := r.Start(t.Context(), spec)
	if err == nil {
		closeCluster(t, c)
		t.Fatal("Start succeeded without an image")
	}
	t.Log(err)
	if !strings.Contains(err.Error(), "has no image schism/no-such-image:1, and cannot pull it") {
		t.Errorf("the error does not say what to do: %v", err)
	}
}

// TestImage_OwnUser checks that files which schism places or changes in the data directory belong
// to the user of the image, who can write to them.
func TestImage_OwnUser(t *testing.T) {
	r := newRuntime(t)
	dockerfile := "FROM " + userImage(t, r) + `
RUN ["chown", "4711:4711", "/home"]
USER 4711
`
	files := []file{{path: "/Dockerfile", data: []byte(dockerfile)}}
	image, err := r.ensureImage(t.Context(), "schism/test", files, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := testSpec(t, 1)
	args := spec.Program.Args
	spec.Program = cluster.Program{
		Image: image,
		Data:  "/home",
		Ports: spec.Program.Ports,
		Args:  func(v cluster.View) []string { return append([]string{"testnode"}, args(v)...) },
		Files: func(cluster.View) map[string]string { return map[string]string{"conf/state": "first"} },
	}
	c := startCluster(t, r, spec)
	n1 := clustertest.At(c, "n1")
	command := []string{"sh", "-c", "cd /home/conf; read line < state || echo $line && echo second > state && id -u"}
	if got, err := c.Exec(t.Context(), "n1", command); err != nil || got != "first\n4711\n" {
		t.Errorf("the user of the image reads and writes %q, %v", got, err)
	}
	n1.Write(t, "note", "by the node")
	if err := c.KillNode(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	if err := c.WriteFile(t.Context(), "n1", "note", []byte("by schism")); err != nil {
		t.Fatal(err)
	}
	if err := c.StartNode(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	n1.AwaitUp(t)
	if got := n1.Read(t, "note"); got != "by schism" {
		t.Errorf("n1 reads %q", got)
	}
	n1.Write(t, "note", "by the node again")
	wantNoVolumes(t, c, 2) // one for the data, and one from the image
}

func TestProgram_LineByLine(t *testing.T) { clustertest.LineByLine(t, newRuntime(t)) }
