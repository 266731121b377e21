package hunt

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/logline"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/census"
	"schism/scenario"
)

// sayProgress says every minute what the hunt is doing, until ctx ends.
func (h *hunt) sayProgress(ctx context.Context) {
	minute := time.NewTicker(time.Minute)
	defer minute.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-minute.C:
		}
		slow := h.slowest()
		h.update(func() {
			lines := []string{"searching; " + cmp.Or(h.state.Counts(), "no run is over yet")}
			for _, f := range h.state.Findings {
				if f.doing != "" {
					lines = append(lines, "trying "+f.Name+": "+f.doing)
				}
			}
			h.o.Say("%s", strings.Join(append(lines, slow...), "\n  "))
		})
	}
}

// slowest describes the run that has taken the longest so far, if that is long.
func (h *hunt) slowest() (lines []string) {
	longest := 30 * time.Second
	for dir, began := range h.playing.Range {
		if took := time.Since(began.(time.Time)); took > longest {
			log, _ := os.ReadFile(history.RunDir(dir.(string)).Log()) // it may have none yet
			longest, lines = took, []string{fmt.Sprintf("%s has run for %v: %s", dir, took.Round(time.Second),
				cmp.Or(logline.Last(string(log)), "it has no log here yet"))}
		}
	}
	return lines
}

// sayFixed warns of few nodes, few clients and needless containers. When a leader fails, few
// clients all wait for it, and none meets the next one.
func (h *hunt) sayFixed() {
	const few = 3 // for each node
	s, err := h.Parse()
	if err == nil && !h.Chooses("workload.clients") && s.Workload.Clients <= few*len(s.Nodes()) {
		h.o.Say("the scenario allows only %s, who may miss short anomalies; without workload.clients, the hunt tries "+
			"up to 60", checker.ShowCount(s.Workload.Clients, "client"))
	}
	const nodes = "cluster.nodes"
	_, noFive := h.Parse(nodes + "=5")
	if err == nil && noFive == nil && !h.Chooses(nodes) && len(s.Nodes()) == draw.FewestNodes {
		h.o.Say("some bugs need five nodes; without %s, the hunt tries three and five", nodes)
	}
	if err == nil && h.Runtime.Name() == "docker" && s.Cluster.Runtime != "docker" && s.NeedsContainers() == nil {
		h.o.Say("starting containers takes much of a hunt's time; with --runtime process, it makes more runs")
	}
}

// silentRuns is how many valid runs have had enough faults to make a node log something.
const silentRuns = 12

// sayIfSilent warns once if the nodes of a cluster log nothing while their peers fail. They
// probably log to files.
func (h *hunt) sayIfSilent(s *scenario.Scenario) {
	const kind = "silent"
	reaction := func(c census.Cause) bool { return c.Fault != "" && !c.Recovery }
	reacts := func(m *moment) bool { return m.Line != "" && slices.ContainsFunc(m.Causes, reaction) }
	if h.state.Verdicts[checker.Valid.String()] < silentRuns || len(s.Nodes()) == 1 || slices.Contains(h.noted, kind) ||
		slices.ContainsFunc(h.state.Learned.Moments, reacts) {
		return
	}
	h.noted = append(h.noted, kind)
	h.o.Say("the nodes log nothing when others fail, so faults cannot aim at their lines, and findings may lack " +
		"their errors; let them log to standard output or standard error, and not only errors")
}
