package settled_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/judge"
	"schism/history"
)

// parse reads operations that follow each other: "CLIENT NODE OUTCOME F VALUE [final]", all on x.
// The line "end" says that the run has read all keys.
func parse(t *testing.T, model string, lines []string) *history.History {
	h := &history.History{Header: history.Header{Model: model}}
	for i, line := range lines {
		if line == "end" {
			h.FinalLooks = &history.Looks{Keys: 1, Read: 1}
			continue
		}
		w := strings.Fields(line)
		o := history.Operation{Process: history.Process(w[0][0] - '0'), Node: w[1], F: w[3], Key: "x",
			Input: history.Value(w[4]), Output: history.Value(w[4]), Call: int64(2 * i), Return: int64(2*i + 1),
			Outcome: map[string]history.Kind{"ok": history.OK, "fail": history.Fail, "info": history.Info}[w[2]]}
		switch o.F {
		case history.Read:
			o.Input = history.Nil
		case "insert":
			o.F, o.Key, o.Input = history.Txn, "", fmt.Appendf(nil, `[["append","x",%s]]`, w[4])
			o.Output = o.Input
		case "select": // several reads in one transaction have a / between them
			asked := slices.Repeat([]string{`["r","x",null]`}, 1+strings.Count(w[4], "/"))
			o.F, o.Key, o.Input = history.Txn, "", history.Value("["+strings.Join(asked, ",")+"]")
			o.Output = history.Value(`[["r","x",` + strings.ReplaceAll(w[4], "/", `],["r","x",`) + `]]`)
		}
		if len(w) > 5 {
			o.Rare = &history.Rare{Name: history.Final}
		}
		h.Operations = append(h.Operations, o)
	}
	return h
}

func TestPromise(t *testing.T) {
	for _, c := range []struct{ name, model, promise, ops, want string }{
		{"shown and gone", "list-append", "serializable", "1 a ok insert 7; 2 a ok select [7]; 3 a ok select []; end",
			checker.LostWrite},
		{"without an end", "list-append", "serializable", "1 a ok insert 7; 2 a ok select [7]; 3 a ok select []", ""},
		{"one node lags", "list-append", "serializable", "1 a ok insert 7; 2 a ok select [7]; 3 b ok select []; end", ""},
		{"all nodes lag", "list-append", "serializable", "1 a ok insert 7; 3 a ok select []; end", ""},
		{"all had time", "list-append", "serializable", "1 a ok insert 7; 3 a ok select [] final", checker.LostWrite},
		{"one had time", "list-append", "serializable", "1 a ok insert 7; 2 a ok select [7] final; 3 b ok select [] final",
			checker.Diverged},
		{"no answer", "list-append", "serializable", "1 a info insert 7; 3 a ok select [] final", ""},
		{"aborted for a while", "list-append", "read-uncommitted",
			"1 a fail insert 7; 2 a ok select [7]; 3 a ok select [] final", ""},
		{"aborted for good", "list-append", "read-uncommitted", "1 a fail insert 7; 3 a ok select [7] final",
			checker.DirtyRead},

		{"row lost", "predicate", "read-committed", "1 a ok insert 7; 2 a ok select [7]; 1 a ok insert 8; 2 a ok select [8]",
			checker.LostWrite},
		{"row comes back", "predicate", "read-committed",
			"1 a ok insert 7; 2 a ok select [7]; 1 a ok insert 8; 2 a ok select [8]; 2 a ok select [8,7]", ""},
		{"row is late", "predicate", "read-committed", "1 a ok insert 7; 1 a ok insert 8; 2 a ok select [8]", ""},
		{"row vanishes", "predicate", "repeatable-read", "1 a ok insert 7; 2 a ok select [7]/[]", checker.Internal},
		{"row may vanish", "predicate", "read-committed", "1 a ok insert 7; 2 a ok select [7]/[]", ""},
		{"phantom", "predicate", "repeatable-read", "1 a ok insert 7; 2 a ok select []/[7]", ""},

		{"empty", "register", "sessions", "1 a ok write 7; 3 a ok read null final", checker.LostWrite},
		{"own write wins", "register", "sessions", "1 a ok write 7; 1 a ok write 8; 3 a ok read 7 final", checker.LostWrite},
		{"cause wins", "register", "sessions", "1 a ok write 7; 2 a ok read 7; 2 a ok write 8; 3 a ok read 7 final",
			checker.LostWrite},
		{"either may win", "register", "sessions", "1 a ok write 7; 2 b ok write 8; 3 a ok read 7 final", ""},
		{"earlier wins", "register", "staleness", "1 a ok write 7; 2 b ok write 8; 3 a ok read 7 final", checker.LostWrite},
		{"late write wins", "register", "staleness", "1 a info write 7; 2 b ok write 8; 3 a ok read 7 final", ""},
		{"invented", "register", "staleness", "1 a ok write 7; 2 a ok read 9; 3 a ok read 7; end", checker.DirtyRead},
		{"twice", "append", "sessions", "1 a ok append 7; 3 a ok read [7,7]; end", checker.DuplicateApply},
	} {
		t.Run(c.name, func(t *testing.T) {
			model, _ := judge.FindModel(c.model)
			kind, named := judge.FindCheck(c.promise)
			if !named {
				kind, _ = judge.FindCheck(judge.Isolation)
				model, _ = model.AtLevel(c.promise)
			}
			h := parse(t, c.model, strings.Split(c.ops, "; "))
			got := kind.New(judge.Promise{Model: model}, judge.Limits()).Check(t.Context(), h)
			found := slices.ContainsFunc(got.Anomalies, func(a checker.Anomaly) bool { return a.Name == c.want })
			if c.want == "" && got.Verdict != checker.Valid || c.want != "" && (!found || got.Verdict != checker.Invalid) {
				t.Errorf("%v (%s) with %+v, want %q", got.Verdict, got.Message, got.Anomalies, c.want)
			}
			for _, a := range got.Anomalies {
				t.Log(a.Message)
			}
		})
	}
}
