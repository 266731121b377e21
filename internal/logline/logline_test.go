package logline

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestKind(t *testing.T) {
	for want, lines := range map[string][]string{
		"* leads in term *": {"n2 leads in term 7", "db-east leads in term -1"},
		"* INFO: * became leader": {"2026/01/02 15:04:05 INFO: 8e9e05c52164694d became leader",
			"Mon Jan  2 15:04:05.123 INFO: deadbeefcafe became leader"},
		`{"ts":"*","msg":"peers","all":["*"]}`: {`{"ts":"2026-01-02T15:04:05Z","msg":"peers","all":["10.0.0.1:7000"]}`,
			`{"ts":"1.5e9","msg":"peers","all":["10.0.0.1:7000","10.0.0.2:7000"]}`},
		`*"error":"no \"*\" here"*"level":"warn"*"msg":"* is away","n":*}`: {
			`{"a":"` + strings.Repeat("long ", 200) + `","error":"no \"7\" here","level":"warn","msg":"n2 is away","n":2}`,
			`{"error":"no \"8\" here","host":"` + strings.Repeat("long ", 30) + `","level":"warn","msg":"n3 is away","n":1}`},
		"sent MsgAppResp to * (segment*)": {"sent MsgAppResp to xKjWqPzb (segment12)",
			"\x1b[31msent\x1b[0m MsgAppResp to 0x1f (segment9)\r\n"},
		"id * is unknown":                    {"id 0d5c1b2e-aeda-4f6b-9c3d-7a1e5f2b8c4d is unknown"},
		"db-eastern für *":                   {"db-eastern für \xff\t3"},
		strings.Repeat("ü", longest/2) + "*": {strings.Repeat("ü", 1000)},
	} {
		for _, line := range lines {
			line = Clean(line)
			kind := Kind(line, "db-east")
			if kind != want {
				t.Errorf("%q is of the kind %q, want %q", line, kind, want)
			}
			if !regexp.MustCompile(Pattern(kind)).MatchString(line) {
				t.Errorf("%q does not match %q", Pattern(kind), line)
			}
		}
	}
}

func TestGlob(t *testing.T) {
	for file, want := range map[string]string{
		"member/wal/0000000000000001-00000000000003e9.wal": "member/wal/*.wal",
		"12/34/log_000017":   "*/*/log_*",
		"alpha/state[a].tmp": "*/state*a].tmp",
		".":                  ".",
	} {
		got := Glob(file, "alpha")
		if matches, err := path.Match(got, file); got != want || !matches {
			t.Errorf("%s: got %q, want %q; it matches: %t, %v", file, got, want, matches, err)
		}
	}
}

func TestTail(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	fmt.Fprint(log, "old\nbegun ")
	tail, err := Follow(log.Name())
	if err != nil {
		t.Fatal(err)
	}
	defer tail.Close()
	long := strings.Repeat("x", longestLine)
	for _, c := range []struct {
		text string
		want []string
	}{
		{"before\none\r\ntw", []string{"one"}},
		{"", nil},
		{"o\n" + long + "yz\nthree\n", []string{"two", long, "three"}},
	} {
		fmt.Fprint(log, c.text)
		if got := slices.Collect(tail.Lines()); !slices.Equal(got, c.want) {
			t.Errorf("after %.20q: got %.20q, want %.20q", c.text, got, c.want)
		}
	}
}

func TestLastOf(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "\n \n": "", "one": "one", "one\r\n  two\r\n\r\n": "two",
		"one\n" + strings.Repeat("x", 5000): strings.Repeat("x", 4096),
	} {
		name := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if got, err := LastOf(f); got != want || err != nil {
			t.Errorf("%.20q: got %.20q and %v, want %.20q", text, got, err, want)
		}
	}
}

func TestLast_WithoutColours(t *testing.T) {
	if got := Last("first\n\x1b[90m12:00\x1b[0m failed\n\x1b[0m\n"); got != "12:00 failed" {
		t.Errorf("got %q", got)
	}
}
