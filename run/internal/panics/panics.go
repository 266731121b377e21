// Package panics finds the panics that no check reports. A web server catches that of a handler, a
// supervisor restarts an Erlang process, and most languages let a thread die alone. Clients may
// notice none of this, but the log shows it.
package panics

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
	"schism/internal/lazy"
	"schism/internal/logline"
	"schism/internal/reasons"
)

// report is how a language or a sanitizer reports a panic.
type report struct {
	begins string                // searching for this is far quicker than for the pattern
	rest   func() *regexp.Regexp // its groups describe the panic
}

var reports = []report{
	{"runtime error: ", lazy.Regexp(`^(.*)`)}, // of Go, and of the sanitizer for undefined behaviour
	{": panic serving ", lazy.Regexp(`^: panic serving \S+ (.*)`)},
	{"WARNING: DATA RACE", lazy.Regexp(`^WARNING: (DATA RACE)\n.*\n +(\S+)`)},
	{"SUMMARY: ThreadSanitizer", lazy.Regexp(`^SUMMARY: (.*)`)},
	{" panicked at ", lazy.Regexp(`^ (panicked at .*?)(?::\n(.*))?\n`)},
	{`Exception in thread "`, lazy.Regexp(`^Exception in thread ".*?" (.*)(?:\n\s+(at .*))?`)},
	{"Exception in thread ", lazy.Regexp(`^.*:\nTraceback .*\n(?: .*\n)*(.*)`)},
	// Many executors catch and log all that a task throws. These classes are mistakes in the program.
	{"\njava.lang.", lazy.Regexp(`^\n(java\.lang\.(?:AssertionError|(?:NullPointer|ClassCast|Arithmetic|` +
		`\w*IndexOutOfBounds)Exception)\b.*)\n\s+(at .*)`)},
	{"Task exception was never retrieved", lazy.Regexp(`^.*\n.*\nTraceback .*\n(?: .*\n)*(.*)`)},
	{"crasher:", lazy.Regexp(`^crasher:\s+initial call: ([^\s,]+)(?s:.*?) (?:exit|error|throw): (.{0,160})`)},
}

const (
	window     = 1 << 20  // bytes of a log in memory
	longest    = 16 << 10 // bytes of one report
	mostPerLog = 100      // reports
	mostNotes  = 3
)

// blamesDisk matches the last words of a node that gives up because its disk has failed.
var blamesDisk = lazy.Regexp(`(?i)err(or|no)?\b|EIO|ENOSPC|space|disk|i/o|sync|writ|sav(e|ing)|stor|persist|flush|` +
	`SIGBUS|\b(rv|rc|ret|res|result|status)\b`)

// Notes returns a note for each of the first kinds of panics of a run. The checks judge the nodes
// that have exited, and a disk that fails explains most panics. But one that ends a node then
// without a word about the disk is often a bug in the handling of the error.
func Notes(dir string, h *history.History) (notes []checker.Note) {
	all, where := nodes.Of(h), make(map[string][]string)
	add := func(node, text string) {
		kind := kindOf(text, all)
		if where[kind] == nil && len(notes) < mostNotes {
			notes = append(notes, checker.Note{Kind: checker.NotePanic, Text: text, Panic: kind})
		}
		where[kind] = append(where[kind], node)
	}
	for _, x := range h.Exits {
		if why := x.Reason(); x.Expected != "" && x.Crashed() && why != "" && !blamesDisk().MatchString(why) {
			add(x.Node, why)
		}
	}
	for _, node := range all {
		if !excused(h, node) {
			for _, text := range inFile(logline.File(dir, node)) {
				add(node, text)
			}
		}
	}
	for i, n := range notes {
		notes[i].Text = fmt.Sprintf("Panic in the log of %s: %s", checker.ShowList(slices.Compact(where[n.Panic])), n.Text)
	}
	return notes
}

func excused(h *history.History, node string) bool {
	return slices.ContainsFunc(h.Exits, func(x history.Exit) bool { return x.Node == node }) ||
		slices.ContainsFunc(h.Faults, func(f history.FaultLife) bool {
			return slices.Contains(f.Resolved().Effects.Any(history.DiskFailed, history.DiskError), node)
		})
}

// kindOf returns the beginning of a panic, without its values. The rest is often a dump of state.
func kindOf(text string, nodes []string) string {
	const enough = 80
	kind := []rune(logline.Kind(text, nodes...))
	return string(kind[:min(len(kind), enough)])
}

func inFile(path string) []string {
	log, err := os.Open(path)
	if err != nil { // a run on existing pods may have no logs
		return nil
	}
	defer log.Close()
	return find(log)
}

// find returns the first panics of a log, each as one line.
func find(log io.Reader) (found []string) {
	r := bufio.NewReaderSize(log, window)
	for {
		text, err := r.Peek(window)
		end := len(text)
		if err == nil {
			end -= longest // later reports may not be complete yet
		}
		found = append(found, inText(text, end)...)
		if err != nil || len(found) >= mostPerLog {
			return found
		}
		_, _ = r.Discard(end) // Peek has read these
	}
}

// inText returns the first panics that begin before an offset.
func inText(text []byte, end int) (found []string) {
	const width = 240
	for _, r := range reports {
		for at, tries := 0, 0; tries < mostPerLog; at, tries = at+1, tries+1 {
			next := bytes.Index(text[at:], []byte(r.begins))
			if at += next; next < 0 || at >= end {
				break
			}
			whole := strings.ReplaceAll(logline.WithoutColours(string(text[at:min(len(text), at+longest)])), "\r", "")
			if groups := r.rest().FindStringSubmatch(whole); groups != nil {
				found = append(found, reasons.Line(strings.Join(groups[1:], " "), width))
			}
		}
	}
	return found
}
