package recording

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cavaliergopher/cpio"

	"schism/internal/testenv"
	"schism/scenario"
)

// gathered writes files into a new current folder, and returns what a machine gets for db.yaml.
func gathered(t *testing.T, o Options, files map[string]string) (*Recorder, *gatherer, []byte) {
	t.Helper()
	testenv.NeedProgram(t, "linux", "nsenter")
	folder, _ := filepath.EvalSymlinks(t.TempDir())
	t.Chdir(folder)
	for name, text := range files {
		err := os.MkdirAll(filepath.Dir(name), 0o755)
		if target, isLink := strings.CutPrefix(text, "-> "); err == nil && isLink {
			err = os.Symlink(target, name)
		} else if err == nil {
			err = os.WriteFile(name, []byte(text), 0o755)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := scenario.Load("db.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var archive bytes.Buffer
	r, g := new(Recorder), &gatherer{root: newRoot(&archive), ctx: t.Context(), seen: make(map[string]bool)}
	r.job.Dir = folder
	o.Binary, _ = filepath.EvalSymlinks("/bin/sh")
	if err := r.fill(g, s, o); err != nil || g.err != nil || g.out.Close() != nil {
		t.Fatal(err, g.err)
	}
	return r, g, archive.Bytes()
}

func want(t *testing.T, g *gatherer, has bool, names ...string) {
	t.Helper()
	for _, name := range names {
		path, err := exec.LookPath(name)
		if err != nil {
			path = name
		}
		if path, _ = filepath.Abs(path); g.has[g.resolve(path)] != has {
			t.Errorf("the machine has %s: %v", name, !has)
		}
	}
}

const requests = "workload: {keys: 1}\n" +
	"client: {read: {send: get, absent: none}, write: {send: 'set {{.Value}}', ok: x}}"

func TestGather_Script(t *testing.T) {
	t.Setenv("SCHISM_TEST_TOKEN", "open-sesame")
	t.Setenv("SCHISM_TEST_OTHER", "private")
	r, g, archive := gathered(t, Options{With: []string{"extra"}}, map[string]string{
		"db.yaml": "name: db\ndescription: notes.txt\ncluster: {binary: ./current/node.sh, ports: [client], command: x," +
			" env: {TOKEN: '${SCHISM_TEST_TOKEN}'}}\n" + requests,
		"current": "-> v2",
		"v2/node.sh": "#!/usr/bin/env bash\n# see notes.txt and tail\nHERE=$(dirname $0)\n" +
			"cat /etc/shadow /proc/version | timeout 5 sort\nexec $HERE/server --config \"$HERE/etc/db.conf\"\n",
		"v2/server": "#!/bin/sh\n", "v2/etc/db.conf": "include more.conf\n", "v2/etc/more.conf": "", "v2/notes.txt": "",
		"notes.txt": "", "extra/a/data.txt": "../../notes.txt", "extra/.git/config": "",
	})
	want(t, g, true, "current/node.sh", "v2/server", "v2/etc/more.conf", "extra/a/data.txt", "env", "bash", "dirname",
		"cat", "timeout", "sort")
	want(t, g, false, "notes.txt", "v2/notes.txt", "extra/.git", "tail", "/etc/shadow", "/proc/version")
	env := strings.Join(r.job.Env, " ")
	if !strings.Contains(env, "TOKEN=open-sesame") || strings.Contains(env, "OTHER") {
		t.Errorf("its environment is %s", env)
	}

	// Linux creates no folder by itself, and a debugger must not follow a link to the host.
	folders := []string{"."}
	for files := cpio.NewReader(bytes.NewReader(archive)); ; {
		h, err := files.Next()
		if err == io.EOF {
			break
		} else if err != nil || !slices.Contains(folders, filepath.Dir(h.Name)) {
			t.Fatalf("%+v comes before its folder: %v", h, err)
		} else if h.Mode.IsDir() {
			folders = append(folders, h.Name)
		}
	}
	unpacked, _ := filepath.EvalSymlinks(t.TempDir())
	if err := os.WriteFile(rootFile, archive, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := unpackRoot(rootFile, unpacked); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{g.loader, "/bin/sh", r.job.Dir + "/current/server"} {
		if real, err := filepath.EvalSymlinks(unpacked + path); err != nil || !strings.HasPrefix(real, unpacked) {
			t.Errorf("%s leads to %s: %v", path, real, err)
		}
	}
}

func TestGather_Python(t *testing.T) {
	testenv.NeedProgram(t, "python", "python3")
	installed := t.TempDir()
	t.Setenv("PYTHONPATH", installed)
	for name, text := range map[string]string{"driver.py": "from wire import x", "wire.py": "", "unused.py": ""} {
		if err := os.WriteFile(filepath.Join(installed, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	_, g, _ := gathered(t, Options{}, map[string]string{
		"db.yaml":             "name: db\nclient: {exec: [python3, my client.py]}\n",
		"my client.py":        "import json, helpers\n",
		"helpers/__init__.py": "def f():\n    import driver\n", "other.py": "",
	})
	json, err := exec.Command("python3", "-c", "import json; print(json.__file__, end='')").Output()
	if err != nil {
		t.Fatal(err)
	}
	want(t, g, true, "python3", "my client.py", "helpers/__init__.py", installed+"/wire.py", string(json))
	want(t, g, false, "other.py", installed+"/unused.py")
}

// The machine has the current folder anyway, but only as an empty one.
func TestGather_CurrentFolder(t *testing.T) {
	_, g, _ := gathered(t, Options{With: []string{"."}},
		map[string]string{"db.yaml": "name: db", "a/b": "", "a/up": "-> .."})
	want(t, g, true, "a/b")
}

func TestRoot_TooLarge(t *testing.T) {
	r := newRoot(io.Discard)
	r.put(cpio.Header{Name: "/data/big", Size: mostBytes + 1}, nil)
	if r.err == nil || !strings.Contains(r.err.Error(), "exceed 1GiB at /data/big") {
		t.Error(r.err)
	}
}
