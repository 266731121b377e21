package report

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/logtime"
)

func invalid(h *history.History, found ...checker.Anomaly) Input {
	return Input{History: h, Result: &checker.Result{Verdict: checker.Invalid, Anomalies: found}}
}

func wantIn(t *testing.T, text string, all ...string) {
	t.Helper()
	for _, want := range all {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, ellipsis(text, 3000))
		}
	}
}

// staleAfter returns the story of a write at 1 s and a stale read at 9 s, as text.
func staleAfter(t *testing.T, tape *tape) string {
	tape.op(op{p: 1, node: "n1", f: history.Write, key: "x", in: history.Int(1), from: 1, to: 1.1})
	tape.op(op{p: 2, node: "n1", f: history.Read, key: "x", from: 9, to: 9.1})
	h := tape.history(t)
	write, read := h.Operations[0].Call, h.Operations[1].Call
	a := checker.Anomaly{Name: checker.StaleRead, Key: "x", Ops: []int64{write, read}, Focus: read}
	return Markdown(invalid(h, a))
}

// A leader that answers again after a silence has not replaced the one that was elected meanwhile.
func TestStory_OldLeaderReturns(t *testing.T) {
	for term, want := range map[uint64]string{
		0: "n1 answers as leader again. n2 also claims to lead.",
		1: "n1 answers as leader of term 1 again. n2 also claims to lead term 2.",
	} {
		tape := newTape(1)
		tape.role(0, "n1", "leader", term)
		tape.role(2, "n1", "down", 0)
		tape.role(3, "n2", "leader", 2*term)
		tape.role(5, "n1", "leader", term)
		wantIn(t, staleAfter(t, tape), want)
	}
}

func TestStory_FaultWords(t *testing.T) {
	tape := newTape(1)
	tape.fault("delay", history.Fault{ID: 1, What: "of 200ms on all links"}, 2, 2.1, 3, 3.1, true)
	tape.fault("wall-clock", history.Fault{ID: 2, What: "of n1 by 1h"}, 4, 4.1, 5, 5.1, true)
	wantIn(t, staleAfter(t, tape), "Delay of 200ms on all links.", "The fault is over: wall-clock of n1 by 1h.")
}

func TestStory_DrawsTheSuspect(t *testing.T) {
	tape := newTape(1)
	tape.op(op{p: 1, node: "n2", f: history.Add, key: "x", in: history.Int(1), from: 1, to: 3})
	for i := range 20 {
		tape.op(op{p: 2, f: history.Add, key: "x", in: history.Int(1), from: 4 + float64(i), to: 4.1 + float64(i)})
	}
	tape.op(op{p: 2, f: history.Read, key: "x", out: history.Int(22), from: 30, to: 31})
	h := tape.history(t)
	a := checker.Anomaly{Name: checker.DuplicateApply, Key: "x", Suspects: []int64{h.Operations[0].Call}}
	for _, o := range h.Operations {
		a.Ops, a.Focus = append(a.Ops, o.Call), o.Call
	}
	wantIn(t, Markdown(invalid(h, a)), "at n2 begins, and is answered after 2 s. It may take effect twice.")
}

// The cause stands in the log many times, but long before the end, and other lines follow it.
func TestLogs_AnomaliesOfState(t *testing.T) {
	log := strings.Repeat("\x1b[90m12:00\x1b[0m ERR status file is empty\n", 30) + "a\nb\nc\nd\ne\n"
	for _, kind := range []string{checker.NoRecovery, checker.CrashedNode, checker.Unavailable, checker.WrongMembers} {
		tape := newTape(1)
		tape.role(100, "n1", "down", 0)
		in := invalid(tape.history(t), checker.Anomaly{Name: kind, Focus: -1, Message: "last line: \x1b[90mgrey"})
		in.Logs = fstest.MapFS{"nodes/n4/n4.log": {Data: []byte(log)}}
		page := string(render(t, in))
		wantIn(t, page, "<span>30×</span><span>n4</span><code>12:00 ERR status file is empty", "line: grey")
		if head := newPage(in).Logs.HeadEnds; (len(head) == 1) == (kind == checker.CrashedNode) {
			t.Errorf("%s: beside the verdict stands %v", kind, head)
		}
	}
}

// An error that has ended with the last fault does not say why the system stays stuck.
func TestLogs_EchoOfFault(t *testing.T) {
	tape := newTape(1)
	tape.fault("kill", history.Fault{ID: 1, Nodes: []string{"n2"}}, 2, 2.1, 3, 3.1, true)
	tape.role(100, "n1", "down", 0)
	in := invalid(tape.history(t), checker.Anomaly{Name: checker.NoRecovery, Focus: -1})
	for at, want := range map[float64]int{4: 0, 90: 1} {
		in.Logs = fstest.MapFS{"nodes/n1/n1.log": {Data: []byte("ERR refused\nERR refused\n")},
			logtime.File: {Data: fmt.Appendf(nil, "%d 24 n1\n", in.History.Header.Started.Add(sec(at)).UnixMicro())}}
		if head := newPage(in).Logs.HeadEnds; len(head) != want {
			t.Errorf("with errors at %v s, beside the verdict stands %v", at, head)
		}
	}
}

func TestLogs_SecondAnomaly(t *testing.T) {
	tape := newTape(1)
	tape.op(op{p: 1, f: history.Read, key: "x", from: 10, to: 10.1})
	tape.op(op{p: 1, f: history.Read, key: "x", from: 50, to: 50.1})
	h := tape.history(t)
	in := invalid(h, checker.Anomaly{Name: checker.DirtyRead, Ops: []int64{0}},
		checker.Anomaly{Name: checker.StaleRead, Ops: []int64{2}, Focus: 2})
	at := func(t time.Duration) int64 { return h.Header.Started.Add(t).UnixMicro() }
	in.Logs = fstest.MapFS{"nodes/n1/n1.log": {Data: []byte("early\nlater\n")},
		logtime.File: {Data: fmt.Appendf(nil, "%d 6 n1\n%d 12 n1\n", at(sec(10)), at(sec(50)))}}
	wantIn(t, string(render(t, in)), "<code>early", "<code>later")
}

// The history has no operation at all.
func TestPage_ShowsEveryExit(t *testing.T) {
	tape := newTape(1)
	for i, node := range []string{"n2", "n4"} {
		tape.add(float64(i), history.Event{Process: history.Nemesis, Kind: history.Info, F: history.Exited, Node: node,
			Error: node + " exited unexpectedly", Value: history.Encode(history.Exit{Words: "no peers"})})
	}
	for _, v := range []checker.Verdict{checker.Valid, checker.Vacuous, checker.Unknown, checker.Invalid} {
		in := Input{History: tape.history(t), Result: &checker.Result{Verdict: v},
			Logs: fstest.MapFS{"nodes/n4/n4.log": {Data: []byte("last words\n")}}}
		wantIn(t, string(render(t, in)), "2 exits of nodes", "<td>n2 exited unexpectedly; last log line: no peers",
			"<td>n4 exited", "<code>last words")
	}
}

func TestPage_ShowsNotes(t *testing.T) {
	notes := []checker.Note{{Kind: checker.NoteOutage, Text: "No write succeeded for 30 s."}}
	in := Input{History: newTape(1).history(t), Result: &checker.Result{Verdict: checker.Valid, Notes: notes}}
	if n := strings.Count(string(render(t, in)), `<p class="notice">No write succeeded for 30 s.`); n != 1 {
		t.Errorf("the page shows the note %d times", n)
	}
}
