package main

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// sign describes the runs that show a bug. README.md describes the fields.
type sign struct {
	Anomalies, With, Without []string
	Log, Unlogged, Message   *regexp.Regexp
}

// groups are names for several kinds of faults.
var groups = map[string]string{
	"any-cut":        "partition|one-way|cut",
	"any-network":    "any-cut|loss|delay|rate-limit|corrupt|late-data|disconnect",
	"any-power-loss": "power-loss|torn-power-loss",
	"any-disk":       "any-power-loss|full-disk|broken-disk|disk-error",
	"any-restart":    "any-disk|kill|shutdown|restart|rolling-restart|upgrade|replace",
	"any-members":    "add|remove|replace",
}

// kinds returns the kinds of faults in a text such as "any-cut|pause".
func kinds(text string) (all []string) {
	for name := range strings.SplitSeq(text, "|") {
		if group, ok := groups[name]; ok {
			all = append(all, kinds(group)...)
		} else {
			all = append(all, name)
		}
	}
	return all
}

// fits reports whether an anomaly of a run, which came after these faults, has the sign.
func (s sign) fits(a checker.Anomaly, faults []string, run string) bool {
	struck := func(text string) bool {
		return slices.ContainsFunc(kinds(text), func(kind string) bool { return slices.Contains(faults, kind) })
	}
	return slices.Contains(s.Anomalies, a.Name) && !slices.ContainsFunc(s.Without, struck) &&
		!slices.ContainsFunc(s.With, func(text string) bool { return !struck(text) }) &&
		(s.Message == nil || s.Message.MatchString(a.Message)) &&
		(s.Log == nil || logged(run, s.Log)) && (s.Unlogged == nil || !logged(run, s.Unlogged))
}

// logged reports whether the log of a node has such a line.
func logged(run string, line *regexp.Regexp) bool {
	logs, _ := filepath.Glob(history.RunDir(run).NodeLog("*"))
	return slices.ContainsFunc(logs, func(log string) bool {
		text, _ := os.ReadFile(log)
		return slices.ContainsFunc(bytes.Split(text, []byte("\n")), line.Match)
	})
}

// shownBy returns the names of the anomalies of a run that fit the bug's signs.
func (b *bug) shownBy(run string) (names []string) {
	var result struct{ Anomalies []checker.Anomaly }
	if readJSON(history.RunDir(run).Result(), &result) != nil || len(result.Anomalies) == 0 {
		return nil
	}
	h, err := history.Load(history.RunDir(run).History())
	if err != nil {
		return nil // the hunt has just removed it
	}
	events := faultEvents(run)
	tried := make(map[string]bool) // a run may have thousands of anomalies that are alike
	for _, a := range result.Anomalies {
		faults := struckBefore(events, provedAt(a, h))
		if key := a.Name + strings.Join(slices.Concat(faults, a.LastWords), " "); !tried[key] {
			tried[key] = true
			if slices.ContainsFunc(b.Signs, func(s sign) bool { return s.fits(a, faults, run) }) {
				names = append(names, a.Name)
			}
		}
	}
	return names
}

// provedAt returns the index of the last event in the proof of an anomaly.
func provedAt(a checker.Anomaly, h *history.History) int64 {
	indexes := slices.Clone(a.Events)
	for _, call := range a.Ops {
		if op := h.Operation(call); op != nil {
			indexes = append(indexes, op.Call, op.Return)
		}
	}
	if len(indexes) == 0 {
		return math.MaxInt64
	}
	return slices.Max(indexes)
}

type faultEvent struct {
	Index int64
	F     string
	Value history.Fault
}

// faultEvents decodes only the lines of faults, which is much cheaper than to load the history.
func faultEvents(run string) (all []faultEvent) {
	text, _ := os.ReadFile(history.RunDir(run).History()) // a cluster that did not start has none
	for line := range bytes.Lines(text) {
		var e faultEvent
		if bytes.Contains(line, []byte(`"phase":`)) && json.Unmarshal(line, &e) == nil && e.F != "load" {
			all = append(all, e)
		}
	}
	return all
}

// proofs returns the IDs of the faults that were proved to have an effect, or to have none.
func proofs(events []faultEvent, effect bool) map[int]bool {
	ids := make(map[int]bool)
	for _, e := range events {
		if f := e.Value; f.Phase == history.FaultProof && f.Bit != nil && *f.Bit == effect {
			ids[f.ID] = true
		}
	}
	return ids
}

// struckBefore returns the kinds of the faults that began before an event, unless they missed.
func struckBefore(events []faultEvent, index int64) (kinds []string) {
	missed := proofs(events, false)
	for _, e := range events {
		if e.Value.Phase == history.FaultStart && e.Index < index && !missed[e.Value.ID] {
			kinds = append(kinds, e.F)
		}
	}
	return kinds
}

func readJSON(file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
