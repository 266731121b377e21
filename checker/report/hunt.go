package report

import (
	"cmp"
	_ "embed" // for the page's template
	"fmt"
	"html/template"
	"net/url"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// Hunt is a page with what a hunt found.
type Hunt struct {
	Title    string
	Version  string // of schism
	Spent    time.Duration
	Runs     string // how many had which verdict
	Findings []HuntFinding
	Advice   string // on where to begin; may be empty
	// Doubt says why the hunt is undecided, even without a finding; empty: it is not.
	Doubt     string
	Undecided []HuntReport
	Moments   []HuntMoment
	Recipes   []HuntRecipe
	Known     []HuntKnown
}

// HuntKnown is a finding of an earlier hunt.
type HuntKnown struct {
	Name, Status string
	Back         bool // it was fixed, and fails again
	Reports      []HuntReport
}

// HuntRecipe is the account of a recipe.
type HuntRecipe struct {
	Name, About             string
	Episode                 bool // it writes a part of a run
	Runs, Vacuous, Findings int
	Seconds                 float64
	Unused                  string // why it has had no run; empty: it has
}

// HuntMoment is a kind of line or call that the system has shown.
type HuntMoment struct {
	When   string // "before fsync"
	Kind   string // the masked line, or the files
	Seen   int
	Struck int // faults at this moment
	Missed int // waits in which it did not come
}

// HuntFinding is one cause of anomalies.
type HuntFinding struct {
	Anomaly string // its name, such as lost-write
	Message string
	Others  []string // the messages of the other anomalies that it causes
	Often   string   // how often it comes back
	Recipe  string   // that made it; may be empty
	File    string   // of the smallest scenario
	Text    string   // its YAML; empty if the anomaly did not come back
	Control string   // the YAML of a scenario that is valid; may be empty
	Change  string   // what the control does differently
	Next    []string // commands, for the folder of the hunt
	Reports []HuntReport
	Drawing *Drawing // of a run that found it; may be nil
}

// Drawing is the story of an anomaly and the faults of its run, for the page of a hunt.
type Drawing struct {
	View   storyView // of the whole run if the proof has no operations
	Faults []string
}

// Draw draws an anomaly of a history. Drawings on one page need different numbers.
func Draw(h *history.History, a checker.Anomaly, number int) *Drawing {
	d, c := new(Drawing), newTimeline(h, nodesOf(Input{History: h}))
	if s, ok := c.storyOf(a); ok {
		d.View, _ = c.view(s, number)
	} else {
		id, data, about := fmt.Sprint("run", number), newBinned(h), "The operations, faults and roles of the whole run"
		d.View.Wide, d.View.Slim = c.drawRun(nil, data, wide(), id+"w", about), c.drawRun(nil, data, slim(), id+"s", about)
	}
	for _, f := range h.Struck() {
		row, words := newFaultRow(f), c.struck(f)
		d.Faults = append(d.Faults, "From "+row.When+": "+words[0].Text+words[1].Text)
	}
	d.Faults = shorten(d.Faults, maxRows)
	return d
}

// HuntReport is a link to the report of a run.
type HuntReport struct {
	Name, Page string // the path is relative to the page
}

// Href returns the link to the report.
func (r HuntReport) Href() template.URL { return template.URL((&url.URL{Path: r.Page}).String()) }

// Words returns the name of the anomaly as people say it.
func (f HuntFinding) Words() string { return upper(kindWords(f.Anomaly)) }

//go:embed hunt.html
var huntHTML string

type huntPage struct {
	frame
	Findings  []HuntFinding
	Known     []HuntKnown
	Doubt     string // beside findings
	Undecided []HuntReport
	Struck    []HuntMoment
	NotYet    []HuntMoment
	// The recipes for whole runs and for episodes that have had a run, and all others.
	OfRuns, OfEpisodes, Unused []HuntRecipe
}

// HuntPage returns the page as HTML. Like a report, it needs no network and no other file.
func HuntPage(h Hunt) ([]byte, error) {
	verdict, p := checker.Valid, &huntPage{Findings: h.Findings, Known: h.Known, Undecided: h.Undecided, frame: frame{
		Run: h.Title, Version: h.Version, Skip: "findings",
		Heading: "Nothing found", Lede: "No run found an anomaly. A longer hunt tries other faults.",
		Facts: []fact{{"Time", []string{h.Spent.Round(time.Second).String()}}, {"Runs", []string{h.Runs}}},
	}}
	for _, m := range h.Moments {
		if m.Struck > 0 {
			p.Struck = append(p.Struck, m)
		} else {
			p.NotYet = append(p.NotYet, m)
		}
	}
	for _, r := range h.Recipes {
		switch {
		case r.Runs+r.Findings == 0:
			p.Unused = append(p.Unused, r)
		case r.Episode:
			p.OfEpisodes = append(p.OfEpisodes, r)
		default:
			p.OfRuns = append(p.OfRuns, r)
		}
	}
	if len(h.Known) > 0 {
		p.Heading, p.Lede = "Nothing new", "No run found a cause besides the known ones."
	}
	if h.Doubt != "" {
		verdict, p.Heading, p.Lede = checker.Unknown, "Undecided", h.Doubt
	}
	if slices.ContainsFunc(h.Known, func(k HuntKnown) bool { return k.Back }) {
		verdict, p.Heading, p.Lede = checker.Invalid, "A fixed finding is back", "Its scenario fails again."
	}
	if n := len(h.Findings); n > 0 {
		verdict, p.Heading = checker.Invalid, count(n, "finding", "findings")
		p.Lede = cmp.Or(h.Advice, "What comes back has the smallest scenario that still shows it. Run it with schism run.")
		p.Doubt = h.Doubt
	}
	p.show(verdict)
	p.Title = p.Heading + " · " + h.Title + " · schism hunt"
	page, err := framed(huntHTML, p)
	if err != nil {
		return nil, fmt.Errorf("the page of the hunt: %w", err)
	}
	return page, nil
}
