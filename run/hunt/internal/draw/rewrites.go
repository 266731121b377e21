package draw

import (
	"slices"
	"strings"

	"schism/cluster"
	"schism/nemesis"
	"schism/run/internal/census"
)

// rewrites kills a node in the instant in which a file that it rewrites is empty. Each such file
// has its own run, because the first damage often ends a run.
func (e *episode) rewrites() (all steps) {
	if e.allowAll(); len(e.diskKinds()) == 0 || e.excludes(Disks) || !e.can("kill") || !e.owns(e.recipe) {
		return nil
	}
	files := e.lessons.rewritten()
	i := slices.IndexFunc(files, func(m Moment) bool { return e.opens(m.Call) })
	if i < 0 {
		return e.lacks("no run has shown another file that is rewritten in place")
	}
	e.writeOnce(30)
	// Most such files change at a start or in an election, whichever fault happened to come before.
	m, within := files[i], e.lessons.Pace.Recovery.Round(crashTime)
	causes := []census.Cause{
		{Fault: "kill: all", Lasted: crashTime, Within: within, Recovery: true}, {Fault: "kill: one", Within: within},
	}
	kill := func(_ Moment, node nemesis.Selector, _ nemesis.Kind, _ steps) steps {
		return lasting(e.strike("kill: %s", node), crashTime)
	}
	for _, c := range append(causes, filter(m.Causes, census.Cause.IsMaintenance)...) {
		m.Causes = []census.Cause{c}
		all = join(all, e.atMoment(m, kill), e.recovery(1))
	}
	return all
}

// rewritten returns the moments after which files get their content anew. A log that is truncated,
// to cut it or to let it grow, has many more writes.
func (l Lessons) rewritten() []Moment {
	const mostWrites, mostFiles = 4, 6
	all := filter(l.Moments, func(m Moment) bool {
		files, truncates := strings.CutPrefix(m.Call, cluster.CallTruncate+" ")
		return truncates && m.After && slices.ContainsFunc(l.Moments, func(write Moment) bool {
			return write.Call == cluster.CallWrite+" "+files && write.Count <= mostWrites*m.Count
		})
	})
	slices.SortFunc(all, func(a, b Moment) int { return strings.Compare(a.Call, b.Call) })
	return all[:min(len(all), mostFiles)]
}
