package recording

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/history"
)

// withQEMU puts a program on the PATH that only knows its version.
func withQEMU(t *testing.T, version string) {
	bin := t.TempDir()
	script := "#!/bin/sh\necho QEMU emulator version " + version + "\n"
	if err := os.WriteFile(filepath.Join(bin, qemuProgram), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
}

// saved returns a run whose recording has invented files.
func saved(t *testing.T) history.RunDir {
	work, dir := t.TempDir(), history.RunDir(t.TempDir())
	err := os.WriteFile(dir.History(), []byte("events"), 0o644)
	for _, name := range machineFiles {
		err = errors.Join(err, os.WriteFile(filepath.Join(work, name), []byte(strings.Repeat(name, 99)), 0o644))
	}
	m := &Manifest{Format: format, QEMU: "7.2.22", Instructions: 1}
	m.Outputs, _ = digests(string(dir))
	if err := errors.Join(err, m.save(work, dir)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOpen(t *testing.T) {
	rewrite := func(name, old, with string) func(string) error {
		return func(folder string) error {
			text, err := os.ReadFile(filepath.Join(folder, name))
			return errors.Join(err, os.WriteFile(filepath.Join(folder, name),
				[]byte(strings.Replace(string(text), old, with, 1)), 0o644))
		}
	}
	nothing := func(string) error { return nil }
	for _, c := range []struct {
		qemu   string
		change func(folder string) error
		want   string
	}{
		{"7.2.22", nothing, ""},
		{"7.2.3", nothing, ""},
		{"10.0.2", nothing, "recorded with QEMU 7.2.22, and this one is 10.0.2: install QEMU 7.2"},
		{"of a friend", nothing, "prints no version"},
		{"7.2.22", os.RemoveAll, "it has no recording"},
		{"7.2.22", rewrite(manifestFile, `"format": 1`, `"format": 2`), "has format 2, and this schism knows 1"},
		{"7.2.22", rewrite(manifestFile, "{", ""), "damaged: recording.json"},
		{"7.2.22", rewrite(manifestFile, "history", "other"), "damaged: recording.json: fields are missing"},
		{"7.2.22", func(f string) error { return os.Truncate(f+"/events.rr.gz", 20) }, "events.rr.gz: unexpected EOF"},
		{"7.2.22", func(f string) error { return os.Remove(f + "/kernel.gz") }, "kernel.gz: the file is missing"},
		{"7.2.22", func(f string) error { return os.Rename(f+"/job.json.gz", f+"/kernel.gz") }, "kernel.gz: its SHA-256"},
	} {
		withQEMU(t, c.qemu)
		dir := saved(t)
		if err := c.change(dir.Recording()); err != nil {
			t.Fatal(err)
		}
		r, err := Open(t.Context(), string(dir))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		} else if err == nil {
			r.Close()
		}
	}
}

func TestCompare(t *testing.T) {
	dir := saved(t)
	m, err := Verify(dir)
	if err := errors.Join(err, os.RemoveAll(dir.Recording())); err != nil {
		t.Fatal(err)
	}
	r := &Recording{Manifest: m}
	if err := r.compare(string(dir)); err != nil {
		t.Error(err)
	}
	m.Outputs["gone"] = "1"
	if err := errors.Join(os.WriteFile(dir.History(), nil, 0o644), os.WriteFile(dir.Log(), nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	if err := r.compare(string(dir)); err == nil || !strings.HasSuffix(err.Error(), ": gone, history.jsonl, schism.log") {
		t.Error(err)
	}
}
