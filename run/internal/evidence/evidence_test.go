package evidence

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestLoggedVersion(t *testing.T) {
	for log, want := range map[string]string{
		`{"go-version":"go1.26.8","etcd-version":"3.7.5"}`:                  "etcd-version 3.7.5",
		"LOG:  starting PostgreSQL 15.20 (Debian 15.20-0+deb12u1) on x86":   "PostgreSQL 15.20",
		"java.version=17.0.2\nzookeeper.version=3.8.0-${id}, built":         "zookeeper.version 3.8.0",
		"[INF] Starting nats-server\n[INF]   Version:  2.12.1\n":            "Version 2.12.1",
		"# Redis version=7.0.15, bits=64":                                   "Redis version 7.0.15",
		"starting server 127.0.0.1:80\nprotocol version 1.2\nversion: 3\n":  "",
		"[Note] Starting MariaDB 10.11.6-MariaDB-0+deb12u1 source revision": "MariaDB 10.11.6-MariaDB-0+deb12u1",
	} {
		path := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(path, []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := loggedVersion(path, 0); got != want {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}

// files are the data of a node, with the names a, b, c and so on.
type files [][]byte

func (f files) WalkData(_ context.Context, _ string, each func(*tar.Header, io.Reader) error) error {
	for i, content := range f {
		about := &tar.Header{Name: string(rune('a' + i)), Size: int64(len(content))}
		if err := each(about, bytes.NewReader(content)); err != nil {
			return err
		}
	}
	return nil
}

// A log that is allocated ahead fits, although it is larger than the limit.
func TestSaveData_Limit(t *testing.T) {
	zeros, noise := make([]byte, 300_000), make([]byte, 60_000)
	rand.Read(noise)
	path := filepath.Join(t.TempDir(), "data", "n1.tar.gz")
	left, _, err := SaveData(t.Context(), files{zeros, zeros, noise, noise, []byte("last")}, "n1", path, 100_000)
	if err != nil || !slices.Equal(left, []string{"d"}) {
		t.Fatalf("left out %v: %v", left, err)
	}
	packed, err := os.ReadFile(path)
	if err != nil || len(packed) > 100_000 {
		t.Fatalf("%d bytes: %v", len(packed), err)
	}
	zipped, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	in := tar.NewReader(zipped)
	for _, want := range [][]byte{zeros, zeros, noise, []byte("last")} {
		h, err := in.Next()
		if got, _ := io.ReadAll(in); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%+v has other content: %v", h, err)
		}
	}
	if _, err := io.Copy(io.Discard, zipped); err != nil {
		t.Errorf("a part of the file that did not fit is left: %v", err)
	}
}
