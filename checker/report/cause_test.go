package report

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
)

// healedBefore is a run whose partition is over when a read shows the element twice.
func healedBefore(t *testing.T) Input {
	tape := newTape(1)
	tape.role(0, "n1", "leader", 1)
	tape.role(0, "n2", "follower", 1)
	tape.role(1.73, "n2", "leader", 2)
	tape.op(op{p: 1, node: "n1", f: history.Append, key: "x", in: history.Int(17), from: 1, to: 2})
	sides := [][]string{{"n1"}, {"n2", "n3", "n4", "n5"}}
	tape.fault("partition", history.Fault{ID: 1, Groups: sides}, 1.1, 1.2, 3, 3.1, true)
	tape.op(op{p: 2, node: "n2", f: history.Read, key: "x", from: 9, to: 9.1,
		out: history.Value("[1,17,17,1001,1002,1003,1004,1005,1006,1007,1008,1009]")})
	h := tape.history(t)
	h.Header.Tested = []history.Tested{{Nodes: []string{"n1"}, Name: "db", Version: "<b>1.2</b> @all #1 http://x"}}
	write, read := h.Operations[0].Call, h.Operations[1].Call
	return Input{History: h, Result: &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{
		Name: checker.DuplicateApply, Key: "x", Ops: []int64{write, read}, Focus: read, Message: "a `*b*`\n# c"}}}}
}

func TestStory_NamesTheCause(t *testing.T) {
	v := newPage(healedBefore(t)).Stories[0]
	if v.MatrixAt != "3.000 s" || !strings.HasPrefix(v.MatrixText, "n1 could not reach n2") {
		t.Errorf("the links are those at %s: %s", v.MatrixAt, v.MatrixText)
	}
}

func TestMarkdown(t *testing.T) {
	text := Markdown(healedBefore(t))
	for _, want := range []string{
		"A \\`\\*b\\*\\` #<!----> c.", "At 1.100 s: Partition. n1 can no longer reach", "At about 1.7 s: n2 leads term 2.",
		"The partition is healed.", `reads x = \[…,17,17,…,1009\] from n2`,
		`- n1: db, \<b\>1.2\</b\> @<!---->all #<!---->1 http:<!---->//x`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func TestHuntPage_Drawing(t *testing.T) {
	in := healedBefore(t)
	page, err := HuntPage(Hunt{Findings: []HuntFinding{{Drawing: Draw(in.History, in.Result.Anomalies[0], 0)}}})
	must(t, err)
	for _, want := range []string{`class="fig wide"`, `id="p-cut"`, "From 1.100 s to 3.100 s: Partition. n1 can no"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page has no %q", want)
		}
	}
}
