package hunt

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker/judge"
	"schism/checker/report"
	"schism/history"
)

// mostLinks is how many of the runs that found the same have a link.
const mostLinks = 5

// writePage writes index.html, with all findings so far.
func (h *hunt) writePage() error {
	page := report.Hunt{Title: h.name, Version: judge.Version(), Spent: h.state.Spent, Runs: h.state.Counts()}
	for _, f := range h.state.Findings {
		text, _ := os.ReadFile(h.file(f)) // there is none before it has shrunk
		control, _ := os.ReadFile(h.controlFile(f))
		row := report.HuntFinding{Anomaly: f.Anomalies[0], Message: f.Message, Often: f.Often(), Text: string(text),
			Control: string(control)}
		if dir := history.RunDir(h.path(f.Name)); exists(dir.Report()) {
			row.Reports = append(row.Reports, report.HuntReport{Name: "the smallest scenario", Page: f.Name + "/report.html"})
		}
		for _, n := range f.Runs[:min(len(f.Runs), mostLinks)] {
			if exists(history.RunDir(h.runDir(n)).Report()) {
				row.Reports = append(row.Reports, report.HuntReport{Name: fmt.Sprintf("run %d", n),
					Page: path.Join("runs", strconv.Itoa(n), "report.html")})
			}
		}
		page.Findings = append(page.Findings, row)
	}
	html, err := report.HuntPage(page)
	if err != nil {
		return err
	}
	return os.WriteFile(h.path("index.html"), html, 0o644)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Often says how often the anomaly comes back.
func (f *Finding) Often() string {
	switch {
	case !f.Examined && f.Failed > 0:
		return fmt.Sprintf("It came back in %d of %d runs. The hunt has not finished the smallest scenario and its control.",
			f.Failed, f.Of)
	case !f.Examined:
		return fmt.Sprintf("Found after %v, and not examined yet.", f.After.Round(time.Second))
	case f.Failed == 0:
		return fmt.Sprintf("Seen once: %d more runs of the same scenario did not find it.", f.Of)
	}
	text := fmt.Sprintf("%d of %d runs of the smallest scenario find it.", f.Failed, f.Of)
	if f.Control != "" {
		text += fmt.Sprintf(" All runs are valid %s.", f.Control)
	}
	return text
}

// Counts returns how many runs had which verdict: "3 invalid, 40 valid".
func (s *State) Counts() string {
	var parts []string
	for _, verdict := range slices.Sorted(maps.Keys(s.Verdicts)) {
		parts = append(parts, fmt.Sprintf("%d %s", s.Verdicts[verdict], verdict))
	}
	return strings.Join(parts, ", ")
}
