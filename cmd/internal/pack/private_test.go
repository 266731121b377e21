package pack

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/history"
	"schism/internal/testenv"
	"schism/scenario"
)

// enter makes a folder with these files the current one. Only the owner may read a file whose
// content is "private".
func enter(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		mode := fs.FileMode(0o644)
		if text == "private" {
			mode = 0o600
		}
		err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), mode))
		if err != nil {
			t.Fatal(err)
		}
	}
}

func gatherHere(t *testing.T, text string, with ...string) *needed {
	t.Helper()
	here, _ := os.Getwd()
	text = "name: db\n" + strings.ReplaceAll(text, "HERE", here)
	file := filepath.Join(t.TempDir(), "db.yaml")
	err := os.WriteFile(file, []byte(text), 0o644)
	s, loading := scenario.LoadRecorded(file)
	if err = errors.Join(err, loading); err != nil {
		t.Fatal(err)
	}
	n, err := gather([]byte(text), s, Options{With: with})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func expectFiles(t *testing.T, n *needed, folder, want string) {
	t.Helper()
	got := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(n.files)), " "), folder+"/", "")
	if got != want {
		t.Errorf("got  %s\nwant %s\nwarnings: %q", got, want, n.warnings)
	}
}

func command(t *testing.T, words ...string) {
	t.Helper()
	out, err := exec.Command(testenv.NeedProgram(t, "tools", words[0]), words[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", words, err, out)
	}
}

func TestGather_PrivateFiles(t *testing.T) {
	t.Setenv("SCHISM_TEST_TOKEN", "made-up-token")
	enter(t, map[string]string{
		"main.go": "// It reads login.txt and local.json.", "login.txt": "private", "local.json": "", "sub/lib.go": "",
		".gitignore": "*.json\nout/", "sub/more.json": "", "out/a": "", ".npmrc": "", "sub/trust.jks": "",
		"a.pem": "-----BEGIN EC PRIVATE KEY-----", "start.sh": "TOKEN=made-up-token",
	})
	command(t, "git", "init", "-q")
	client := func(exec string) string {
		return `client: {dir: HERE, env: {T: "${SCHISM_TEST_TOKEN}"}, exec: ` + exec + "}"
	}
	n := gatherHere(t, client("go run ."))
	expectFiles(t, n, "client", ".gitignore main.go sub/lib.go")
	if len(n.warnings) != 8 {
		t.Errorf("not each of 8 files and folders has a warning: %q", n.warnings)
	}
	expectFiles(t, gatherHere(t, client("go run ."), "login.txt", "out"), "client",
		".gitignore login.txt main.go out/a sub/lib.go")
	expectFiles(t, gatherHere(t, client("go run main.go -key a.pem")), "client", "a.pem main.go")
	expectFiles(t, gatherHere(t, client("go run main.go"), "local.json"), "client", "local.json main.go")
	expectFiles(t, gatherHere(t, client(`[sed, 's/a.*/b/;s,(./),,']`)), "client", ".keep")
}

// A server refuses a key that others may read.
func TestPack_KeepsModes(t *testing.T) {
	enter(t, map[string]string{
		"compose.yml": `services: {db: {build: src, expose: [1], volumes: ["./shared:/shared:ro"]}}`, "shared": "private",
		"src/Dockerfile": "COPY out/db /", "src/out/db": "", "src/token": "private", "src/notes": "",
		".gitignore": "out\nnotes",
	})
	command(t, "git", "init", "-q")
	const stack = "cluster: {compose: HERE/compose.yml, nodes: [db]}\nclient: {driver: raft-kv}"
	expectFiles(t, gatherHere(t, stack), "stack", "compose.yml shared src/Dockerfile src/out/db")
	p := &Pack{dir: history.RunDir(t.TempDir()), modes: make(map[string]fs.FileMode)}
	var archive bytes.Buffer
	if err := errors.Join(p.copyNeeded(gatherHere(t, stack, "src/token")), p.list(), p.Write(&archive)); err != nil {
		t.Fatal(err)
	}
	unzipped, err := gzip.NewReader(&archive)
	if err != nil {
		t.Fatal(err)
	}
	var private []string
	in := tar.NewReader(unzipped)
	for h, err := in.Next(); err == nil; h, err = in.Next() {
		if h.Mode == 0o600 {
			private = append(private, h.Name)
		}
	}
	if !slices.Equal(private, []string{"stack/shared", "stack/src/token"}) || len(p.Warnings) != 2 {
		t.Errorf("these have the mode 0600: %q; warnings: %q", private, p.Warnings)
	}
}

func TestGather_SourceOfBuiltClient(t *testing.T) {
	enter(t, map[string]string{
		"src/go.mod": "module example.test/db\n", "src/wire/wire.go": "package wire", "src/server/main.go": "package main",
		"src/cmd/c/main.go": "package main\nimport _ \"example.test/db/wire\"\nfunc main() {}",
		"native":            "\x00", "native.c": `#include "native.h"`, "native.h": "", "unknown": "\x00",
	})
	command(t, "go", "build", "-C", "src", "-buildvcs=false", "-o", "../built", "./cmd/c")
	command(t, "chmod", "+x", "native", "unknown")
	expectFiles(t, gatherHere(t, "client: {dir: HERE, exec: ./built}"), "client",
		"built src/cmd/c/main.go src/go.mod src/wire/wire.go")
	expectFiles(t, gatherHere(t, "client: {dir: HERE, exec: ./native}"), "client", "native native.c native.h")
	n := gatherHere(t, "client: {dir: HERE, exec: ./unknown}")
	if len(n.warnings) != 1 || !strings.Contains(n.warnings[0], "cannot find the source") {
		t.Errorf("warnings: %q", n.warnings)
	}
}

func TestGather_FilesOfRequests(t *testing.T) {
	enter(t, map[string]string{"ca.pem": "", "api/kv/kv.proto": `import "types/pair.proto";`, "api/types/pair.proto": "",
		"api/other.proto": ""})
	n := gatherHere(t, `cluster: {binary: db, ports: [client], leader: {grpc: Status, tls: {ca: HERE/ca.pem}}}
client: {proto: [HERE/api/kv/kv.proto], read: {grpc: Get, absent: 5}, write: {grpc: Put, ok: OK}}`)
	expectFiles(t, n, "proto", "kv/kv.proto types/pair.proto tls/ca.pem")
	if text := string(n.scenario); !strings.Contains(text, "[./proto/kv/kv.proto]") || !strings.Contains(text, "./tls/") {
		t.Errorf("the scenario is\n%s", text)
	}
}
