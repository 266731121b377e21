package hunt

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"schism/checker/report"
	"schism/cluster"
	"schism/history"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/census"
	"schism/scenario"
)

// moment is a kind of line or call, and what the hunt has done about it.
type moment draw.Moment

// moments is all that a hunt knows of them, the oldest first.
type moments []*moment

// mostMoments limits the kinds of lines, and those of calls.
const mostMoments = 250

// each calls do for the moment of each condition. They are texts, as a census records them. A
// condition that counts calls belongs to another recipe, and takes no turn from at-moments.
func (all moments) each(conditions []string, do func(i int, m *moment)) {
	if len(conditions) == 0 {
		return
	}
	for _, m := range all {
		begin := strings.TrimSuffix((*draw.Moment)(m).Until().String(), "optional: true}") // the nodes may follow
		for i, c := range conditions {
			if rest, ok := strings.CutPrefix(c, begin); ok && !strings.HasPrefix(rest, "hit:") {
				do(i, m)
			}
		}
	}
}

// plan notes the moments of a scenario before it runs, so that other jobs choose other ones.
func (all moments) plan(s *scenario.Scenario) {
	all.each(awaitedBy(s), func(_ int, m *moment) { m.Tried++ })
}

func awaitedBy(s *scenario.Scenario) (conditions []string) {
	s.Nemesis.Each(func(step *nemesis.Step) {
		if step.Until.Moment() != nil {
			conditions = append(conditions, step.Until.String())
		}
	})
	return conditions
}

// learn adds what a run has shown. If the run ended early, the moments that it did not reach get
// their turn back. They do not if it reached none, because the first one may have ended the run.
func (all *moments) learn(s *scenario.Scenario, dir history.RunDir) {
	c, err := census.Load(dir)
	if err != nil {
		return // the run ended early, and others will show the same
	}
	var conditions []string
	for _, a := range c.Awaited {
		conditions = append(conditions, a.Until)
	}
	if planned := awaitedBy(s); 0 < len(conditions) && len(conditions) < len(planned) {
		all.each(planned[len(conditions):], func(_ int, m *moment) { m.Tried = max(0, m.Tried-1) })
	}
	all.each(conditions, func(i int, m *moment) {
		if c.Awaited[i].Saw != "" {
			m.Struck++
		} else {
			m.Missed++
		}
	})
	for _, k := range c.Kinds {
		// Before a create or a write, the files are as they were after the last call.
		if name, _, _ := strings.Cut(k.Call, " "); name != cluster.CallCreate && name != cluster.CallWrite {
			all.add(k, false)
		}
		if k.Call != "" {
			all.add(k, true)
		}
	}
	occasions := draw.Provokers(c.Occasions)
	for _, m := range *all {
		if m.Call == "" || s.Nemesis.OnDisk() { // other runs count no calls
			m.Weigh(occasions)
		}
	}
}

func (all *moments) add(k *census.Kind, after bool) {
	i := slices.IndexFunc(*all, func(m *moment) bool { return m.Line == k.Line && m.Call == k.Call && m.After == after })
	if i < 0 {
		if !all.makeRoom(k.Call != "") {
			return
		}
		i, *all = len(*all), append(*all, &moment{Line: k.Line, Call: k.Call, After: after})
	}
	m := (*all)[i]
	if m.Runs++; slices.ContainsFunc(k.Causes, func(c census.Cause) bool { return c.Fault == "" }) {
		m.Calm++
	}
	m.Add(k.Count, draw.Provokers(k.Causes)...)
}

// makeRoom reports whether there is room for another call, or another line. It may forget one that
// it cannot provoke, such as a line of a crash report. Or else one that a single run has shown:
// that most likely has a value which the masking has missed.
func (all *moments) makeRoom(call bool) bool {
	same := all.only(call)
	if len(same) < mostMoments {
		return true
	}
	i := slices.IndexFunc(same, func(m *moment) bool { return len(m.Causes) == 0 })
	if i < 0 {
		i = slices.IndexFunc(same, func(m *moment) bool { return m.Runs == 1 && m.Struck == 0 })
	}
	if i >= 0 {
		*all = slices.DeleteFunc(*all, func(m *moment) bool { return m == same[i] })
	}
	return i >= 0
}

