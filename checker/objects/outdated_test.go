package objects

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
)

// A value that comes back while its write is open has this write as a possible cause.
func TestSuspectOpenWrite(t *testing.T) {
	for c, text := range map[*checker.Checker]string{
		new(KV(checker.Limits{})): `
			0 9 put "a"
			1 2 get - "a"
			3 4 put "b"
			5 6 get - "a"`,
		new(MultiRegister(checker.Limits{})): `
			0 9 txn [["w","x",1]]
			1 2 txn [["r","x",1]]
			3 4 txn [["w","x",2]]
			5 6 txn [["r","x",1]]`,
	} {
		found := (*c).Check(t.Context(), &history.History{Operations: script(t, text)}).Anomalies
		if len(found) != 1 || !strings.HasSuffix(found[0].Message, "may have taken effect twice.") {
			t.Errorf("%s: got %+v", text, found)
		}
	}
}
