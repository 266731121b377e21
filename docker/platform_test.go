package docker

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// Without Go, a schism with shared libraries cannot get into a pod. The error has the cure.
func TestCheckStatic(t *testing.T) {
	const dynamic = "/bin/sh"
	if err := CheckStatic(dynamic); err != nil {
		t.Errorf("with Go and the source code: %v", err)
	}
	t.Setenv("PATH", t.TempDir())
	if err := CheckStatic(dynamic); err == nil || !strings.Contains(err.Error(), "CGO_ENABLED=0 go install") {
		t.Errorf("without Go: %v", err)
	}
}

// An engine of another platform gets the schism that a released program carries. Other programs
// stay what they are.
func TestForEngine(t *testing.T) {
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"Os":"linux","Arch":"vax"}`)
	}))
	defer engine.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, _ = zip.Write([]byte("schism for VAX"))
	_ = zip.Close()
	before := carried
	defer func() { carried = before }()
	carried = fstest.MapFS{carriedName("vax"): {Data: packed.Bytes()}}
	r, err := New(Options{AgentBinary: "/bin/schism"})
	if err != nil {
		t.Fatal(err)
	}
	got, err := r.forEngine(t.Context(), "/bin/schism", t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(got); err != nil || string(content) != "schism for VAX" {
		t.Errorf("%s has %q, %v", got, content, err)
	}
	if got, err := r.forEngine(t.Context(), "/bin/database", t.Logf); err != nil || got != "/bin/database" {
		t.Errorf("another program: %s, %v", got, err)
	}
}
