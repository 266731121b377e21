package report

import (
	"bytes"
	"strings"
	"testing"

	"schism/checker"
)

func render(tb testing.TB, in Input) []byte {
	tb.Helper()
	var b bytes.Buffer
	must(tb, Write(&b, in))
	return b.Bytes()
}

func TestWrite_Deterministic(t *testing.T) {
	in := staleRead(t)
	if a, b := render(t, in), render(t, in); !bytes.Equal(a, b) {
		t.Fatalf("two reports of one run differ: %d and %d bytes", len(a), len(b))
	}
}

func TestWrite_NoResult(t *testing.T) {
	if err := Write(new(bytes.Buffer), Input{}); err == nil {
		t.Fatal("a report of nothing was written")
	}
}

// TestWrite_DirectionMarks: marks that change the direction of text would also reorder the
// sentences of the report.
func TestWrite_DirectionMarks(t *testing.T) {
	const mark = "\u202e"
	in := hostileRun(t)
	in.Scenario.Name += mark
	in.Scenario.Description += mark
	in.Scenario.YAML += "# " + mark
	in.Result.Why = append(in.Result.Why, mark)
	broken := checker.Check{Name: "x" + mark, Message: mark + "broken", Verdict: checker.Invalid}
	in.Result.Checks = append(in.Result.Checks, broken)
	for i := range in.Result.Anomalies {
		a := &in.Result.Anomalies[i]
		a.Message, a.Proof = mark+a.Message, mark+a.Proof
	}
	for _, anomalies := range [][]checker.Anomaly{in.Result.Anomalies, nil} {
		in.Result.Anomalies = anomalies
		page := string(render(t, in))
		if at := strings.Index(page, mark); at >= 0 {
			t.Errorf("with %d anomalies the page has the mark after %q", len(anomalies), page[max(0, at-100):at])
		}
	}
}

func TestWrite_Caveat(t *testing.T) {
	in := staleRead(t)
	in.Result.Anomalies[0].Caveat = "The disk cannot see it."
	if !bytes.Contains(render(t, in), []byte(`<p class="notice">The disk cannot see it.</p>`)) {
		t.Error("the page lacks the caveat")
	}
}
