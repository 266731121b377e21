package checker_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var mutate = flag.Bool("mutate", false, "flip each comparison of the near-linear checks, one at a time, and demand "+
	"that a test fails for each; takes minutes")

// nearLinear lists the functions that decide the near-linear checks, and the tests that must fail
// if one of their comparisons is wrong. It leaves out functions that write messages or choose among
// several proofs.
var nearLinear = []struct {
	pkg, file, tests string
	funcs            []string // nil: all
}{
	{".", "longest.go", "Longest", nil},
	{"internal/align", "align.go", "Align", nil},
	{"register", "zones.go", "Golden|EveryWayAgrees", []string{"zones", "forward", "block", "sweep"}},
	{"register", "valuechains.go", "Golden|EveryWayAgrees", []string{"observe", "addRead", "addReplacement",
		"buildChains", "findProofs", "addProof"}},
	{"register", "tighten.go", "Golden|Tighten|EveryWayAgrees", nil},
	{"register", "refute.go", "Golden|Refute|EveryWayAgrees", []string{"refute", "firstWriters", "createsValue"}},
	{"register", "rewrites.go", "Refute|EveryWayAgrees", []string{"tooFewWrites", "add", "without"}},
	{"list", "list.go", "Golden|RecurringToken|EveryWayAgrees", []string{"judge"}},
	{"list", "key.go", "Golden|NotJudged|RecurringToken|Cancelled|RefusedTokenAgain|EveryWayAgrees",
		[]string{"newKey", "fillWhole", "add", "addAppend", "cutBefore", "withoutRepeats", "newPrefixParser"}},
	{"list", "sightings.go", "Golden|EveryWayAgrees", nil},
	{"list", "missing.go", "Golden|EveryWayAgrees", []string{"isLost", "gaps", "gap", "byAge",
		"byPrefix", "oldestMissing", "lostAtEnd"}},
	{"list", "findings.go", "Golden|EveryWayAgrees", []string{"duplicates", "dirty", "future", "reordered",
		"incompatible"}},
	{"session", "register.go", "Golden|Undecided|AgreesWithBruteForce", []string{"assignVersions", "call", "answer",
		"see"}},
	{"session", "order.go", "Golden|Order|AgreesWithBruteForce", []string{"add", "reach", "ancestors", "move"}},
	{"session", "list.go", "Golden|Undecided|AgreesWithBruteForce", nil},
	{"staleness", "measure.go", "Golden|Undecided|AgreesWithBruteForce", nil},
	{"staleness", "list.go", "Golden|Undecided|AgreesWithBruteForce", nil},
	{"staleness", "staleness.go", "Golden|Undecided|AgreesWithBruteForce", []string{"add", "exceeded"}},
	{"txn", "lists.go", "Golden|Check|AgreesWithBruteForce", []string{"addKey", "findImpossibleElements", "longest",
		"orderByLongest", "mayBeCommitted", "placeReads", "misplacedOwnAppend", "noteSeen", "newLists"}},
	{"txn", "comparereads.go", "Golden|Check|AgreesWithBruteForce", nil},
	{"txn", "listedges.go", "Golden|AgreesWithBruteForce", nil},
	{"txn", "graph.go", "Golden|Check|AgreesWithBruteForce", nil},
	{"txn", "scc.go", "Golden|Check|AgreesWithBruteForce", nil},
	{"txn", "classify.go", "Golden|Cycle|AgreesWithBruteForce", []string{"worst", "findCycle", "cycleName"}},
	{"txn", "registers.go", "Golden|Check|AgreesWithBruteForce", nil},
	{"txn", "registeredges.go", "Golden|AgreesWithBruteForce", nil},
	{"txn", "rwregister.go", "Golden|Check|AgreesWithBruteForce", []string{"judge", "dependencies", "decideOrder"}},
	{"txn", "causes.go", "Golden|CausalConsistency", []string{"newCauses", "version", "eachCause", "limit", "conflict",
		"addOverwrites", "contradiction", "try", "conclude", "decideCauses", "viewOf"}},
	{"txn", "pasts.go", "CausalConsistency", []string{"below", "has", "add", "union", "search"}},
	{"txn", "table.go", "Golden|Check|AgreesWithBruteForce", []string{"fill", "addImpossibleValue"}},
	{"txn", "check.go", "Golden|Check|AgreesWithBruteForce", []string{"conclude", "explainUndecided"}},
	{"txn", "solver.go", "Solver", []string{"earlier", "isTrue", "isFalse", "imply", "add", "sortByLevel", "propagate",
		"watchAnother", "addOrderEdge", "backtrack", "learn", "solve", "holds", "supportingClauses"}},
	{"txn", "sequence.go", "Solver", nil},
	{"txn", "replay.go", "Golden|Check|Replay|AgreesWithBruteForce", nil},
	{"txn", "events.go", "Golden|AgreesWithBruteForce", nil},
	{"txn", "recurring.go", "Golden|Check|AgreesWithBruteForce", nil},
	{"txn", "recentcandidates.go", "Golden|Check|AgreesWithBruteForce", nil},
	{"txn", "ordersearch.go", "Golden|Check|AgreesWithBruteForce", []string{"addRuleFor", "choicesFor"}},
	{"objects", "counter.go", "EveryWayAgrees/^counter", []string{"Counter", "decideCounter", "newSchedule", "call",
		"returnsBefore", "handleReturn", "nextAdd", "apply"}},
	{"objects", "amounts.go", "Refute|EveryWayAgrees/^counter", []string{"refuteCounter"}},
	{"objects", "ordersearch.go", "TimeOuts|EveryWayAgrees", []string{"follow", "useful"}},
	{"objects", "key.go", "Refute|EveryWayAgrees", []string{"withoutRepeats", "knownAt", "beginning"}},
	{"objects", "maxregister.go", "EveryWayAgrees/^max-register$", []string{"decideMax"}},
	{"objects", "pendingreturns.go", "EveryWayAgrees/^counter$", nil},
	{"objects", "set.go", "Refute|EveryWayAgrees/^set$", []string{"newLayers", "addRead",
		"inOrder", "sweep", "earlier", "compare"}},
	{"objects", "queue.go", "Refute|EveryWayAgrees/^queue$", []string{"newQueueValues", "violations",
		"addDequeue", "presentFrom", "presentUntil", "falselyEmpty"}},
	{"objects", "queueorder.go", "Refute|EveryWayAgrees/^queue$", []string{"outOfOrder"}},
	{"objects", "queuemissing.go", "Refute|EveryWayAgrees/^queue$",
		[]string{"neverEnqueued", "refuteQueue", "lostBy", "overtakenByMany"}},
	{"objects", "queuechoice.go", "Queue_Choice", nil},
	{"objects", "projection.go", "Refute|Group|EveryWayAgrees/^group", []string{"add"}},
	{"objects", "kvmissing.go", "Refute|EveryWayAgrees/^text$", []string{"refuteKV"}},
	{"objects", "transactions.go", "Refute|Group|EveryWayAgrees/^group",
		[]string{"decideAsTransactions", "transactions"}},
	{"objects", "mutex.go", "EveryWayAgrees/^lock", []string{"decideLock", "setInterval", "overlap"}},
}

