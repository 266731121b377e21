package testenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A test that runs a program passes from the cache only while the program stays the same.
func TestBuild_NoCachedPassAfterChange(t *testing.T) {
	module := t.TempDir()
	written := time.Now().Add(-time.Hour) // go test caches nothing that depends on brand-new files
	write := func(name, content string) {
		t.Helper()
		name = filepath.Join(module, name)
		written = written.Add(time.Second)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(name, written, written); err != nil {
			t.Fatal(err)
		}
	}
	want := func(result string) {
		t.Helper()
		test := exec.Command("go", "test", "-vet=off", "./testenv")
		test.Dir, test.Env = module, append(os.Environ(), "GOFLAGS=")
		if out, _ := test.CombinedOutput(); !strings.Contains(string(out), result) {
			t.Fatalf("go test does not say %q:\n%s", result, out)
		}
	}
	source, err := os.ReadFile("build.go")
	if err != nil {
		t.Fatal(err)
	}
	write("go.mod", "module m\ngo 1.26\n")
	write("testenv/build.go", string(source))
	write("testenv/node_test.go", `package testenv
import ("os/exec"; "testing")
func TestNode(t *testing.T) { if exec.Command(Build(t, "m/node")).Run() != nil { t.Fatal("the node broke") } }`)
	write("node/main.go", `package main; import "m/kv"; func main() { kv.Serve() }`)
	write("kv/kv.go", `package kv; func Serve() {}`)
	want("ok")
	want("(cached)")
	write("kv/kv.go", `package kv; func Serve() { panic(1) }`)
	want("the node broke")
}
