package cluster

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"schism/internal/lazy"
	"schism/internal/logline"
)

// Exit says how a node exited.
type Exit struct {
	Status string // "exit status 2"
	Signal int    // that ended it; 0: none
	Words  string // the line of its log that best explains the exit; "": the log is empty
	// Excuse is why the runtime doubts that the node is to blame, such as a liveness probe.
	Excuse string
	// AtStart is true if the node exited before StartNode returned.
	AtStart bool
}

// SignalOf returns the signal behind an exit status, or 0. Shells and container engines report a
// process that a signal ended with 128 plus the number of the signal.
func SignalOf(status int) int {
	const signals = 64
	if status > 128 && status <= 128+signals {
		return status - 128
	}
	return 0
}

// Incident returns the incident for a node that exited by itself. The last line of its log names
// the cause, unless a signal ended the node.
func (x Exit) Incident(node string) Incident {
	words := x.Words
	i := Incident{Node: node, Kind: Exited, What: "exited unexpectedly, " + x.Status, Exit: x}
	switch {
	case words == "":
	case x.Signal != 0 && !logline.NamesFunction(words):
		i.LastLine = words
	default:
		i.What += ": " + words
	}
	return i
}

// mostOfLog limits how much of a log is searched for the cause. The stack traces of a Go program
// can be long.
const mostOfLog = 1 << 20

// crash matches the line before the stack traces of a Go program that crashed, the reason for the
// end of an Erlang node, and the summary of AddressSanitizer, unless that only counts leaks.
var crash = lazy.Regexp(`(?m)^(panic: |fatal error: |SIG[A-Z]+: |Kernel pid terminated |` +
	`init terminating in |SUMMARY: AddressSanitizer: \D).*$`)

// failedChild matches the innermost error of an Erlang supervisor that could not start. The node's
// own last line leaves that out.
var failedChild = lazy.Regexp(`(?m)^.*(failed_to_start_child,.{1,200})`)

// rustPanic matches the place of a panic in Rust, and its message. Since Rust 1.73 that has a line
// of its own. A program may outlive the panic of a thread, so it counts only near the end of a log.
var rustPanic = lazy.Regexp(`(?m)^thread .* panicked at (.*:\n)?.*$`)

// denied matches a line in which the machine denies a process what it needs. Many programs print a
// stack trace or a farewell after it, which is shorter than afterDenial bytes.
var denied = lazy.Regexp(`(?mi)^.*(address (already )?in use|EADDRINUSE|no space left on device|` +
	`too many open files|cannot allocate memory|transport endpoint is not connected).*$`)

const afterDenial = 8 << 10

// longestReport is how many bytes of details a server may print when it aborts.
const longestReport = 64 << 10

// causedBy matches a cause in a stack trace of Java. The last one is the first that was thrown. It
// counts if the log ends within afterCause bytes.
var causedBy = lazy.Regexp(`(?m)^Caused by: (.*)$`)

const afterCause = 2 << 10

// uncaught matches the exception that has ended a Java program. Other threads may log after it.
var uncaught = lazy.Regexp(`(?m)^Exception in thread "main" (.*)$`)

// anError is a line that names its level, or has it as the first letter, as glog does.
const anError = `(?:.*\b(?:ERROR|FATAL|PANIC)\b|E\d{4,8} ).*`

// errorsInRow captures the first of some errors, which mostly causes the others.
const errorsInRow = `(?m)^(` + anError + `)\n(?:` + anError + `\n)*`

// farewell matches them with a last line that only announces the end.
var farewell = lazy.Regexp(errorsInRow + `(?:.*[]:] +)?(?i:aborting|exiting|terminating|shutting down)\W*\z`)

// failedStart matches them at the end of a log. Each layer of a program that cannot start logs its
// own error, and the last one is the same for all causes. This counts within shortStart bytes: a
// node that has served may have logged errors about its peers before.
var failedStart = lazy.Regexp(errorsInRow + `(` + anError + `)\s*\z`)

const shortStart = 16 << 10

// aboveUsage matches the error of a Go program with cobra, which prints its usage after any error.
// Other goroutines may log in between.
var aboveUsage = lazy.Regexp(`(?m)^(Error: .*)\n(?:.*\n){0,20}Usage:$`)

// assertion matches a failed assertion in any language. If a node has several processes, the others
// may log after it.
var assertion = lazy.Regexp(`(?mi)^.*\bassert(ion)? fail.*$`)

// LastWords returns the line that best explains why a process exited: the line that blames the
// machine or names its crash, or otherwise the last one. The log of this process is between the
// offsets from and to.
func LastWords(log io.ReaderAt, from, to int64) string {
	text, err := io.ReadAll(io.NewSectionReader(log, max(from, to-mostOfLog), min(to-from, mostOfLog)))
	if err != nil {
		return ""
	}
	plain := strings.ReplaceAll(logline.WithoutColours(string(text)), "\r\n", "\n")
	return logline.WithPlace(bestLine([]byte(plain)), plain)
}

