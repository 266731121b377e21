//go:build linux

package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/docker/docker/api/types/filters"

	"schism/cluster"
	"schism/history"
)

func TestTar_Deterministic(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "binary")
	if err := os.WriteFile(binary, []byte("code"), 0o600); err != nil {
		t.Fatal(err)
	}
	files := []file{
		{path: "/b", from: binary}, {path: "/data", isDir: true}, {path: "/a", link: "/b"}, {path: "/c/d", link: "/b"},
		{path: "/Dockerfile", data: []byte("FROM scratch")},
	}
	first := tarOf(t, files)
	later := time.Now().Add(time.Hour)
	if err := os.Chtimes(binary, later, later); err != nil {
		t.Fatal(err)
	}
	slices.Reverse(files)
	if !bytes.Equal(first, tarOf(t, files)) {
		t.Error("another order of files or another time of one makes another tar")
	}
	var listing []string
	for in := tar.NewReader(bytes.NewReader(first)); ; {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(in)
		if err != nil {
			t.Fatal(err)
		}
		listing = append(listing, fmt.Sprintf("%s %o %s%s", header.Name, header.Mode, header.Linkname, content))
	}
	want := []string{"Dockerfile 644 FROM scratch", "a 777 /b", "b 755 code", "c/ 755 ", "c/d 777 /b", "data/ 755 "}
	if !slices.Equal(listing, want) {
		t.Errorf("got %q, want %q", listing, want)
	}
}

