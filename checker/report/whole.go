package report

import (
	"fmt"
	"html/template"

	"schism/history"
)

// wholeView is the whole run, as a drawing and as a table of faults.
type wholeView struct {
	Wide, Slim template.HTML
	Caption    string
	Faults     []faultRow
	MoreFaults int
	Exits      []logRow
	MoreExits  int
}

// faultRow is the table row of a fault.
type faultRow struct {
	When, Kind, What string
	Proof            []string
	State            string // held, refuted, unproved
	Nanos            int64  // its start
}

func (c timeline) whole(stories []story) wholeView {
	data := newBinned(c.h)
	text := fmt.Sprintf("%s over %s, with %s; each step of the rate is %s long. The tables say the same in numbers.",
		count(len(c.h.Operations), "operation", "operations"), instant(c.h.End), faultCounts(c.h), span(data.width))
	v := wholeView{
		Wide: c.drawRun(stories, data, wide(), "runw", text), Slim: c.drawRun(stories, data, slim(), "runs", text),
		Caption: "Green: leader, hatched where it had no majority. Yellow: candidate. Line: follower. Crossed: down. " +
			"Shaded: a fault was active. " +
			"Operations count at their end. One without an answer (info) may or may not have happened, and has no latency.",
	}
	struck := c.h.Struck()
	v.MoreFaults = max(0, len(struck)-maxRows)
	for _, f := range struck[:min(len(struck), maxRows)] {
		v.Faults = append(v.Faults, newFaultRow(f))
	}
	exits := c.exits()
	v.Exits, v.MoreExits = exits[:min(len(exits), maxRows)], max(0, len(exits)-maxRows)
	return v
}

func newFaultRow(f history.FaultLife) faultRow {
	row := faultRow{Kind: upper(plain(f.F)), What: struckWords(f), State: "unproved", When: instant(f.Start) + " on"}
	row.Nanos = int64(f.Start)
	if f.Healed >= 0 {
		row.When = instant(f.Start) + " to " + instant(f.Healed)
	}
	if f.Bit != nil {
		row.State = map[bool]string{true: "held", false: "refuted"}[*f.Bit]
	}
	for _, p := range f.Proof {
		row.Proof = append(row.Proof, upper(sentence(ellipsis(plain(p), 300))))
	}
	return row
}