func bestLine(text []byte) string {
	if line := denied().Find(text[max(0, len(text)-afterDenial):]); line != nil {
		return string(line)
	}
	if line := crash().Find(text); line != nil {
		if children := failedChild().FindAllSubmatch(text, -1); children != nil {
			return string(children[len(children)-1][1])
		}
		return string(line)
	}
	if lines := rustPanic().Find(text[max(0, len(text)-afterDenial):]); lines != nil {
		return strings.ReplaceAll(string(lines), "\n", " ")
	}
	end := text[max(0, len(text)-longestReport):]
	if line := logline.Abort(string(end)); line != "" {
		return line
	}
	if line := logline.CaughtSegfault(string(text)); line != "" {
		return line
	}
	if line := logline.AboveAbortReport(string(end)); line != "" {
		return line
	}
	if all := causedBy().FindAllSubmatch(text[max(0, len(text)-afterCause):], -1); all != nil {
		return string(all[len(all)-1][1])
	}
	if line := uncaught().FindSubmatch(text[max(0, len(text)-afterDenial):]); line != nil {
		return string(line[1])
	}
	if lines := farewell().FindSubmatch(text[max(0, len(text)-afterCause):]); lines != nil {
		return string(lines[1])
	}
	if len(text) <= shortStart {
		if lines := failedStart().FindSubmatch(text); lines != nil {
			return string(lines[2]) + logline.After + string(lines[1])
		}
	}
	if line := aboveUsage().FindSubmatch(text[max(0, len(text)-afterDenial):]); line != nil {
		return string(line[1])
	}
	if line := logline.AboveTrace(string(end)); line != "" {
		return line
	}
	last := logline.LastEntry(string(withoutUsage(text)))
	if line := assertion().Find(text[max(0, len(text)-afterDenial):]); line != nil && !logline.Complains(last) {
		return string(line)
	}
	return last
}

// LastLines returns the last eight lines of a log between two offsets, indented for an error
// message. A usage text does not count, and of a crash or a stack trace only its first lines do.
// If a page of advice hides an error, that comes first.
func LastLines(log io.ReaderAt, from, to int64) string {
	const maxBytes, maxLines = 4 << 10, 8
	text, err := io.ReadAll(io.NewSectionReader(log, max(from, to-longestUsage), min(to-from, longestUsage)))
	text = []byte(logline.WithoutColours(string(text)))
	if at := crash().FindIndex(text); at != nil {
		lines := bytes.SplitAfter(text[at[0]:min(len(text), at[0]+maxBytes)], []byte("\n"))
		text = bytes.Join(lines[:min(len(lines), maxLines)], nil)
	}
	text = withoutUsage(text)
	cut := max(0, len(text)-maxBytes)
	text = bytes.TrimSpace(text[cut:])
	if err != nil || len(text) == 0 {
		return " (none)"
	}
	lines := strings.Split(string(text), "\n")
	first := max(0, len(lines)-maxLines)
	for i, line := range slices.Backward(lines) {
		if whole := i > 0 || cut == 0; whole && line != "" && line == strings.TrimLeft(line, " \t") {
			first = min(first, i)
			break
		}
	}
	shown := lines[first:min(len(lines), first+maxLines)]
	hidden := slices.IndexFunc(lines[:first], severe().MatchString)
	if hidden >= 0 && !slices.ContainsFunc(shown, severe().MatchString) {
		shown = append([]string{lines[hidden], "..."}, shown...)
	}
	return "\n    " + strings.Join(shown, "\n    ")
}

var severe = lazy.Regexp(`\b(ERROR|FATAL)\b`)

// longestUsage is the size of the longest log that may consist of an error and a usage text.
const longestUsage = 64 << 10

var (
	usageStart = lazy.Regexp(`(?mi)^([ \t]*usage( of .*)?:|[ \t]+--?\w)`)
	usageFlag  = lazy.Regexp(`(?m)^[ \t]+--?\w|\[-|\[(?i:options|flags)\]`)
	// complaint matches the error that some programs print below the usage text.
	complaint = lazy.Regexp(`(?i)^(\S.*)?\b(error|fatal)\b`)
)

// withoutUsage removes the usage text with which a program hides the error above it. It only does
// so near the beginning of a log, and if the text is as indented as a list of flags.
func withoutUsage(log []byte) []byte {
	const mostAbove = 30 // lines
	at := usageStart().FindIndex(log)
	if at == nil || len(log) >= longestUsage {
		return log
	}
	above, usage := bytes.TrimSpace(log[:at[0]]), bytes.TrimRight(log[at[0]:], " \t\r\n")
	var indented, other int
	for line := range bytes.Lines(usage) {
		switch {
		case len(bytes.TrimSpace(line)) == 0:
		case line[0] == ' ' || line[0] == '\t':
			indented++
		default:
			other++
		}
	}
	if len(above) == 0 || bytes.Count(above, []byte("\n")) > mostAbove || !usageFlag().Match(usage) ||
		other > indented+2 {
		return log
	}
	if last := usage[bytes.LastIndexByte(usage, '\n')+1:]; complaint().Match(last) {
		return slices.Concat(above, []byte("\n"), last)
	}
	return above
}
