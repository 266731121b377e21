package checker

import (
	_ "embed" // for the table of anomalies
	"fmt"
	"slices"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"
)

// The names of anomalies that checkers find.
const (
	StaleRead       = "stale-read"
	LostWrite       = "lost-write"
	DirtyRead       = "dirty-read"
	DuplicateApply  = "duplicate-apply"
	DuplicateID     = "duplicate-id"
	Reordered       = "reordered"
	Fractured       = "fractured"
	NonLinearizable = "non-linearizable"
	MalformedAnswer = "malformed-answer"
	Resurrected     = "resurrected"
	Diverged        = "diverged"

	// Anomalies of logs and watches.
	OffsetConflict = "offset-conflict"
	SkippedRecord  = "skipped-record"
	OutOfOrder     = "out-of-order"

	ReadYourWrites    = "read-your-writes"
	MonotonicReads    = "monotonic-reads"
	MonotonicWrites   = "monotonic-writes"
	WritesFollowReads = "writes-follow-reads"
	// SplitBrain and the following names depend on what the observer saw of the nodes. The last three
	// need a limit in the scenario. For Unavailable it can also follow from the measured failover.
	SplitBrain    = "split-brain"
	TermInflation = "term-inflation"
	Disruption    = "disruption"
	Unavailable   = "unavailable"
	// StuckFollower depends on the observer too, but needs no limit.
	StuckFollower = "stuck-follower"
	// CrashedNode depends on how the nodes' processes ended.
	CrashedNode = "crashed-node"
	// NoRecovery depends on what the run saw while it waited after the last fault.
	NoRecovery = "no-recovery"
	// WrongMembers depends on the lists of members that the nodes showed at the end.
	WrongMembers = "wrong-members"
	// StuckChange depends on the answers that the run got while it asked for a removal.
	StuckChange = "stuck-change"

	// Anomalies of transactions, named after Adya and Elle. G names are cycles of dependencies.
	G0                = "G0"
	G1a               = "G1a"
	G1b               = "G1b"
	G1c               = "G1c"
	GSingle           = "G-single"
	GNonadjacent      = "G-nonadjacent"
	G2Item            = "G2-item"
	G2                = "G2"
	LostUpdate        = "lost-update"
	Internal          = "internal"
	IncompatibleOrder = "incompatible-order"
	MissingCause      = "missing-cause"
	NegativeBalance   = "negative-balance"
)

// Anomalies returns every kind, the worst first.
func Anomalies() []AnomalyKind { return slices.Clone(anomalies()) }

//go:embed anomalies.yaml
var anomaliesYAML string

// The words of anomalies.yaml for the constants. A field that is left out has the zero value.
var (
	contradictedWords = map[string]Contradicted{
		"": OtherValue, "missing-value": MissingValue, "missing-first": MissingFirst, "missed-append": MissedAppend,
		"failed-write": FailedWrite, "other-node": OtherNode, "earlier-holder": EarlierHolder, "nothing": Nothing,
	}
	strengthWords = map[string]Strength{
		"": NoLevel, "every-level": EveryLevel, "read-committed": ReadCommitted, "causal-consistency": CausalConsistency,
		"snapshot-isolation": SnapshotIsolation, "serializable": Serializable,
	}
)

// anomalies reads the table at its first use. A mistake in it is a bug that fails every test.
var anomalies = sync.OnceValue(func() (all []AnomalyKind) {
	var rows []struct {
		Name, Title, About, More, Heading, Conclusion, Contradicts string

		ForbiddenBy string `yaml:"forbidden-by"`
		Example     Example
	}
	d := yaml.NewDecoder(strings.NewReader(anomaliesYAML))
	d.KnownFields(true)
	if err := d.Decode(&rows); err != nil {
		panic(fmt.Sprintf("anomalies.yaml: %v", err))
	}
	for _, r := range rows {
		contradicts, known := contradictedWords[r.Contradicts]
		forbiddenBy, knownToo := strengthWords[r.ForbiddenBy]
		if !known || !knownToo {
			panic(fmt.Sprintf("anomalies.yaml: %s has an unknown word in contradicts or forbidden-by", r.Name))
		}
		if r.Example.Events != "" {
			r.Example.Events = "\n" + r.Example.Events // its readers expect an empty first line
		}
		all = append(all, AnomalyKind{Name: r.Name, Title: r.Title, About: r.About, More: r.More, Heading: r.Heading,
			Conclusion: r.Conclusion, Contradicts: contradicts, ForbiddenBy: forbiddenBy, Example: r.Example})
	}
	return all
})
