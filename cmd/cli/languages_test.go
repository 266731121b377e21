package cli

import (
	"cmp"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/clients"
	"schism/clients/exec"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/cluster/process"
	"schism/history"
	"schism/internal/testenv"
	"schism/systems/raftkv"
	"schism/workload"
)

// Each client program passes `schism client check` at a node of the bundled store, and says the
// right thing when its server does not answer as usual.
func TestLanguages(t *testing.T) {
	clustertest.Parallel(t)
	schism := testenv.Schism(t)
	address := startNode(t, schism)
	for _, l := range languages() {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			folder := build(t, l)
			for _, workload := range []string{"register", "set", "counter", "queue"} {
				check := osexec.Command(schism, "client", "check", l.exec, "--workload", workload, "--addr", address,
					"--timeout", "1m")
				check.Dir = folder
				if out, err := check.CombinedOutput(); err != nil {
					t.Errorf("%s: %v\n%s", workload, err, out)
				}
			}
			meetErrors(t, l, folder)
		})
	}
}

// docs/clients.md says how to build and start each program.
func TestDocs_ShowLanguages(t *testing.T) {
	page, err := os.ReadFile("../../docs/clients.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range languages() {
		build := "–"
		if l.build != "" {
			build = "`" + l.build + "`"
		}
		row := "| " + strings.Join([]string{
			"`" + l.name + "`", "`" + strings.Join(l.files, "`, `") + "`", l.needs, build, "`" + l.exec + "`",
		}, " | ") + " |"
		if !strings.Contains(string(page), row) {
			t.Errorf("docs/clients.md lacks the row\n%s", row)
		}
	}
}

// startNode starts a node of the bundled store, and returns its address for clients.
func startNode(t *testing.T, schism string) string {
	t.Helper()
	spec := clustertest.Spec(t, raftkv.New().Program(schism))
	spec.Nodes = cluster.Names(1)
	c, err := process.Runtime{Temp: t.TempDir()}.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return c.Address("n1", cluster.ClientPort)
}

// build writes the program into a folder, and builds it. The test needs its language.
func build(t *testing.T, l language) (folder string) {
	t.Helper()
	folder = t.TempDir()
	for _, command := range []string{l.build, l.exec} {
		if name, _, _ := strings.Cut(command, " "); name != "" && !strings.Contains(name, "/") {
			testenv.NeedProgram(t, l.name, name)
		}
	}
	write := func(name string, content []byte) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range l.files {
		content, err := l.read(file)
		if err != nil {
			t.Fatal(err)
		}
		write(file, content)
	}
	switch l.name {
	case "java":
		jar, err := os.ReadFile("/usr/share/java/gson.jar") // from Debian's libgoogle-gson-java
		testenv.Need(t, "java", err)
		write("gson.jar", jar)
	case "rust":
		// .ci/run unpacks the packages into a folder of its own.
		crates := cmp.Or(os.Getenv("SCHISM_CRATES"), "/usr/share/cargo/registry")
		_, err := os.Stat(crates) // from Debian's librust-serde-json-dev and librust-ureq-dev
		testenv.Need(t, "rust", err)
		if err := os.Mkdir(filepath.Join(folder, ".cargo"), 0o755); err != nil {
			t.Fatal(err)
		}
		write(".cargo/config.toml", []byte("[source]\ncrates-io.replace-with = 'debian'\ndebian.directory = '"+crates+"'\n"))
	}
	if l.build != "" {
		build := osexec.Command("sh", "-c", l.build)
		build.Dir = folder
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", l.build, err, out)
		}
	}
	return folder
}

// moods are how a server may answer a write, with what the client then knows about it.
var moods = []struct {
	name   string
	answer http.HandlerFunc
	want   history.Kind
}{
	{"serves", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"ok":true}`) }, history.OK},
	{"refuses", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusConflict)
		io.WriteString(w, `{"ok":false,"error":"mismatch"}`)
	}, history.Fail},
	{"has no leader", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		io.WriteString(w, `{"ok":false,"error":"no leader"}`)
	}, history.Info},
	{"is another program", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "<html>") }, history.Info},
	{"dies", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, history.Info},
	{"is silent", func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // only then the end of the connection ends the context
		<-r.Context().Done()
	}, history.Info},
}

// meetErrors lets a program write to a server that is not there, and then to one in each mood.
func meetErrors(t *testing.T, l language, folder string) {
	t.Helper()
	command, err := exec.Split(l.exec)
	if err != nil {
		t.Fatal(err)
	}
	session, err := clients.Start(&exec.Driver{Exec: command, Dir: folder}, clients.Run{
		Dir: t.TempDir(), Report: func(i cluster.Incident) { t.Error(i.What) },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	listener, err := net.Listen("tcp", "127.0.8.1:0") // no other test takes this port meanwhile
	if err != nil {
		listener, err = net.Listen("tcp", "127.0.0.1:0") // not every machine has a 127.0.8.1
	}
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	listener.Close()
	client := session.Dial(clustertest.Server(address))
	defer client.Close()
	write := func(within time.Duration) workload.Answer {
		workload.Prepare(t.Context(), client)
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		return client.Do(ctx, workload.Op{F: history.Write, Key: "x", Value: history.Int(1)})
	}
	if a := write(time.Minute); a.Kind != history.Fail || !strings.Contains(a.Error, "not sent: open") {
		t.Errorf("without a server: %+v", a)
	}
	var mood atomic.Int64
	server := http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		moods[mood.Load()].answer(w, r)
	})}
	if listener, err = net.Listen("tcp", address); err != nil {
		t.Fatal(err)
	}
	go server.Serve(listener)
	defer server.Close()
	for i, m := range moods {
		mood.Store(int64(i))
		within := time.Minute
		if m.name == "is silent" {
			within = time.Second
		}
		if a := write(within); a.Kind != m.want {
			t.Errorf("the server %s: %+v, want %s", m.name, a, m.want)
		}
		if spent := client.(workload.Spared).Spent(); spent != (m.name == "is silent") {
			t.Errorf("the server %s: the program must be replaced: %v", m.name, spent)
		}
		mood.Store(0)
		if a := write(time.Minute); a.Kind != history.OK {
			t.Errorf("after the server %s: %+v", m.name, a)
		}
	}
}
