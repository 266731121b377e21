package panics

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/history"
	"schism/internal/logline"
)

func TestFind(t *testing.T) {
	for log, want := range map[string]string{
		"ERROR connection refused\njava.io.EOFException\n\tat a.B.read(B.java:3)\n": "",
		"flag --on-panic: what to do after a panic\n":                               "",

		"10:00 http: panic serving 127.0.0.1:4000: no such entry\ngoroutine 7 [running]:\n": "no such entry",

		"\x1b[31mrecovered: runtime error: slice bounds out of range\x1b[0m\r\n": "runtime error: slice bounds out of range",

		"WARNING: DATA RACE\nWrite at 0x00c0 by goroutine 8:\n  main.apply()\n": "DATA RACE main.apply()",

		"SUMMARY: ThreadSanitizer: data race log.c:7 in add\n": "ThreadSanitizer: data race log.c:7 in add",

		"thread 'worker' panicked at src/log.rs:4:5:\nindex is gone\nnote: x\n": "panicked at src/log.rs:4:5 index is gone",
		"thread 'worker' panicked at 'gone', src/log.rs:4:5\nnote: x\n":         "panicked at 'gone', src/log.rs:4:5",

		"Exception in thread \"sync\" java.lang.AssertionError\n\tat a.B.cut(B.java:3)\n": "java.lang.AssertionError " +
			"at a.B.cut(B.java:3)",

		"ERROR task failed\njava.lang.NullPointerException\n\tat a.B.cut(B.java:3)\n": "java.lang.NullPointerException " +
			"at a.B.cut(B.java:3)",

		"WARN stopping\njava.lang.InterruptedException\n\tat a.B.take(B.java:3)\n": "",

		"Exception in thread Thread-1 (tick):\nTraceback (most recent call last):\n  File \"a.py\", line 1, in tick\n" +
			"    x[3]\nKeyError: 3\n": "KeyError: 3",

		"Task exception was never retrieved\nfuture: <Task finished>\nTraceback (most recent call last):\n" +
			"  File \"a.py\", line 1, in tick\nKeyError: 4\n": "KeyError: 4",

		"error: crasher: initial call: wal:init/1, pid: <0.1.0>, exit: {gap,3}\n": "wal:init/1 {gap,3}",

		"  crasher:\n    initial call: wal:init/1\n    pid: <0.1.0>\n    exception error: no match\n": "wal:init/1 no match",
	} {
		if got := strings.Join(find(strings.NewReader(log)), "\n"); got != want {
			t.Errorf("in %q: got %q, want %q", log, got, want)
		}
	}
}

func TestFind_AtTheEdgeOfTheWindow(t *testing.T) {
	const line = "runtime error: integer divide by zero"
	for _, edge := range []int{window - longest, window} {
		for before := edge - len(line) - 1; before <= edge+1; before++ {
			got := find(strings.NewReader(strings.Repeat("\n", before) + line + strings.Repeat("\n", window)))
			if !slices.Equal(got, []string{line}) {
				t.Fatalf("after %d bytes: got %q", before, got)
			}
		}
	}
}

func TestNotes(t *testing.T) {
	dir, h := t.TempDir(), &history.History{Exits: []history.Exit{{Node: "n3"}}}
	for node, log := range map[string]string{
		"n1": "http: panic serving a:1: runtime error: index out of range [3]\nruntime error: index out of range [4]\n",
		"n2": "runtime error: index out of range [5]\nruntime error: integer divide by zero\n",
		"n3": "panic: runtime error: nil map\n",
	} {
		h.Header.Nodes = append(h.Header.Nodes, node)
		path := logline.File(dir, node)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	h.Header.Nodes = append(h.Header.Nodes, "without-a-log")
	var got []string
	for _, note := range Notes(dir, h) {
		got = append(got, note.Text)
	}
	want := []string{"Panic in the log of n1 and n2: runtime error: index out of range [3]",
		"Panic in the log of n2: runtime error: integer divide by zero"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A node may give up when its disk fails. A broken invariant is something else.
func TestNotes_WhileADiskFails(t *testing.T) {
	for words, noted := range map[string]bool{
		"db: log.c:814: removeSuffix: Assertion `index <= logLastIndex(l)' failed.": true,
		"panic: log not found":                                   true,
		"db: log.c:90: append: Assertion `rv == 0' failed.":      false,
		"panic: failed to save current term: input/output error": false,
		"shutting down": false,
	} {
		h := &history.History{Exits: []history.Exit{{Node: "n1", Words: words, Expected: "its disk failed"}}}
		if notes := Notes(t.TempDir(), h); (len(notes) == 1 && notes[0].Text == "Panic in the log of n1: "+words) != noted {
			t.Errorf("%q has the notes %v", words, notes)
		}
	}
}