func tarOf(t *testing.T, files []file) []byte {
	t.Helper()
	var out bytes.Buffer
	if err := writeTar(&out, files); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// The runs beside a Dockerfile would change the image with every run.
func TestFolder_Store(t *testing.T) {
	dir := t.TempDir()
	imageAfter := func(runs int) string {
		for range runs {
			if _, err := history.NewRunDir(filepath.Join(dir, "store"), "db", time.Now()); err != nil {
				t.Fatal(err)
			}
		}
		files, err := folder(os.DirFS(dir))
		if err != nil {
			t.Fatal(err)
		}
		name, err := contentName(systemImages, files)
		if err != nil {
			t.Fatal(err)
		}
		return name
	}
	if first, later := imageAfter(1), imageAfter(2); first != later {
		t.Errorf("two more runs have changed the image %s to %s", first, later)
	}
}

func TestFolder_Dockerignore(t *testing.T) {
	files := fstest.MapFS{
		"Dockerfile": {}, ".dockerignore": {Data: []byte("# runs\nstore\n*file\n!store/keep/*\n")}, "start.sh": {},
		"makefile":                {},
		"store/run/history.jsonl": {}, "store/keep/schema.sql": {},
	}
	found, err := folder(files)
	var names []string
	for _, f := range found {
		if !f.isDir {
			names = append(names, f.path)
		}
	}
	want := []string{"/.dockerignore", "/Dockerfile", "/start.sh", "/store/keep/schema.sql"}
	if err != nil || !slices.Equal(names, want) {
		t.Errorf("got %v, %v, want %v", names, err, want)
	}
}

func TestBuildProgress_Error(t *testing.T) {
	for answer, want := range map[string]string{
		`{"stream":"Step 1/2"}` + "\n" + `{"status":"done"}`: "",
		`{"stream":"\u001b[91mStep 1/2\n\u001b[0m"}` + "\n" +
			`{"error":"manifest gone"}`: "manifest gone; the last lines of the engine's output:\n    Step 1/2",
		`{"stream":"Step 1/2"}` + "\n" + `{"errorDetail":{"code":1,"message":"no space"}}`: "no space; the last lines of the " +
			"engine's output:\n    Step 1/2",
		`{"stream":"Step 1/2"}` + "\n" + `{"errorDetail":{"code":1}}`: "the engine reports an error without a text; the last " +
			"lines of the engine's output:\n    Step 1/2",
		`{"stream":`: "the engine's answer broke off: unexpected EOF",
	} {
		err := progress(io.NopCloser(strings.NewReader(answer)), nil)
		if got := fmt.Sprint(err); want == "" && err != nil || want != "" && got != want {
			t.Errorf("%s: %v, want %q", answer, err, want)
		}
	}
}

// TestEnsureImage_BuiltOnce also builds from a Dockerfile, as on machines without iptables. The
// base image is a local one, so that the test needs no registry.
func TestEnsureImage_BuiltOnce(t *testing.T) {
	r := newRuntime(t)
	var logged []string
	log := func(format string, args ...any) { logged = append(logged, fmt.Sprintf(format, args...)) }
	stamp := []byte(t.Name() + time.Now().String())
	base, err := r.ensureImage(t.Context(), "schism/test", []file{{path: "/stamp", data: stamp}}, log)
	if err != nil {
		t.Fatal(err)
	}
	files := []file{{path: "/Dockerfile", data: []byte("FROM " + base + "\nCOPY more /more\n")},
		{path: "/more", data: stamp}}
	beside := make(chan error) // another run needs the same image meanwhile
	go func() {
		_, err := r.ensureImage(t.Context(), "schism/test", files, log)
		beside <- err
	}()
	built, err := r.ensureImage(t.Context(), "schism/test", files, log)
	if err = errors.Join(err, <-beside); err != nil {
		t.Fatal(err)
	}
	if again, err := r.ensureImage(t.Context(), "schism/test", files, log); err != nil || again != built {
		t.Errorf("second time %q, %v; want %q", again, err, built)
	}
	if len(logged) != 2 {
		t.Errorf("two images were built with the words %q", logged)
	}
	seen, err := r.engine.ImageInspect(t.Context(), built)
	if err != nil || seen.Config.Labels[labelImage] != "image" {
		t.Errorf("inspect %s: %v, labels %v", built, err, seen.Config.Labels)
	}

	var cleaned bytes.Buffer
	// Remove only the images of this test: another run on this engine may be about to use the others.
	these := filters.NewArgs(filters.Arg("label", labelImage+"=image"), filters.Arg("reference", base),
		filters.Arg("reference", built))
	var two sync.WaitGroup // two people clean at the same time
	two.Go(func() {
		if err := r.removeImages(t.Context(), io.Discard, these); err != nil {
			t.Error(err)
		}
	})
	if err := r.removeImages(t.Context(), &cleaned, these); err != nil {
		t.Error(err)
	}
	two.Wait()
	for _, name := range []string{base, built} {
		if _, err := r.engine.ImageInspect(t.Context(), name); err == nil {
			t.Errorf("%s is left; the log says\n%s", name, cleaned.String())
		}
	}
}

func TestEnsureImage_BuildFails(t *testing.T) {
	r := newRuntime(t)
	files := []file{{path: "/Dockerfile", data: []byte("FROM schism/there-is-no-such:image\n")}}
	name, err := r.ensureImage(t.Context(), "schism/test", files, t.Logf)
	if err == nil || !strings.Contains(err.Error(), "there-is-no-such") {
		t.Errorf("got %q, %v", name, err)
	}
	t.Log(err)
}

// Some engines have locked up in such a way that they answered everything but questions about
// networks.
func TestAvailable_EngineHangs(t *testing.T) {
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/networks") {
			<-r.Context().Done()
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"Version":"20.10.24","ApiVersion":"1.41","Os":"linux"}`)
	}))
	defer engine.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if seen, err := r.Available(ctx); err == nil || !strings.Contains(err.Error(), "does not list its networks") {
		t.Errorf("got %q, %v", seen, err)
	}
}

// TestModuleImage_NoWay has neither a registry nor a compiler.
func TestModuleImage_NoWay(t *testing.T) {
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		status, why := http.StatusNotFound, "no such image"
		if strings.HasSuffix(r.URL.Path, "/images/create") {
			status, why = http.StatusInternalServerError, "no such host"
		}
		w.WriteHeader(status)
		_, _ = fmt.Fprintf(w, `{"message":%q}`, why)
	}))
	defer engine.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("PATH", "")
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	m := cluster.Module{Command: "tool", Package: "example.com/tool", Version: "1.2.3"}
	image, err := r.moduleImage(t.Context(), "tool:1.2.3", m, t.Logf)
	for _, want := range []string{"no image tool:1.2.3", "no such host", "cannot compile tool 1.2.3", "install Go"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %q, %v; want %q", image, err, want)
		}
	}
}

func TestAvailable_NoEngine(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix:///there/is/no/engine.sock")
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	engine, err := r.Available(t.Context())
	if err == nil || !strings.Contains(err.Error(), "/there/is/no/engine.sock") ||
		!strings.Contains(err.Error(), "set DOCKER_HOST") {
		t.Errorf("got %q, %v", engine, err)
	}
	t.Log(err)
	t.Setenv("DOCKER_HOST", "nonsense")
	if _, err := New(Options{}); err == nil || !strings.Contains(err.Error(), "DOCKER_HOST") {
		t.Errorf("DOCKER_HOST=nonsense: %v", err)
	}
}
