package pack

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/internal/logtime"
	"schism/scenario"
)

func TestHide(t *testing.T) {
	t.Setenv("HOME", "/srv/alice")
	h := newHider("/runs/7", "/tmp/pack", map[string]string{"/srv/alice/db/store": "bin/store"})
	for text, want := range map[string]string{
		"open /runs/7/nodes/n1: denied":          "open ./nodes/n1: denied",
		"/runs/77 and /old/runs/7 stay":          "/runs/77 and /old/runs/7 stay",
		`"exec=/srv/alice/db/store\n/srv/alice"`: `"exec=bin/store\n~"`,
		"in /srv/alice/db/store.go:12":           "in ~/db/store.go:12",
		"at /home/bob/x.go and /Users/c.d/y.":    "at ~/x.go and ~/y.",
		"see /srv/alice.":                        "see ~.",
	} {
		if got := h.hide(text); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// The times of a log must name the same lines after its paths have become shorter.
func TestHide_KeepsTimes(t *testing.T) {
	var log, times bytes.Buffer
	shifts, err := newHider("/runs/7", "/tmp/pack", nil).copy(&log, strings.NewReader("a\n/runs/7/b\nc\n"), true)
	if err == nil {
		err = logtime.Shift(&times, strings.NewReader("1 2 n1\n2 12 n1\n3 14 n1\n4 1"),
			func(string) logtime.Shifts { return shifts })
	}
	if err != nil || log.String() != "a\n./b\nc\n" || times.String() != "1 2 n1\n2 6 n1\n3 8 n1\n" {
		t.Errorf("log %q, times %q: %v", &log, &times, err)
	}
}

func TestGather_Compose(t *testing.T) {
	top := t.TempDir()
	for name, text := range map[string]string{
		"deploy/compose.yml": `services:
  db:
    build: ../src
    env_file: conf/db.env
    expose: [7001]
    volumes: ["./conf/db.conf:/etc/db.conf:ro", "./data:/data", "/etc/hosts:/hosts:ro"]`,
		"deploy/db.yaml": "name: db\ncluster: {compose: " + top + "/deploy/compose.yml, nodes: [db], empty: [./data]}\n" +
			"client: {driver: raft-kv}",
		"deploy/.env": "", "deploy/conf/db.env": "", "deploy/conf/db.conf": "", "deploy/conf/other": "",
		"deploy/data/rows": "", "src/Dockerfile": "", "src/.dockerignore": "*.o\nDockerfile", "src/main.c": "",
		"src/main.o": "", "src/.git/HEAD": "", "src/store/db/1/schism.log": "", "notes": "",
	} {
		file := filepath.Join(top, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(top, "deploy/db.yaml")
	text, _ := os.ReadFile(file)
	s, err := scenario.LoadRecorded(file)
	if err != nil {
		t.Fatal(err)
	}
	n, err := gather(text, s, Options{})
	if err != nil {
		t.Fatal(err)
	}
	want := "deploy/.env deploy/compose.yml deploy/conf/db.conf deploy/conf/db.env src/.dockerignore src/Dockerfile " +
		"src/main.c"
	if got := strings.Join(slices.Sorted(maps.Keys(n.files)), " "); strings.ReplaceAll(got, "stack/", "") != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if !bytes.Contains(n.scenario, []byte("compose: stack/deploy/compose.yml")) {
		t.Errorf("the scenario is\n%s", n.scenario)
	}
}