// equivalent has the mutants that no test can notice, and the reason: the verdict does not depend
// on the comparison.
var equivalent = map[string]string{
	"counter.go Counter: o.kind == counterAdd again again": "it only chooses the message",
	"queue.go addDequeue: len(f.Ops) > 1":                  "it only chooses the message",
	"queuemissing.go lostBy: lost > 1":                     "it only chooses the message",

	"lists.go longest: len(v) > len(r.value(longest))": "a shorter list begins none of the longer ones, and all are " +
		"taken apart",
	"lists.go orderByLongest: r.place[s] == unseen": "all lists are then taken apart",
	"scc.go components: s.after != nil": "it is where the search begins, which is the order that it " +
		"finds things in",
	"classify.go findCycle: k == rw": "a cycle with one rw is then found among those with no two " +
		"in a row",
	"rwregister.go judge: len(secondary) > 0":                    "the same graph is then searched again",
	"events.go order: g.committed == nil again":                  "other transactions have no such edge",
	"recurring.go checkRecurring: first == none":                 "the solver then finds the same, with another name",
	"ordersearch.go choicesFor: p > at":                          "it only chooses what the solver tries first",
	"ordersearch.go choicesFor: p < s.place[s.snapshot(reader)]": "it only chooses what the solver tries first",
	"ordersearch.go choicesFor: i == latest":                     "it only chooses what the solver tries first",

	"causes.go conflict: len(overwrites) > enough":      "it is how often a cycle is looked for",
	"causes.go addOverwrites: len(s.known) < mostKnown": "there are then more edges, which the others imply",
	"causes.go try: why.name != checker.G1c":            "it only chooses the message",
	"causes.go decideCauses: len(open) > 0":             "the slower check then decides",
	"pasts.go union: b < a":                             "it chooses one of two equal nodes",
	"pasts.go union: node != *p.node(a)":                "it chooses one of two equal nodes",

	"rwregister.go decideOrder: rs.level.Order != RealTime": "an order is then found later",
	"rwregister.go decideOrder: rs.level.Order == NoOrder":  "an order is then found later",
	"solver.go solve: n%1024 == 0":                          "it is how often the limits are checked",
	"solver.go holds: v.preferred == (l&1 == 0)":            "it only chooses what the solver tries first",
	"solver.go holds: l&1 == 0":                             "it only chooses what the solver tries first",
	"recurring.go writesValue: rs.steps[s].action != reads": "reads then do not share their candidates",

	"recurring.go explainUnwritten: r.steps[why.other].txn == r.steps[s].txn": "it only chooses the message",

	// Sessions and staleness do not parse a list that is a prefix of the longest one. This only saves
	// time.
	"list.go sessions: i%256 == 0": "it is how often the time is asked for",
}

