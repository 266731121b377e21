package importers

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"

	"schism/history"
	"schism/internal/lazy"
)

// In a log, each event has a prefix. Its pattern depends on Jepsen's version, on the test's own
// settings, and on what has collected the output:
//
//	INFO  jepsen.util - 3	:invoke	:read	nil
//	2019-03-01 12:00:00,123{GMT}	INFO	[jepsen worker 3] jepsen.util: 3	:invoke	:read	nil
//	control | INFO [2026-03-01 12:00:00,123] jepsen worker 3 - jepsen.print 3	:invoke	:read	nil
//
// Each of these layouts matches a line with an event. Its group is the beginning of the event.
var (
	// bare is Jepsen's history.txt, which has no prefixes.
	bare = lazy.Regexp(`^((?:\d+|:nemesis)\s+:)`)
	// byLogger has the name of Jepsen's logger at the end of the prefix. That also logs other things.
	byLogger = lazy.Regexp(`jepsen\.(?:util|print)(?::\d+|\x1b\[[\d;]*m|\W)*?\s((?:\d+|:nemesis)\s+:)`)
	// byType has any other prefix.
	byType = lazy.Regexp(`\s((?:\d+|:nemesis)\s+:(?:invoke|ok|fail|info)\s+:)`)
)

// logHead matches the prefix of any message: a level, and then the name of a logger.
var logHead = lazy.Regexp(`(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)` +
	`(?:\s+(?:\[[^\]]*\]\s+)?[\w$-]+(?: -|:)\s|\b.*?[a-z]\.[a-z][\w.$-]*[^\w.$-])`)

// tornEvent matches what is left of an event that has lost its beginning.
var tornEvent = lazy.Regexp(`:(?:invoke|ok|fail|info)\t`)

// maxHead limits the beginning of a line in bytes. No real one is longer.
const maxHead = 300

func headOf(line []byte) []byte { return line[:min(len(line), maxHead)] }

// layoutOf returns the layout of the events in a text, or nil if it has none.
func layoutOf(text []byte) *regexp.Regexp {
	if bare().Match(headOf(bytes.TrimLeft(text, blank))) {
		return bare()
	}
	for _, layout := range []*regexp.Regexp{byLogger(), byType()} {
		for line := range bytes.Lines(text) {
			if layout.Match(headOf(line)) {
				return layout
			}
		}
	}
	return nil
}

// isJepsenLog looks for an event in the lines of head. The errors in other formats may quote one.
func isJepsenLog(head []byte) bool {
	return layoutOf(head) != nil && !isSchism(head) && !isJepsenEDN(head) && !isPorcupineKV(head) && !isJSON(head)
}

// readJepsenLog reads the events in a log. It counts the lines of other loggers, together with
// their continuation lines, such as those of a stack trace. After an event, a continuation line is
// a part of its error. If it has none, the line may be a part of an event that was torn apart.
func readJepsenLog(in io.Reader, m Model) (*Import, error) {
	text, err := readFor(m, in)
	if err != nil {
		return nil, err
	}
	layout := layoutOf(text)
	var all []event
	others := 0
	foreign := layout != nil && layout != bare() // build tools print lines before the log begins
	reason := -1                                 // where the last event's error begins, if it may go on
	if layout == nil {
		layout = byLogger()
	}
	endReason := func(end int) {
		if reason >= 0 {
			all[len(all)-1].err, reason = foreignReason(string(bytes.TrimSpace(text[reason:end]))), -1
		}
	}
	for start := 0; start < len(text); {
		line := firstLine(text[start:])
		switch at := layout.FindSubmatchIndex(headOf(line)); {
		case len(line) > maxEvent:
			return nil, inLine(text, failAt(start, "the line is longer than %d bytes", maxEvent))
		case at != nil:
			endReason(start)
			var e event
			if e, reason, err = logged(text[:start+len(line)], start+at[2]); err != nil {
				return nil, inLine(text, err)
			}
			all, foreign = append(all, e.fold(false)), false
		case len(bytes.TrimSpace(line)) == 0:
		case layout != bare() && logHead().Match(headOf(line)):
			endReason(start)
			others, foreign = others+1, true
		case foreign && (len(all) > 0 || !tornEvent().Match(line)): // a report may quote events
			others++
		case reason < 0 || tornEvent().Match(line):
			return nil, inLine(text, failAt(start, "%.60q is not a line of a Jepsen log", line))
		}
		start += len(line) + 1
	}
	endReason(len(text))
	cut := len(all) > 0 && !delimits(text[len(text)-1]) && all[len(all)-1].at > bytes.LastIndexByte(text, '\n') &&
		mayGoOn(all)
	if cut {
		all = all[:len(all)-1]
	}
	imported, err := assemble(text, all, m)
	if err != nil {
		return nil, err
	}
	imported.Others = others
	if cut {
		imported.History.Torn = fmt.Sprintf("line %d has no newline, so its value may be incomplete",
			lineOf(text, len(text)))
	}
	return imported, nil
}

// mayGoOn reports whether the value of the last event may be incomplete if nothing follows it: 1
// may be the beginning of 12. An answer that repeats what was asked for is complete, and the value
// of a failure does not count.
func mayGoOn(all []event) bool {
	last := &all[len(all)-1]
	if last.kind == history.Fail || last.kind == history.Info || last.value.isNil() {
		return false
	}
	for _, e := range slices.Backward(all[:len(all)-1]) {
		if e.process == last.process {
			return e.value == nil || !bytes.Equal(e.value.text, last.value.text)
		}
	}
	return true
}

// logged reads the event at the end of a text: process, type, operation and value. The reason for a
// failure may follow as free text; reason is its offset, or -1. The content of nemesis events is
// ignored, so all of it counts as such text.
func logged(text []byte, at int) (e event, reason int, err error) {
	if text[at] == ':' {
		return event{at: at, process: history.Nemesis, time: -1, index: -1}, len(text), nil
	}
	r := &ednReader{text: text, pos: at}
	var forms [4]form
	for i := range forms {
		if forms[i], err = r.form(1, at); err != nil {
			return event{}, -1, err
		}
	}
	e, err = (&fields{process: &forms[0], kind: &forms[1], f: &forms[2], value: &forms[3]}).event(at)
	rest := bytes.TrimSpace(text[r.pos:])
	switch failed := e.kind == history.Fail || e.kind == history.Info; {
	case err != nil:
	case failed && (len(rest) > 0 || bytes.HasPrefix(text[r.pos:], []byte("\t"))):
		return e, r.pos, nil
	case len(rest) > 0:
		err = failAt(r.pos, "unexpected text after the value: %.40q", rest)
	}
	return e, -1, err
}
