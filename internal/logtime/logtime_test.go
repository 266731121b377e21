package logtime

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"schism/internal/logline"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestStampAndRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, nodes, logs := t.TempDir(), []string{"n1", "n2", "no log"}, make(map[string]*os.File)
		for _, node := range nodes[:2] {
			must(t, os.MkdirAll(filepath.Dir(logline.File(dir, node)), 0o755))
			log, err := os.Create(logline.File(dir, node))
			must(t, err)
			defer log.Close()
			logs[node] = log
		}
		start, end := time.Now(), Stamp(dir, nodes)
		time.Sleep(tick / 2)
		for _, write := range [][2]string{ // one each second
			{"n1", "applied 7\nstarting\n"},
			{"n2", "\x1b[1mapplied\x1b[0m 1234\r\n\nlost the "},
			{"n2", "leader n1\n" + strings.Repeat("x", 3*longestPart) + "\nlost the leader n2\n"},
			{"n1", "no line break"},
			{"n2", "too late\n"},
		} {
			fmt.Fprint(logs[write[0]], write[1])
			time.Sleep(time.Second)
		}
		must(t, end())
		e := Read(os.DirFS(dir), Query{Start: start, Nodes: nodes, From: time.Second, To: 4 * time.Second,
			Moments: []time.Duration{3 * time.Second}})
		var got []string
		for _, l := range e.Lines {
			got = append(got, fmt.Sprintf("%v %s %.18s %+v", l.At, l.Node, l.Text, *l.Kind))
		}
		want := []string{
			"3.01s n1 no line break {Inside:1 Elsewhere:false}",
			"2.01s n2 xxxxxxxxxxxxxxxxxx {Inside:1 Elsewhere:false}",
			"2.01s n2 lost the leader n2 {Inside:2 Elsewhere:false}",
			"1.01s n2 applied 1234 {Inside:1 Elsewhere:true}",
			"1.01s n2 lost the leader n1 {Inside:2 Elsewhere:false}",
		}
		if !slices.Equal(got, want) || e.Cut || e.Sampled {
			t.Errorf("cut: %t, sampled: %t, lines:\n%s", e.Cut, e.Sampled, strings.Join(got, "\n"))
		}
	})
}

func TestRead_DamagedStamps(t *testing.T) {
	for stamps, want := range map[string]int{
		"":                                   0,
		"1 2 n1\n2 4 n":                      1,
		"\r\n1 2 n1\r\nwords\r\n2 4 n1\r\n":  2,
		"1 9999999999999999 n1\n2 4 n1\n":    2,
		"1 -5 n1\n1 4 ../n1\n2 2 n1\n3 1 n1": 1,
	} {
		dir := fstest.MapFS{File: {Data: []byte(stamps)}, "nodes/n1/n1.log": {Data: []byte("a\nb\n")}}
		if e := Read(dir, Query{Start: time.Unix(0, 0), Nodes: []string{"n1"}, To: time.Second}); len(e.Lines) != want {
			t.Errorf("%q: %+v, want %d lines", stamps, e.Lines, want)
		}
	}
}

// Each log has a line every 20 s, and the excerpt begins with the second one.
func TestNewErrors(t *testing.T) {
	for log, want := range map[string]string{
		"running|journal corrupt|load failed|running":       "journal corrupt|load failed",
		"cannot lock memory|cannot lock memory|load failed": "load failed",
		"running|WARN cannot find the end|running":          "",
		"running|INF the leader has failed|running":         "",
		"running|load failed|dial failed|dial failed":       "",
		"running|I0102 abort-after=5m|E0102 a gap":          "E0102 a gap",
		"running|[Note] aborted a session|DEBUG it failed":  "",
	} {
		var text, stamps []byte
		for i, line := range strings.Split(log, "|") {
			text = fmt.Appendln(text, line)
			stamps = fmt.Appendln(stamps, i*20_000_000, len(text), "n1")
		}
		dir := fstest.MapFS{File: {Data: stamps}, "nodes/n1/n1.log": {Data: text}}
		var got []string
		for _, l := range NewErrors(dir, Query{Start: time.Unix(0, 0), Nodes: []string{"n1"}, From: 1, To: time.Hour}) {
			got = append(got, l.Text)
		}
		if strings.Join(got, "|") != want {
			t.Errorf("%s: got %q, want %q", log, got, want)
		}
	}
}

// The most frequent error does not count if it has ended with the fault, or comes only once more.
func TestCalmed(t *testing.T) {
	var text, stamps []byte
	const log = "probe failed|probe failed|probe failed|probe failed|dial failed|dial failed|dial failed|" +
		"load failed|running|load failed|probe failed"
	seconds := []int{0, 0, 0, 0, 20, 40, 50, 60, 80, 100, 110}
	for i, line := range strings.Split(log, "|") {
		text = fmt.Appendln(text, line)
		stamps = fmt.Appendln(stamps, seconds[i]*1_000_000, len(text), "n1")
	}
	dir, nodes := fstest.MapFS{File: {Data: stamps}, "nodes/n1/n1.log": {Data: text}}, []string{"n1"}
	for fault, want := range map[time.Duration]string{0: "dial failed", 30: "load failed", 100: ""} {
		q := Query{Start: time.Unix(0, 0), Nodes: nodes, From: fault * time.Second, To: 2 * time.Minute}
		if most, _ := MostRepeated(End(dir, "n1", nodes), Calmed(dir, q)["n1"]); most.Text != want {
			t.Errorf("after a fault at %v, the log repeats %q, want %q", q.From, most.Text, want)
		}
	}
}
