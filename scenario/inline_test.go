package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The examples have no mistakes, and a run stores them without a loss.
func TestDocs_Examples(t *testing.T) {
	files, _ := filepath.Glob("../docs/examples/*.yaml") // it fails only for a malformed pattern
	if len(files) == 0 {
		t.Fatal("there are no examples")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s, err := Parse(file, text)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := s.Encode()
		if err != nil {
			t.Fatal(err)
		}
		again, err := Parse(file, stored)
		if err != nil {
			t.Fatalf("%v\n%s", err, stored)
		}
		if twice, _ := again.Encode(); !bytes.Equal(stored, twice) ||
			bytes.Count(stored, []byte("{{")) != bytes.Count(text, []byte("{{")) ||
			bytes.Contains(stored, []byte("leader:")) != bytes.Contains(text, []byte("leader:")) {
			t.Errorf("%s is stored as\n%s\nand then as\n%s", file, stored, twice)
		}
	}
}

func TestRequests_Mistakes(t *testing.T) {
	const right = `name: a
cluster:
  binary: store
  ports: [api]
  leader: {http: /status, value: .leader}
  setup: {http: POST /init}
client:
  read: {http: "/{{.Key}}", absent: 404}
  write: {http: "PUT /{{.Key}}", body: "{{.Value}}", ok: 204}
`
	if s, err := Parse("a.yaml", []byte(right)); err != nil || s.Workload.Mix.CAS != 0 {
		t.Fatalf("the mix must lack cas: %v", err)
	}
	for _, c := range []struct{ old, new, want string }{
		{"ok: 204", "okay: 204", `a.yaml:9:54: unknown field "okay"`},
		{".leader}", "leader}", `a.yaml:5:34: "leader" does not select`},
		{".leader}", ".leader, id: x}", "the id of several nodes is x"},
		{".leader}", ".leader, port: admin}", `the nodes have no port "admin"`},
		{"leader: {", "state: {", "a.yaml:5:10: state needs the commands leader and settled"},
		{"POST /init}", "POST /init, at: n9}", `a.yaml:6:33: there is no node "n9"`},
		{"POST /init}", "POST /init, command: x}", `unknown field "command"`},
		{"{http: POST /init}", "{comand: x}", "did you mean command?"},
		{"[api]", "[api, raft]", "which one do requests use?"},
		{"name: a", "name: a\nworkload: {mix: {cas: 1}}", "has no operation cas"},
		{"name: a", "name: a\nworkload: {name: set}", "does not support the workload set"},
		{"name: a", "name: a\nworkload: {retry: same-identity}", "requests have no sessions"},
	} {
		_, err := Parse("a.yaml", []byte(strings.Replace(right, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.new, err, c.want)
		}
	}
}
