package hunt

import (
	"os"
	"path/filepath"
	"slices"

	"schism/history"
	"schism/internal/lazy"
	"schism/internal/logline"
	"schism/internal/logtime"
)

// This file reads the errors by which the package causes tells stuck systems apart.

// stuckErrors returns the errors of a stored run whose system has not come back. once is true if
// the nodes have logged them after the last fault, and then kept quiet.
func stuckErrors(dir string, past *history.History) (kinds []string, once bool) {
	q := logtime.Query{Start: past.Header.Started, Nodes: loggingNodes(dir), From: past.LastFault(), To: past.End}
	for _, line := range logtime.NewErrors(os.DirFS(dir), q) {
		kinds = union(kinds, []string{errorOf(line.Text, q.Nodes)})
	}
	if kinds == nil {
		return repeatedErrors(dir, past, logtime.Calmed(os.DirFS(dir), q)), false
	}
	return kinds, true
}

// lastErrors returns the errors at the ends of all logs in a directory, without mild ones.
func lastErrors(dir string) (kinds []string) {
	nodes := loggingNodes(dir)
	for _, node := range nodes {
		for _, line := range logtime.Errors(os.DirFS(dir), node, nodes) {
			if !line.Mild() {
				kinds = append(kinds, errorOf(line.Text, nodes))
			}
		}
	}
	return kinds
}

// mostHarmless limits State.Harmless. The kinds of errors of some systems never end.
const mostHarmless = 500

// noteHarmless keeps the errors in the logs of a valid run.
func (h *hunt) noteHarmless(n int) {
	var kinds []string
	dir := h.runDir(n)
	nodes := loggingNodes(dir)
	for _, node := range nodes {
		for _, line := range logtime.Errors(os.DirFS(dir), node, nodes) {
			kinds = append(kinds, errorOf(line.Text, nodes))
		}
	}
	h.locked(func() {
		if len(h.state.Harmless) <= mostHarmless {
			h.state.Harmless = union(h.state.Harmless, kinds)
		}
	})
}

// logSizes returns the size of each node's log in a directory.
func logSizes(dir string) map[string]int64 {
	sizes := make(map[string]int64)
	for _, node := range loggingNodes(dir) {
		if info, err := os.Stat(logline.File(dir, node)); err == nil {
			sizes[node] = info.Size()
		}
	}
	return sizes
}

func loggingNodes(dir string) (nodes []string) {
	folders, _ := os.ReadDir(filepath.Join(dir, "nodes")) // without logs, the faults alone decide
	for _, folder := range folders {
		nodes = append(nodes, folder.Name())
	}
	return nodes
}

// repeatedErrors returns the error that each node repeats most at the end of a run, without its
// values. If the nodes that have not come back repeat errors, the others do not count. An error
// also does not count if it ended before the log had the size in from.
func repeatedErrors(dir string, past *history.History, from map[string]int64) []string {
	var ofAll, ofStuck []string
	nodes := loggingNodes(dir)
	for _, node := range nodes {
		line, ok := logtime.MostRepeated(logtime.Errors(os.DirFS(dir), node, nodes), from[node])
		if !ok {
			continue
		}
		kind := []string{errorOf(line.Text, nodes)}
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

// errorOf returns the field error of a structured line, or else the line, without its values.
// Several statements may log one error, each with a message of its own.
func errorOf(line string, nodes []string) string {
	line = logline.Clean(line)
	if field := errorField().FindStringSubmatch(line); field != nil {
		line = field[1]
	}
	return logline.Kind(line, nodes...)
}
