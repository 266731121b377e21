package report

import (
	"fmt"
	"maps"
	"slices"

	"schism/checker"
)

// lastRuns is how many verdicts of a scenario the page of a store shows in a row.
const lastRuns = 40

// series is the runs of one scenario.
type series struct {
	Name, Counts string
	Last         []indexLine
}

// describeStore gives the page the head and the scenarios of a whole store.
func (p *indexPage) describeStore(in Index) {
	counts, runs := make(map[string]int), make(map[string][]int) // by kind; rows by scenario
	expected, failed := 0, 0
	for i, r := range in.Rows {
		switch good := p.Rows[i].Good; {
		case r.Now != "":
			counts[running]++
			continue
		case good && r.Kind == "":
			expected++
		case !good:
			failed++
		}
		if counts[r.Kind]++; r.Kind == "" {
			runs[r.Name] = append(runs[r.Name], i)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(runs)) {
		p.Scenarios = append(p.Scenarios, p.series(in, runs[name]))
	}
	p.Heading = fmt.Sprintf("%s of %s as expected", thousands(expected), count(counts[""], "run", "runs"))
	switch p.Lede = "What needs a look comes first. Each row links to its report."; {
	case len(in.Rows) == 0:
		p.show(checker.Vacuous)
		p.Heading, p.Lede = "No runs yet", "Runs, suites and hunts appear here."
	case failed == 0:
		p.Lede = "Everything that has ended is as expected. Each row links to its report."
	}
	if counts[""] == 0 && len(in.Rows) > 0 {
		p.Heading = fmt.Sprintf("%s, %s", count(counts["hunt"], "hunt", "hunts"), "no finished run")
	}
	p.Title = p.Heading + " · schism"
	p.Facts = []fact{{"Running", []string{thousands(counts[running])}}, {"Scenarios", []string{thousands(len(runs))}},
		{"Suites", []string{thousands(counts["suite"])}}, {"Hunts", []string{thousands(counts["hunt"])}}}
}

// series describes these rows of one scenario.
func (p *indexPage) series(in Index, rows []int) series {
	slices.SortFunc(rows, func(a, b int) int { return in.Rows[a].Began.Compare(in.Rows[b].Began) })
	s, expected := series{Name: p.Rows[rows[0]].Name}, 0
	for n, i := range rows {
		if p.Rows[i].Good {
			expected++
		}
		if n >= len(rows)-lastRuns {
			s.Last = append(s.Last, p.Rows[i])
		}
	}
	s.Counts = fmt.Sprintf("%s of %s as expected", thousands(expected), thousands(len(rows)))
	return s
}