// only returns the calls, or the lines.
func (all moments) only(calls bool) moments {
	return slices.DeleteFunc(slices.Clone(all), func(m *moment) bool { return (m.Call != "") != calls })
}

// due returns copies of the moments that the hunt can provoke, the most urgent first: those whose
// turn it is, of these the ones that the shard owns, then the risky ones, then those with a sure
// cause, and then the rare ones.
func (all moments) due(shard draw.Shard) (due []draw.Moment) {
	distance := func(m *moment) int { return shard.Distance(int(crc32.ChecksumIEEE([]byte(m.key())) >> 1)) }
	sorted := slices.SortedStableFunc(slices.Values(all), func(a, b *moment) int {
		order := a.turn() - b.turn()
		if order == 0 && shard.Of > 1 {
			order = distance(a) - distance(b)
		}
		return cmp.Or(order, b.promise()-a.promise(), a.Count-b.Count)
	})
	for _, m := range sorted {
		own := draw.Moment(*m)
		own.Causes = m.LikelyCauses()
		if len(own.Causes) > 0 {
			due = append(due, own)
		}
	}
	return due
}

// promise is highest for the moments at which crashes most often do harm: a rename commits one file
// before the others, and a truncate drops data that may not be saved elsewhere yet. Without a sure
// cause, most waits for a moment are in vain.
func (m *moment) promise() (points int) {
	if name, _, _ := strings.Cut(m.Call, " "); m.After && (name == cluster.CallRename || name == cluster.CallTruncate) {
		points += 2
	}
	if m.HasSureCause() {
		points++
	}
	return points
}

func (m *moment) key() string { return fmt.Sprint(m.Line, "\n", m.Call, "\n", m.After) }

// merge adds the moments of another shard. The counts are the greater ones and not the sums, since
// both may have begun with the same memory.
func (all *moments) merge(other moments) {
	known := make(map[string]*moment)
	for _, m := range *all {
		known[m.key()] = m
	}
	for _, m := range other {
		if own := known[m.key()]; own != nil {
			own.Count, own.Runs, own.Tried = max(own.Count, m.Count), max(own.Runs, m.Runs), max(own.Tried, m.Tried)
			own.Struck, own.Missed, own.Calm = max(own.Struck, m.Struck), max(own.Missed, m.Missed), max(own.Calm, m.Calm)
		} else if all.makeRoom(m.Call != "") {
			*all = append(*all, m)
		}
	}
}

// turn counts the attempts at a moment, and a miss twice. Two kinds begin one turn late: one that
// may not come again, and one at which the files are mostly the same as at a neighbouring call.
func (m *moment) turn() int {
	turn := m.Tried + m.Missed
	if m.Runs == 1 {
		turn++
	}
	if draw.Moment(*m).Repeats() {
		turn++
	}
	return turn
}

// rows describes the moments for the page: calls before lines, and rare ones first.
func (all moments) rows() (rows []report.HuntMoment) {
	for _, calls := range []bool{true, false} {
		same := all.only(calls)
		slices.SortStableFunc(same, func(a, b *moment) int { return a.Count - b.Count })
		for _, m := range same {
			row := report.HuntMoment{When: "after the line", Kind: m.Line, Seen: m.Count, Struck: m.Struck, Missed: m.Missed}
			if name, files, _ := strings.Cut(m.Call, " "); m.After {
				row.When, row.Kind = "after "+name, files
			} else if calls {
				row.When, row.Kind = "before "+name, files
			}
			rows = append(rows, row)
		}
	}
	return rows
}
