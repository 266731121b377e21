package live

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/history"
	"schism/scenario"
)

// TestVerdicts reads files with tiny histories. Their verdict follows from the theorem of their
// model, and the reason stands beside them. Each block of lines is one history:
//
//	== title
//	# why
//	cas-register: invalid stale-read       with this model: the verdict, and every anomaly
//	cas-register/sessions: valid           with another check
//	list-append@serializable: valid        with another isolation level than the strictest
//	1 write x 1                            client 1 invokes
//	1 ok                                   or fail, info, mismatch; with the returned value, if any
//
// They are judged as by `schism check FILE`.
func TestVerdicts(t *testing.T) {
	files, err := filepath.Glob("../../checker/testdata/verdicts/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, block := range strings.Split(string(text), "== ")[1:] {
			name, rest, _ := strings.Cut(block, "\n")
			t.Run(strings.TrimSuffix(filepath.Base(file), ".txt")+"/"+name, func(t *testing.T) { judgeBlock(t, rest) })
		}
	}
}

func judgeBlock(t *testing.T, block string) {
	wants, events := make(map[string]string), ""
	for line := range strings.Lines(block) {
		line, _, _ = strings.Cut(strings.TrimSpace(line), "#")
		by, want, is := strings.Cut(line, ": ")
		switch {
		case line == "":
		case is && !strings.Contains(by, " "):
			wants[by] = strings.TrimSpace(want)
		default:
			events += line + "\n"
		}
	}
	path := record(t, events)
	if len(wants) == 0 {
		t.Error("the block has no verdict")
	}
	for by, want := range wants {
		model, check, _ := strings.Cut(by, "/")
		model, level, _ := strings.Cut(model, "@")
		r, err := judge.File(t.Context(), path, judge.Options{Model: model, Isolation: level,
			Checks: slices.DeleteFunc([]string{check}, func(s string) bool { return s == "" })})
		if err != nil {
			t.Errorf("%s: %v", by, err)
			continue
		}
		if got := strings.Join(append([]string{r.Verdict.String()}, r.Found()...), " "); got != want {
			t.Errorf("%s: %s, want %s: %+v %v", by, got, want, r.Anomalies, r.Why)
		}
		if check == "" && model != history.ModelSetFull {
			if reported := reportedLive(t, path, model, level); reported != (r.Verdict == checker.Invalid) {
				t.Errorf("%s: %v, but reported live: %v", by, r.Verdict, reported)
			}
		}
		for _, a := range r.Anomalies {
			if len(a.Ops) == 0 || a.Message == "" || a.Proof == "" || !slices.Contains(a.Ops, a.Focus) {
				t.Errorf("%s: %s is not proved: %+v", by, a.Name, a)
			}
			t.Logf("%s: %s\n%s", by, a.Message, a.Proof)
		}
	}
}

// reportedLive says whether live checking would have reported an anomaly during this run.
func reportedLive(t *testing.T, path, model, level string) (reported bool) {
	t.Helper()
	m, err := judge.FindModel(model)
	if err == nil {
		m, err = m.AtLevel(level)
	}
	if err != nil {
		t.Fatal(err)
	}
	l := New([]checker.Checker{m.New(scenario.LiveLimits())}, func(checker.Anomaly) { reported = true })
	if err := l.look(t.Context(), &history.Tail{Path: path}); err != nil {
		t.Fatal(err)
	}
	return reported
}

// record writes a history to a file.
func record(t *testing.T, events string) (path string) {
	t.Helper()
	s := tiny{text: []string{`{"schism":1,"initial":null}`}, open: make(map[string]history.Event)}
	for line := range strings.Lines(strings.TrimSpace(events)) {
		s.event(t, line)
	}
	path = filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, []byte(strings.Join(s.text, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// tiny writes a history with one event per millisecond.
type tiny struct {
	text []string
	open map[string]history.Event
}

func (s *tiny) event(t *testing.T, line string) {
	t.Helper()
	w := strings.Fields(line)
	e, busy := s.open[w[0]]
	switch value := history.Value(strings.Join(w[min(2, len(w)):], " ")); {
	case !busy:
		e = history.Event{Kind: history.Invoke, F: w[1], Key: w[2], Value: history.Value(strings.Join(w[3:], " "))}
		if _, err := fmt.Sscan(w[0], &e.Process); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		s.open[w[0]] = e
	case w[1] == history.Mismatch:
		e.Kind, e.Error, e.Found = history.Fail, history.Mismatch, value
		delete(s.open, w[0])
	default:
		e.Kind = history.Kind(w[1])
		if len(value) > 0 {
			e.Value = value
		}
		delete(s.open, w[0])
	}
	if len(e.Value) == 0 {
		e.Value = history.Nil
	}
	e.Index = int64(len(s.text) - 1)
	e.Time = e.Index * int64(time.Millisecond)
	b, err := json.Marshal(e)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	s.text = append(s.text, string(b))
}

// TestAnomalies_Examples checks that the example of each anomaly shows it.
func TestAnomalies_Examples(t *testing.T) {
	for _, kind := range checker.Anomalies() {
		e := kind.Example
		if e.Events == "" {
			continue
		}
		o := judge.Options{Model: e.Model, Isolation: e.Isolation}
		if e.Check != "" {
			o.Checks = []string{e.Check}
		}
		r, err := judge.File(t.Context(), record(t, e.Events), o)
		if err != nil {
			t.Errorf("%s: %v", kind.Name, err)
		} else if !slices.Contains(r.Found(), kind.Name) {
			t.Errorf("the example of %s shows %v", kind.Name, r.Found())
		}
	}
}
