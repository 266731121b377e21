//go:build linux

package docker

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/internal/testenv"
)

// The engine gets the login that `docker login` stored. Without the command docker, the error says
// what to do instead.
func TestPull_Login(t *testing.T) {
	testenv.NeedProgram(t, "docker", "docker")
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		login, _ := base64.URLEncoding.DecodeString(r.Header.Get("X-Registry-Auth"))
		switch {
		case strings.HasSuffix(r.URL.Path, "/json"):
			http.Error(w, "no such image", http.StatusNotFound)
		case strings.HasSuffix(r.URL.Path, "/images/create") && !strings.Contains(string(login), "sesame"):
			http.Error(w, "access denied", http.StatusInternalServerError)
		default:
			_, _ = io.WriteString(w, "{}")
		}
	}))
	defer engine.Close()
	config := t.TempDir()
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	t.Setenv("DOCKER_CONFIG", config)
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	want := func(text string) {
		t.Helper()
		err := r.pullIfMissing(t.Context(), "registry.example/db:1", t.Logf)
		if !strings.Contains(fmt.Sprint(err), text) {
			t.Errorf("got %v, want %q", err, text)
		}
	}
	want("log in with `docker login`, or build it: Error response from daemon: access denied")
	write(t, fmt.Sprintf(`{"auths":{"registry.example":{"auth":%q}}}`,
		base64.StdEncoding.EncodeToString([]byte("ali:sesame"))), filepath.Join(config, "config.json"))
	want("<nil>")
	t.Setenv("PATH", "")
	want("pull it yourself if it needs a login")
}

// The command docker builds, on the same engine. Podman builds without it.
func TestBuild_Command(t *testing.T) {
	n, requests := scriptedNode(t, nil)
	r, folder := n.cluster.runtime, t.TempDir()
	script := "#!/bin/sh\nread -r line\necho \"$DOCKER_HOST $* $line: --chmod requires BuildKit\"\nexit 1\n"
	if err := os.WriteFile(filepath.Join(folder, "docker"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", folder)
	err := r.buildImage(t.Context(), "db:1", strings.NewReader("files\n"))
	for _, want := range []string{r.host() + " build ", "--tag db:1 ", " - files:", "plugin buildx"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	r.podman.Store(true)
	if err := r.buildImage(t.Context(), "db:1", strings.NewReader("files")); err != nil ||
		!strings.Contains(requests(), "buildfiles") {
		t.Errorf("with Podman: %v; the requests are %s", err, requests())
	}
}
