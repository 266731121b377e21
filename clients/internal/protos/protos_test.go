package protos

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

const api = `syntax = "proto3";
package db.v1;
import "db/types/entry.proto";
service KV {
  rpc GetHistory(Batch) returns (Batch);
  rpc Get(Names) returns (stream Batch);
  rpc Put(Batch) returns (Names);
}
service Admin { rpc Put(Names) returns (Names); }
message Names { repeated string keys = 1; }
message Batch { string table = 1; repeated types.Entry entries = 2; }
`

const entry = `syntax = "proto3"; package types; message Entry { string key = 1; bytes value = 2; }`

func TestRead(t *testing.T) {
	dir := t.TempDir()
	imported := write(t, dir, "types/entry.proto", entry)
	clean := write(t, dir, "api/api.proto", api)
	if got := Needed([]string{clean}); !slices.Equal(got, []string{clean, imported}) {
		t.Errorf("needed: %s", got)
	}
	all, err := readAll([]string{clean})
	if err != nil {
		t.Fatal(err)
	}
	set, _ := proto.Marshal(&descriptorpb.FileDescriptorSet{File: slices.Collect(maps.Values(all))})
	for path, want := range map[string]string{
		clean: "",
		write(t, dir, "api/API.PROTO", "\ufeff"+strings.ReplaceAll(api, "\n", "\r\n")): "",
		write(t, dir, "api.binpb", string(set)):                                        "",
		write(t, t.TempDir(), "alone.proto", api):                                      "needs the type types.Entry",
		write(t, dir, "wrong.proto", api+"message"):                                    "wrong.proto:12:",
		write(t, dir, "api.txt", api):                                                  "neither a .proto file nor",
	} {
		s, err := Read([]string{path})
		if err == nil {
			_, err = s.Method("KV/Put")
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
}

func TestPropose(t *testing.T) {
	dir := t.TempDir()
	s, err := Read([]string{write(t, dir, "api.proto", api), write(t, t.TempDir(), "entry.proto", entry)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Method("Put"); err == nil || !strings.Contains(err.Error(), "db.v1.Admin/Put or db.v1.KV/Put") {
		t.Errorf("got %v for an ambiguous name", err)
	}
	p := s.Propose()
	const read = `grpc: KV/Get, take: 1, body: '{"keys": ["{{.Key}}"]}', value: '.entries[0].value | base64', absent: ` +
		`'.entries == []'`
	const write = `grpc: KV/Put, body: '{"entries": [{"key": "{{.Key}}", "value": "{{base64 .Value}}"}]}', ok: OK`
	if p.Read != read || p.Write != write ||
		!slices.Contains(p.Methods, "db.v1.KV/Put {table: string, entries: [{key: string, value: bytes}]}") {
		t.Errorf("got %#v", p)
	}
}
