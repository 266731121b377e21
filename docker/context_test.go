package docker

import (
	"crypto/sha256"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// write writes a file and its folders.
func write(t *testing.T, text string, path ...string) {
	t.Helper()
	file := filepath.Join(path...)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// schism uses the same engine as the command docker, and so does docker compose.
func TestNew_Context(t *testing.T) {
	answer := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		text := `{"Version":"1.2.3","ApiVersion":"1.41","Os":"linux"}`
		if strings.HasSuffix(r.URL.Path, "/networks") {
			text = "[]"
		}
		_, _ = io.WriteString(w, text)
	})
	plain, secure := httptest.NewServer(answer), httptest.NewTLSServer(answer)
	defer plain.Close()
	defer secure.Close()
	open, locked := "tcp://"+plain.Listener.Addr().String(), "tcp://"+secure.Listener.Addr().String()

	fakeSSH(t, "exit 255")
	folder := t.TempDir()
	id := func(name string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(name))) }
	for name, engine := range map[string]string{
		"my engine": `{"Host":"` + open + `"}`, "locked": `{"Host":"` + locked + `"}`,
		"stranger": `{"Host":"` + locked + `"}`,
		"trusting": `{"Host":"` + locked + `","SkipTLSVerify":true}`, "far": `{"Host":"ssh://me@far"}`, "empty": `{}`,
		"odd": `{"Host":"nonsense"}`, "silent": `{"Host":"unix:///there/is/no/engine.sock"}`,
	} {
		write(t, `{"Name":"`+name+`","Endpoints":{"docker":`+engine+`}}`, folder, "contexts", "meta", id(name), "meta.json")
	}
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})
	write(t, string(ca), folder, "contexts", "tls", id("locked"), "docker", "ca.pem")

	for _, c := range []struct{ current, context, host, want string }{
		{current: "my engine", want: open + " (docker context my engine)"},
		{current: "gone", context: "my engine", want: open + " (docker context my engine)"},
		{current: "locked", want: locked + " (docker context locked)"},
		{current: "trusting", want: locked + " (docker context trusting)"},
		{current: "gone", context: "gone", host: open, want: open + " (DOCKER_HOST)"},
		{current: "gone", want: "the docker context gone cannot be used: it does not exist; change it with"},
		{current: "far", want: "no Docker engine answers at ssh://me@far (docker context far)"},
		{current: "empty", want: "names no engine"},
		{current: "odd", want: "the docker context odd names no usable engine"},
		{current: "silent", want: "no Docker engine answers at unix:///there/is/no/engine.sock (docker context silent)"},
		{current: "stranger", want: "no Docker engine answers at " + locked},
	} {
		write(t, `{"auths":{},"currentContext":"`+c.current+`"}`, folder, "config.json")
		t.Setenv("DOCKER_CONFIG", folder)
		t.Setenv("DOCKER_CONTEXT", c.context)
		t.Setenv("DOCKER_HOST", c.host)
		r, err := New(Options{})
		var got string
		if err == nil {
			got, err = r.Available(t.Context())
		}
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
		if r == nil {
			continue
		}
		env := strings.Join(r.environment(), " ")
		want := "DOCKER_HOST= DOCKER_CONTEXT=" + r.context
		if c.host != "" {
			want = "DOCKER_HOST=" + c.host + " DOCKER_CONTEXT="
		}
		if env != want {
			t.Errorf("%+v: docker compose gets %s, want %s", c, env, want)
		}
	}
}

// Without a context, schism uses the engine of this machine, as before.
func TestNew_NoContext(t *testing.T) {
	t.Setenv("DOCKER_HOST", "")
	t.Setenv("DOCKER_CONTEXT", "")
	for _, config := range []string{"", "{}", `{"currentContext":"default"}`, "no JSON"} {
		folder := t.TempDir()
		if config != "" {
			write(t, config, folder, "config.json")
		}
		t.Setenv("DOCKER_CONFIG", folder)
		r, err := New(Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.address(); got != firstListening(usualSockets()) {
			t.Errorf("with the config %q, the engine is at %s", config, got)
		}
	}
}

func TestComposeVersion(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("PATH", folder)
	for said, want := range map[string]string{
		"2.40.3": "", "v2.22.0": "", "5.5.1": "", "2.22.0+ds1-0ubuntu1": "", "dev": "",
		"2.21.0": "version 2.21.0 of Docker Compose is too old for a compose file, which needs version 2.22 or newer",
		"1.29.2": "version 1.29.2 of Docker Compose is too old",
	} {
		write(t, "#!/bin/sh\n[ \"$*\" = 'compose version --short' ] && echo '"+said+"'\n", folder, "docker")
		if err := os.Chmod(filepath.Join(folder, "docker"), 0o700); err != nil {
			t.Fatal(err)
		}
		got, err := ComposeVersion(t.Context())
		if want == "" && (err != nil || got != said) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %q, %v", said, got, err)
		}
	}
	write(t, "#!/bin/sh\necho \"docker: 'compose' is not a docker command.\"\nexit 1\n", folder, "docker")
	if _, err := ComposeVersion(t.Context()); err == nil || !strings.Contains(err.Error(), "is not a docker command") {
		t.Errorf("without the plugin: %v", err)
	}
}
