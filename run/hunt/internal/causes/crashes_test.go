package causes

import (
	"strings"
	"testing"
	"unicode"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
	"schism/internal/logline"
)

// The last words of a node decide whether a finding explains its crash. Without them, the faults
// do.
func TestExplains_Crash(t *testing.T) {
	crash := func(words string) []string { return strings.Split(words, "\n") }
	const nilMap = "panic: runtime error: assignment to entry in nil map"
	for _, c := range []struct {
		known, now, has string
		want            bool
	}{
		{`panic: no entry 12 of "abc" in /tmp/one/log`, `panic: no entry 7 of "def" in /tmp/two/log`, "partition", true},
		{"panic: no entry 12", "panic: the snapshot is empty", "kill", false},
		{`{"level":"fatal","ts":1.5,"msg":"no log"}`, `{"level":"fatal","ts":2.5,"msg":"no log"}`, "partition", true},
		{`{"level":"fatal","ts":1.5,"msg":"no log"}`, `{"level":"fatal","ts":2.5,"msg":"no lock"}`, "kill", false},
		{"F> can't start: Unexpected end of file", "F> can't start: no snapshot", "kill", false},
		{"became follower", "sent a heartbeat", "kill", true},
		{"became follower", "became follower", "partition", false},
		{"cannot start", "loaded snapshot 3", "kill", false},
		{"loaded snapshot 3", "cannot start", "kill", false},
		{"loaded snapshot 3", "cannot start\nloaded snapshot 5", "kill", true},
		{"loaded snapshot 3" + logline.Unshared, "loaded snapshot 5" + logline.Unshared, "partition", true},
		{"loaded snapshot 3" + logline.Unshared, "loaded snapshot 5", "partition", true},
		{"loaded snapshot 3" + logline.Unshared, "lost the lease" + logline.Unshared, "kill", false},
		{"panic: index out of range [4]", "panic: slice bounds out of range [4:2]", "kill", true},
		{"panic: index out of range [4]", nilMap, "kill", false},
		{"panic: no log\npanic: no lock", "panic: no lock", "partition", true},
		{"AssertionError in put: assert term", "AssertionError in put: assert index", "kill", false},
		{"AssertionError", "AssertionError in put: assert index", "kill", true},
		{"ERROR no start; after: ERROR a gap at 7", "ERROR no start; after: ERROR a gap at 9", "partition", true},
		{"ERROR no start; after: ERROR a gap at 7", "ERROR no start; after: ERROR no lock", "kill", false},
		{"ERROR no start", "ERROR no start; after: ERROR a gap at 7", "kill", true},
		{"ERROR no start", "ERROR no start; after: ERROR a gap at 7", "partition", false},
		{nilMap, nilMap, "kill", true},
		{nilMap, nilMap, "partition", false},
		{nilMap + ", in db.Put", nilMap + ", in db.Put", "partition", true},
		{nilMap + ", in db.Put", nilMap + ", in db.Put2", "kill", false},
		{nilMap, nilMap + ", in db.Put", "kill", true},
		{nilMap, nilMap + ", in db.Put", "partition", false},
		{"panic: runtime error: index out of range, in db.Put", "panic: runtime error: index out of range, in db.Get",
			"kill", true},
	} {
		own := []string{checker.CrashedNode}
		f := &Finding{Anomalies: own, LastWords: crash(c.known), Shows: own, Needs: []string{"kill"}, Stage: 1}
		if f.Explains(checker.CrashedNode, crash(c.now), []string{c.has}) != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}

// A kill between two calls and a missing fsync may leave the same damage, and so the same error.
func TestCause_SameErrorOtherDamage(t *testing.T) {
	own, words := []string{checker.CrashedNode}, []string{"fatal: the log has a gap"}
	effects := func(kinds string) []string { return Effects(strings.Fields(kinds)...) }
	for _, c := range []struct {
		needs, shrunk, run string
		explains, merges   bool // merges: if the run needs all its faults
	}{
		{"power-loss", "power-loss", "torn-power-loss delay", true, true},
		{"power-loss", "power-loss", "kill partition", false, false},
		{"power-loss", "power-loss", "disk-error kill", false, false},
		{"kill partition", "kill partition", "kill replace", true, true},
		{"kill partition", "kill partition", "power-loss", false, false},
		{"kill partition", "power-loss partition", "power-loss", true, false},
		{"kill partition", "kill partition", "power-loss partition", true, true},
	} {
		known := Finding{Anomalies: own, Shows: own, LastWords: words, Needs: effects(c.needs), Runs: []int{1}, Stage: 1}
		fs := Findings{All: []Finding{known},
			Seen: func(int) *Sighting { return &Sighting{Has: effects(c.shrunk), Fixed: true} }}
		explains := fs.Cause(own[0], &Sighting{Anomalies: own, LastWords: words, Has: effects(c.run)}) == 0
		fs.All = append(fs.All, Finding{Anomalies: own, Shows: own, LastWords: words})
		if merges := fs.Same(1, effects(c.run)) == 0; explains != c.explains || merges != c.merges {
			t.Errorf("%+v: the finding explains the run: %t; it takes the run's finding: %t", c, explains, merges)
		}
	}
}

// A crash with an error of its own is no symptom of another one, although it has those faults.
func TestSuspects_OtherError(t *testing.T) {
	own, kill := []string{checker.CrashedNode}, []string{"kill"}
	known := Finding{Anomalies: own, Shows: own, LastWords: []string{"fatal: no log"}, Needs: kill, Stage: 1}
	fs := Findings{All: []Finding{known}, Seen: func(int) *Sighting { return &Sighting{Has: kill} }}
	for words, want := range map[string]int{"fatal: no lock": 0, "": 1} {
		f := Finding{Anomalies: own, Runs: []int{2}, LastWords: strings.FieldsFunc(words, unicode.IsControl)}
		if got := fs.Suspects(f, 1); len(got) != want {
			t.Errorf("a crash with the words %q may repeat %v", words, got)
		}
	}
}

// Programs in C and C++ crash with a signal.
func TestSameCrash_Signals(t *testing.T) {
	const abort, segfault = 6, 11
	exit := func(signal int, words string) []string {
		h := &history.History{Exits: []history.Exit{{Node: "n1", Signal: signal, Words: words}}}
		return LastWords(&checker.Result{Anomalies: nodes.Exits{}.Check(t.Context(), h).Anomalies})
	}
	assertion := func(of string) []string {
		return exit(abort, "db: log.cc:7: virtual void raft::Log::put(const raft::Entry&, unsigned long, "+
			"std::string): Assertion `"+of+"' failed.")
	}
	for _, c := range []struct {
		a, b       []string
		same, sure bool
	}{
		{assertion("term > 0"), assertion("term > 0"), true, true},
		{assertion("term > 0"), assertion("index > 0"), false, true},
		{exit(abort, "F0102 03:04:05 a.cc:7] gap at 1"), exit(abort, "F0102 03:09:01 a.cc:7] gap at 8"), true, true},
		{exit(abort, "Segmentation fault in ack"), exit(abort, "Segmentation fault in ack"), true, true},
		{exit(abort, "Segmentation fault in ack"), exit(abort, "Segmentation fault in free"), true, false},
		{exit(abort, "Segmentation fault in ack"), assertion("term > 0"), false, true},
		{exit(segfault, "compacting"), exit(0, "error reading record 102"), false, true},
		{exit(segfault, "dial failed"), exit(segfault, "not the leader"), true, false},
		{exit(abort, "fatal: raft error -10"), exit(abort, "fatal: raft error -10"), true, true},
		{exit(abort, "fatal: raft error -10"), exit(abort, "fatal: raft error -22"), false, true},
		{exit(abort, "[critical] failed with code 5 at 7"), exit(abort, "[critical] failed with code 5 at 9"), true, true},
		{exit(0, "cannot start: -2"), exit(0, "cannot start: -1"), false, true},
		{exit(0, "init failed, ret 1"), exit(0, "init failed, ret 14"), false, true},
		{exit(0, "no such entry in the invalid log: 7"), exit(0, "no such entry in the invalid log: 9"), true, true},
		{exit(0, "ERROR 4711 no log"), exit(0, "ERROR 4712 no log"), true, true},
		{exit(0, "error 10:31:07 no log"), exit(0, "error 11:02:44 no log"), true, true},
		{exit(abort, "dial failed"), assertion("term > 0"), false, false},
	} {
		if same, sure := SameCrash(c.a, c.b); same != c.same || sure != c.sure {
			t.Errorf("%+v: same is %t, and sure is %t", c, same, sure)
		}
	}
}

// An earlier error names the cause of a crash, but allows no exit by itself.
func TestLastWords_EarlierError(t *testing.T) {
	x := history.Exit{Node: "n1", Words: "ERROR no start", Earlier: "ERROR a gap"}
	found := nodes.Exits{}.Check(t.Context(), &history.History{Exits: []history.Exit{x}}).Anomalies
	if got := LastWords(&checker.Result{Anomalies: found}); len(got) != 1 || got[0] != x.Words+logline.After+x.Earlier {
		t.Errorf("the last words are %q", got)
	}
	for entry, want := range map[string]bool{"/no start$/": true, "/a gap/": false, "/; after: .*a gap/": true} {
		if (nodes.Exits{Allowed: []string{entry}}).Allows(x) != want {
			t.Errorf("%s allows the exit: %t", entry, !want)
		}
	}
}

// A pattern allows the exits that a finding explains, and no others.
// asJSON returns an error as a logger writes it that sorts its fields.
func asJSON(message string) string {
	return `{"action":"startup","build_git_commit":"","build_go_version":"go1.27","build_image_tag":"",` +
		`"build_server_version":"1.38","host_name":"","level":"fatal","msg":"` + message + `","time":"06:49"}`
}

// wrapped is the beginning of many errors.
const wrapped = "cannot start the server: open the store of the metadata: initialize the log of the replicas: " +
	"restore the last snapshot from the folder: read the header of the first segment: "

func TestSameCrash_LongBeginnings(t *testing.T) {
	errors := []string{asJSON("cannot open"), asJSON("cannot listen"), wrapped + "wrong checksum",
		wrapped + "unexpected EOF", asJSON(wrapped + "wrong term"), asJSON(wrapped + "no snapshot"),
		`{"level":"fatal","msg":"giving up","why":"a gap"}`, `{"level":"fatal","msg":"giving up","why":"a lock"}`}
	for _, a := range errors {
		for _, b := range errors {
			if same, sure := SameCrash([]string{a}, []string{b}); same != (a == b) || !sure {
				t.Errorf("same: %v, sure: %v:\n%s\n%s", same, sure, a, b)
			}
		}
	}
}

func TestErrorPatterns(t *testing.T) {
	const null = "panic: runtime error: invalid memory address or nil pointer dereference"
	crashes := [][2]string{
		{`panic: cannot open "a.log" in /data/n1: term 7`, `panic: cannot open "b.log" in /tmp/other: term 12`},
		{"Fri Jan 8 fatal: the log is broken (really?)", "Sat Feb 9 fatal: the log is broken (really?)"},
		{"fatal: the store failed with error -22 at 5", "fatal: the store failed with error -22 at 6"},
		{"fatal: the store failed with error -2 at 5", "fatal: the store failed with error -2 at 7"},
		{"fatal: error 5 in the log", "fatal: error 5 in the log"},
		{"fatal: error 5 in the index", "fatal: error 5 in the index"},
		{"cannot start n1: -2", "cannot start n2: -2"},
		{"cannot start n1: -22", "cannot start n2: -22"},
		{"fatal: no peer", "fatal: no peer; see the log"},
		{"fatal: no peer has the entry", "fatal: no peer has the entry"},
		{"ERROR cannot start 1; after: ERROR a gap at 7", "ERROR cannot start 2; after: ERROR a gap at 9"},
		{"ERROR cannot start 1; after: ERROR the lock is held", "ERROR cannot start 1; after: ERROR the lock is held"},
		{asJSON("cannot open 1"), asJSON("cannot open 2")},
		{asJSON("cannot listen"), asJSON("cannot listen")},
		{wrapped + "wrong checksum at 5", wrapped + "wrong checksum at 77"},
		{wrapped + "unexpected EOF", wrapped + "unexpected EOF"},
		{asJSON(wrapped + "wrong term"), asJSON(wrapped + "wrong term")},
		{asJSON(wrapped + "no snapshot"), asJSON(wrapped + "no snapshot")},
		{null + ", in kv.(*Client).Set", null + ", in kv.(*Client).Set"},
		{null + ", in kv.(*Client).SetAll", null + ", in kv.(*Client).SetAll"},
		{logline.Segfault + " in log_get", logline.Segfault + " in log_get"},
		{logline.Segfault + " in log_get2", logline.Segfault + " in log_get2"},
	}
	for i, ours := range crashes {
		allowed := nodes.Exits{Allowed: ErrorPatterns(ours[:1])}
		for k, other := range crashes {
			words, earlier, _ := strings.Cut(other[1], logline.After)
			if allowed.Allows(history.Exit{Node: "n1", Words: words, Earlier: earlier}) != (i == k) {
				t.Errorf("%q is wrong about %q", allowed.Allowed, other[1])
			}
		}
	}
	x := history.Exit{Words: "loaded snapshot 3", StandsOut: true}
	if got := ErrorPatterns([]string{x.FullReason()}); !(nodes.Exits{Allowed: got}).Allows(x) {
		t.Errorf("%q does not allow %q", got, x.Words)
	}
	if got := ErrorPatterns([]string{null, logline.Segfault, "listening on port 80"}); got != nil {
		t.Errorf("these words name no cause, but have the patterns %q", got)
	}
}