const mutantEnv = "SCHISM_TEST_MUTANT"

// flip is the text of an extra file in the package. All mutants of a package are one binary.
const flip = `package %s

import "os"

var mutant = os.Getenv("` + mutantEnv + `")

func flipIf(name string, holds bool) bool { return holds != (mutant == name) }
`

// TestEveryComparisonMatters runs the mutants: go test ./checker -run EveryComparison -mutate -v.
func TestEveryComparisonMatters(t *testing.T) {
	if !*mutate {
		t.Skip("with -mutate only")
	}
	for _, pkg := range []string{".", "internal/align", "register", "list", "objects", "session", "staleness", "txn"} {
		t.Run(pkg, func(t *testing.T) {
			binary, mutants := build(t, pkg)
			limits := make(map[string]time.Duration) // for each choice of tests
			t.Logf("%d comparisons to flip, one at a time", len(mutants))
			for _, m := range mutants {
				t.Run(m.name, func(t *testing.T) {
					if limits[m.tests] == 0 {
						limits[m.tests] = patience(t, pkg, binary, m.tests)
					}
					limit := limits[m.tests]
					t.Parallel()
					if why, known := equivalent[m.name]; known {
						t.Log(why)
					} else if _, end := run(t, pkg, binary, m, limit); end.Success() {
						t.Errorf("line %d: no test fails when it is flipped", m.line)
					} else if !end.Exited() {
						t.Logf("line %d: its tests do not end within %v", m.line, limit)
					}
				})
			}
		})
	}
}

