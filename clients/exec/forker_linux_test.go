package exec_test

import (
	"net/http/httptest"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"schism/clients"
	"schism/clients/exec"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/internal/testenv"
	"schism/workload"
)

// loads is a module that notes each time it is loaded.
const loads = "print('noise', file=__import__('sys').stderr)\nwith open('loads', 'a') as f: f.write(__name__[0])\n"

// counting is the rest of a script. It counts its requests in its answers, and exits at a write.
const counting = `
assert __name__ == "__main__" and sys.argv == ["client.py", "one"] and os.path.isfile(__file__)
assert sys.dont_write_bytecode
with open("pids", "a") as f: print(os.getpid(), os.getppid(), file=f)
for count, line in enumerate(sys.stdin, 1):
    if "write" in line: sys.exit("it cannot write")
    print(json.dumps({"id": json.loads(line)["id"], "type": "ok", "value": count}), flush=True)
`

// Programs in Python share the libraries at the top of their script, if a fork leaves them intact.
func TestForker(t *testing.T) {
	testenv.NeedProgram(t, "python", "python3")
	for name, c := range map[string]struct{ top, library, want string }{
		"a library":               {"import library", "", "l"},
		"after a docstring":       {"'Text.'\nfrom library import f", "", "l"},
		"a module of the user":    {"import mine\nimport library", "", "mlmlml"},
		"after another statement": {"ready = True\nimport library", "", "lll"},
		"one with an open file":   {"import library", "kept = open('loads')", "llll"},
		"one with a thread": {"import library",
			"import threading\nthreading.Thread(target=threading.Event().wait, daemon=True).start()", "llll"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("PYTHONUSERBASE", filepath.Join(dir, "user"))
			site, _ := osexec.Command("python3", "-m", "site", "--user-site").Output() // it fails in a venv, but prints
			t.Setenv("PYTHONPATH", strings.TrimSpace(string(site)))
			if err := os.MkdirAll(os.Getenv("PYTHONPATH"), 0o755); err != nil {
				t.Fatal(err)
			}
			for path, text := range map[string]string{
				filepath.Join(os.Getenv("PYTHONPATH"), "library.py"): loads + c.library,
				filepath.Join(dir, "mine.py"):                        loads,
				filepath.Join(dir, "client.py"):                      c.top + "\nimport json, os, sys" + counting,
			} {
				if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			d := &exec.Driver{Exec: exec.Command{"python3", "-B", "client.py", "one"}, Dir: dir}
			s, err := d.Start(clients.Run{Report: func(i cluster.Incident) { t.Error(i) }})
			if err != nil {
				t.Fatal(err)
			}
			var client workload.Client
			for range 3 {
				client = s.Dial(clustertest.Server(noStore))
				if a := client.Do(t.Context(), workload.Op{F: history.Read, Key: "x"}); string(a.Value) != "2" {
					t.Errorf("the second request of a program has the answer %+v", a)
				}
			}
			a := client.Do(t.Context(), workload.Op{F: history.Write, Key: "x", Value: history.Encode(1)})
			if a.Kind != history.Info || !strings.HasSuffix(a.Error, "exit status 1: it cannot write") {
				t.Errorf("a program that exits has the answer %+v", a)
			}
			s.Close()
			if got, _ := os.ReadFile(filepath.Join(dir, "loads")); string(got) != c.want {
				t.Errorf("the modules were loaded as %q, want %q", got, c.want)
			}
			started, _ := os.ReadFile(filepath.Join(dir, "pids"))
			for pid := range strings.FieldsSeq(string(started)) {
				if _, err := os.Stat("/proc/" + pid); err == nil && pid != strconv.Itoa(os.Getpid()) {
					t.Errorf("the process %s is left", pid)
				}
			}
		})
	}
}

// BenchmarkStart starts the example in Python until it has connected, and ends it. With env,
// no program is forked.
func BenchmarkStart(b *testing.B) {
	testenv.NeedProgram(b, "python", "python3")
	server := httptest.NewServer(nil)
	defer server.Close()
	path, err := osexec.Command("python3", "-c", "import sys; print(sys.executable, end='')").Output() // no shim
	if err != nil {
		b.Fatal(err)
	}
	for name, command := range map[string]exec.Command{
		"forked": {string(path), "client.py"}, "alone": {"env", string(path), "client.py"},
	} {
		b.Run(name, func(b *testing.B) {
			s, err := (&exec.Driver{Exec: command, Dir: examples}).Start(clients.Run{})
			if err != nil {
				b.Fatal(err)
			}
			defer s.Close()
			for b.Loop() {
				client := s.Dial(clustertest.Server(server.Listener.Addr().String()))
				workload.Prepare(b.Context(), client)
				client.Close()
			}
		})
	}
}
