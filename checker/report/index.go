package report

import (
	"cmp"
	_ "embed" // for the page's template
	"fmt"
	"html/template"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"schism/checker"
)

// Index is a page with many runs.
type Index struct {
	Title   string
	Began   time.Time
	Version string
	Longest string // describes the runs that took longest; may be empty
	Rows    []IndexRow
	Store   bool // the rows are all of a store, and not the runs of one suite
	Live    bool // a server sends the page, and the page asks it for changes
}

// IndexRow is one run. In the list of a store it can also be a suite or a hunt.
type IndexRow struct {
	Name, About string
	Page        string          // path of its report, relative to the index
	Result      *checker.Result // nil if it has none
	Err         error           // why it has none
	Took        time.Duration
	Repeats     *IndexRow // the first run, if this one repeats it; usually nil

	Began  time.Time // zero: it is not shown
	Kind   string    // "suite" or "hunt"; empty for a run
	Now    string    // what it is doing; empty: it has ended
	Broken bool      // Err says why its directory cannot be read
}

//go:embed index.html
var indexHTML string

//go:embed index.js
var indexJS string

const running = "running"

// WriteIndex writes the page. Like a report, it needs no network and no other file.
func WriteIndex(w io.Writer, in Index) error {
	page, err := framed(indexHTML, newIndexPage(in))
	if err == nil {
		_, err = w.Write(page)
	}
	if err != nil {
		return fmt.Errorf("the index page: %w", err)
	}
	return nil
}

type indexPage struct {
	frame
	Store     bool
	Rows      []indexLine
	Filters   []string // the verdicts of the rows
	Scenarios []series
}

func (indexPage) Script() template.JS { return template.JS(indexJS) }

func (p indexPage) Policy() string {
	if p.Live {
		return policy(indexJS) + "; connect-src 'self'"
	}
	return policy(indexJS)
}

// indexLine has the texts for one run.
type indexLine struct {
	Name, About, Choice, Class, Verdict, Expected, Found, Took, Why, Began string
	Href                                                                   template.URL
	Repeats                                                                *indexLine
	Good, Bad                                                              bool // neither while it runs
}

func newIndexPage(in Index) *indexPage {
	p := &indexPage{Store: in.Store,
		frame: frame{Skip: "table", Version: in.Version, Run: ellipsis(plain(in.Title), 120), Live: in.Live}}
	var took time.Duration
	expected, worst := 0, checker.Valid
	for _, r := range in.Rows {
		line := newIndexLine(r)
		line.Bad = !line.Good && r.Now == ""
		if line.Good {
			expected++
		} else if line.Bad {
			worst = checker.Compose(worst, verdictOf(r))
		}
		if !slices.Contains(p.Filters, line.Verdict) {
			p.Filters = append(p.Filters, line.Verdict)
		}
		took += r.Took
		p.Rows = append(p.Rows, line)
	}
	p.show(worst)
	if in.Store {
		p.describeStore(in)
		return p
	}
	p.Heading = fmt.Sprintf("%d of %d as expected", expected, len(in.Rows))
	p.Lede = indexLede(expected, len(in.Rows))
	p.Title = mark(worst) + " " + p.Heading + " · schism suite"
	p.Facts = []fact{{"Started", []string{in.Began.UTC().Format("2 Jan 2006, 15:04 UTC")}},
		{"Scenarios", []string{fmt.Sprint(len(in.Rows))}}, {"All runs together", []string{span(took)}}}
	p.Longest = plain(in.Longest)
	return p
}

// verdictOf is the verdict to show for a run that did not end as expected. One that is wrongly
// valid is as bad as one that is wrongly invalid.
func verdictOf(r IndexRow) checker.Verdict {
	if r.Result == nil {
		return checker.Unknown
	}
	if v := r.Result.Verdict; v == checker.Unknown || v == checker.Vacuous {
		return v
	}
	return checker.Invalid
}

func indexLede(expected, all int) string {
	if expected == all {
		return "Every scenario ended as expected: those with a defect found it, and their controls found nothing."
	}
	return count(all-expected, "scenario", "scenarios") + " did not end as expected. Each row links to its report."
}

func newIndexLine(r IndexRow) indexLine {
	line := indexLine{Name: ellipsis(plain(r.Name), 60), About: ellipsis(plain(r.About), 300)}
	if r.Repeats != nil {
		first := newIndexLine(*r.Repeats)
		line.Repeats = &first
	}
	if !r.Began.IsZero() {
		line.Began = r.Began.UTC().Format("2006-01-02 15:04:05 UTC")
	}
	if r.Page != "" {
		line.Href = template.URL((&url.URL{Path: r.Page}).String())
	}
	if r.Took != 0 {
		line.Took = fmt.Sprintf("%.1f s", r.Took.Seconds())
	}
	switch {
	case r.Now != "":
		line.Verdict, line.Why = running, ellipsis(plain(r.Now), 300)
		return line
	case r.Err != nil:
		line.Class, line.Verdict, line.Expected, line.Why = "fail", "no verdict", "no", ellipsis(plain(r.Err.Error()), 300)
		if r.Broken {
			line.Verdict = "broken"
		}
		return line
	case r.Result == nil:
		line.Class, line.Verdict = "vacuous", "not run"
		return line
	}
	line.Choice = ellipsis(plain(r.Result.Choice.String()), 160)
	line.Class, line.Good, line.Expected = r.Result.Verdict.String(), r.Result.AsExpected, "yes"
	line.Verdict = cmp.Or(r.Kind, line.Class)
	if !line.Good {
		line.Expected = "no"
		if len(r.Result.Why) > 0 {
			line.Why = ellipsis(plain(r.Result.Why[0]), 300)
		}
	}
	var found []string
	seen := make(map[string]bool)
	for _, a := range r.Result.Anomalies {
		if !seen[a.Name] {
			seen[a.Name] = true
			found = append(found, kindWords(a.Name))
		}
	}
	line.Found = strings.Join(found, ", ")
	return line
}