// patience runs some tests without a mutant, and returns how long they may take with one.
func patience(t *testing.T, pkg, binary, tests string) time.Duration {
	t.Helper()
	out, end := run(t, pkg, binary, mutant{tests: tests}, 10*time.Minute)
	if !end.Success() {
		t.Fatalf("the tests fail without a mutant: %s", out)
	}
	return 5*time.Second + 3*(end.UserTime()+end.SystemTime())
}

type mutant struct {
	name, tests string
	line        int
}

// build makes a test binary in which flipIf wraps every comparison of a package's checks.
func build(t *testing.T, pkg string) (binary string, all []mutant) {
	t.Helper()
	dir := t.TempDir()
	replace := make(map[string]string)
	put := func(name string, source []byte) {
		original, err := filepath.Abs(filepath.Join(pkg, name))
		if err != nil {
			t.Fatal(err)
		}
		replace[original] = filepath.Join(dir, name)
		if err := os.WriteFile(replace[original], source, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, f := range nearLinear {
		if f.pkg == pkg {
			source, mutants := rewrite(t, pkg, f.file, f.funcs)
			for i := range mutants {
				mutants[i].tests = f.tests
			}
			all = append(all, mutants...)
			put(f.file, source)
		}
	}
	put("flipif.go", fmt.Appendf(nil, flip, map[bool]string{true: "checker", false: filepath.Base(pkg)}[pkg == "."]))
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	list := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(list, overlay, 0o644); err != nil {
		t.Fatal(err)
	}
	binary = filepath.Join(dir, "mutants.test")
	if out, err := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-overlay", list, "-o", binary, "./"+
		pkg).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary, all
}

// rewrite wraps each comparison of some functions in flipIf.
func rewrite(t *testing.T, pkg, name string, funcs []string) ([]byte, []mutant) {
	t.Helper()
	source, err := os.ReadFile(filepath.Join(pkg, name))
	if err != nil {
		t.Fatal(err)
	}
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	var all []mutant
	missing := slices.Clone(funcs)
	before := make(map[int]string) // offset → text to insert there
	for _, decl := range file.Decls {
		f, is := decl.(*ast.FuncDecl)
		if !is || funcs != nil && !slices.Contains(funcs, f.Name.Name) {
			continue
		}
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == f.Name.Name })
		ast.Inspect(f, func(n ast.Node) bool {
			c, is := n.(*ast.BinaryExpr)
			if !is || !slices.Contains([]token.Token{token.LSS, token.LEQ, token.GTR, token.GEQ, token.EQL, token.NEQ}, c.Op) {
				return true
			}
			from, to := fset.Position(c.Pos()).Offset, fset.Position(c.End()).Offset
			m := mutant{name: fmt.Sprintf("%s %s: %s", name, f.Name.Name, source[from:to]), line: fset.Position(c.OpPos).Line}
			for slices.ContainsFunc(all, func(o mutant) bool { return o.name == m.name }) {
				m.name += " again"
			}
			all = append(all, m)
			before[from] += fmt.Sprintf("flipIf(%q, ", m.name)
			before[to] = ")" + before[to]
			return true
		})
	}
	if len(missing) > 0 {
		t.Fatalf("%s has no functions %q", name, missing)
	}
	var b bytes.Buffer
	for i, c := range source {
		b.WriteString(before[i])
		b.WriteByte(c)
	}
	return b.Bytes(), all
}

// run runs the tests of a mutant, and kills them at a limit. The limit is processor time, so that a
// busy machine does not pass for a mutant that never ends.
func run(t *testing.T, pkg, binary string, m mutant, limit time.Duration) ([]byte, *os.ProcessState) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", fmt.Sprintf(`ulimit -t %.0f && exec "$@"`, limit.Seconds()), "sh",
		binary, "-test.failfast", "-test.timeout=30m", "-test.run="+m.tests)
	cmd.Dir = pkg
	cmd.Env = append(os.Environ(), mutantEnv+"="+strings.TrimSpace(m.name))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return out, cmd.ProcessState
}
