package hunt

import (
	"os"
	"path/filepath"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
	"schism/internal/logline"
	"schism/internal/logtime"
	"schism/scenario"
)

// A run needs minutes to prove that a system does not come back, and shrinking needs dozens of
// runs. So these wait only as long as a recovery usually takes, and then count the system as stuck.
// That proves nothing: only whole runs give a finding its count, its report and its control.
// The same holds for a loss in a system whose reads may lag, which waits as long for its replicas.

// stuckCheck is how often the smallest scenario of such a finding runs. On a busy machine, each of
// these runs holds its job for minutes.
const stuckCheck = 2

// stuckProof is about how long a run needs to prove that a system is stuck.
const stuckProof = 3 * time.Minute

// proving reports whether the next step of a finding mostly waits for that proof.
func (f *Finding) proving() bool { return f.slow() && f.Stage == counting }

// slow reports whether each run must wait long to prove the finding.
func (f *Finding) slow() bool { return f.stuck() || f.Lags }

// isLoss reports whether a replica that only lags would seem to have an anomaly.
func isLoss(anomaly string) bool { return anomaly == checker.LostWrite || anomaly == checker.Diverged }

// waitedForReplicas reports whether the final reads of a run were repeated for long.
func waitedForReplicas(past *history.History) bool {
	const long = 30 * time.Second
	var written time.Duration
	for _, o := range past.Operations {
		if o.Name() == history.Final {
			return o.CallTime-written >= long
		} else if history.IsWrite(o.F, o.Input) {
			written = o.CallTime
		}
	}
	return false
}

// stuck reports whether the finding is a system or a node that runs, but does not serve again.
func (f *Finding) stuck() bool { return len(f.Anomalies) > 0 && f.Anomalies[0] == checker.NoRecovery }

// seemsStuck reports whether a run gave up its wait for the system.
func seemsStuck(r *checker.Result) bool { return slices.Contains(r.IncidentKinds, history.NoService) }

// usualRecovery returns a time in which the system comes back if it is not stuck.
func (l *experience) usualRecovery(s *scenario.Scenario) time.Duration {
	usual := max(3*time.Second, 4*l.Leader.Failover, 6*s.ElectionTimeout(), 2*l.Startup)
	return max(usual<<l.Slower, 2*l.Leader.AfterCut, 2*l.Pace.Recovery).Round(time.Second)
}

// lastFault returns when the last fault of a run ended.
func lastFault(past *history.History) (end time.Duration) {
	for _, f := range past.Struck() {
		end = max(end, f.Start, f.End)
	}
	return end
}

// repeatedErrors returns the error that each node repeats most at the end of a run, without its
// values. If the nodes that have not come back repeat errors, the others do not count. An error
// also does not count if it ended before the log had the size in from.
func repeatedErrors(dir string, past *history.History, from map[string]int64) []string {
	var nodes, ofAll, ofStuck []string
	folders, _ := os.ReadDir(filepath.Join(dir, "nodes")) // without logs, the faults alone decide
	for _, folder := range folders {
		nodes = append(nodes, folder.Name())
	}
	for _, node := range nodes {
		end := slices.DeleteFunc(logtime.End(os.DirFS(dir), node, nodes), func(e logtime.Ending) bool {
			return e.Offset < from[logline.File("", node)]
		})
		line, ok := logtime.MostRepeated(end)
		if !ok {
			continue
		}
		kind := []string{logline.Kind(errorOf(line.Text), nodes...)}
		ofAll = union(ofAll, kind)
		if slices.ContainsFunc(past.NotRecovered, func(x history.Exit) bool { return x.Node == node }) {
			ofStuck = union(ofStuck, kind)
		}
	}
	if len(ofStuck) > 0 {
		return ofStuck
	}
	return ofAll
}

var errorField = lazy.Regexp(`\berr(?:or)?(?:=|": ?)"((?:[^"\\]|\\.)+)"`)

// errorOf returns the field error of a structured line, or else the line. Several statements may
// log one error, each with a message of its own.
func errorOf(line string) string {
	line = logline.Clean(line)
	if field := errorField().FindStringSubmatch(line); field != nil {
		return field[1]
	}
	return line
}
