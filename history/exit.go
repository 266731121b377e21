package history

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/internal/lazy"
	"schism/internal/logline"
)

// Exited is the F of a Nemesis event that records that a node exited, although nothing had ordered
// it. The value is an Exit. Histories from before it have an Incident instead.
const Exited = "exited"

// Exit says how a node exited.
type Exit struct {
	Status string `json:"status"`           // "exit status 2"
	Signal int    `json:"signal,omitempty"` // that ended it; 0: none
	// Words is the line of its log that best explains the exit.
	Words string `json:"words,omitempty"`
	// Earlier is the first of the errors that it has logged right before Words. It excuses nothing.
	Earlier string `json:"earlier,omitempty"`
	// StandsOut is true if Words names no error, but the logs show that it is the cause.
	StandsOut bool `json:"stands_out,omitempty"`
	// NoMemory is true if the system killed a process for lack of memory at that time.
	NoMemory bool `json:"no_memory,omitempty"`
	// Excuse is why the runtime doubts that the node is to blame.
	Excuse string `json:"excuse,omitempty"`
	// Expected is why a correct node may exit at that time. Such an exit does not change the verdict.
	Expected string `json:"expected,omitempty"`

	Node  string        `json:"-"`
	Text  string        `json:"-"` // "n1 exited unexpectedly, exit status 2: panic: no leader"
	At    time.Duration `json:"-"` // time of the event
	Event int64         `json:"-"` // its index
}

var (
	// trapSignals are those that a program gets for an instruction that it cannot execute.
	trapSignals = []syscall.Signal{syscall.SIGBUS, syscall.SIGILL, syscall.SIGFPE, syscall.SIGTRAP}
	// trapWords are the same in languages that catch these signals.
	trapWords = lazy.Regexp(`^(fatal error: |SIG(BUS|ILL|FPE|TRAP): )`)
	// segfaultWords are those of a program that has used a wrong address or index. They leave out
	// AddressSanitizer's reports of a bus error ("BUS") and of leaks ("12 byte(s) leaked").
	segfaultWords = lazy.Regexp(`^(SIGSEGV: |SUMMARY: AddressSanitizer: [^B\d])|` +
		logline.Segfault)
	// abortWords are those of a program that gives up on purpose.
	abortWords = lazy.Regexp(`^(panic: |SIGABRT: )|panicked at|(?i:assertion\b.*\bfailed)`)
	// fatalWords are those of a line that a program logs before it calls abort.
	fatalWords = lazy.Regexp(`(?i)\bfatal\b|\[crit(ical)?\]`)
	// settingWords name a mistake of the user. Many programs panic for that, too.
	settingWords = lazy.Regexp(`(?i)\b(flags?|options?|arguments?|settings?|usage|(environment|env) var\w*|` +
		`config(uration)? file|(invalid|bad|missing|no) config\w*|(load|pars|read)\w* (the )?config\w*|` +
		`is required|must (be set|specify|provide)|permission denied|missing port|(invalid|unknown) (port|address)|` +
		`cannot assign requested address|no such host|strconv\.\w+|time: invalid duration|yaml|toml)\b|` +
		`\.(json|conf|cfg|ini|pem|crt|key): no such file`)
)

// Crashed reports whether the exit is a segmentation fault, an abort or a panic, and not the way in
// which the node refuses its settings.
func (x Exit) Crashed() bool {
	signal := syscall.Signal(x.Signal)
	if x.Segfault() || slices.Contains(trapSignals, signal) || trapWords().MatchString(x.Words) {
		return true
	}
	return (signal == syscall.SIGABRT || abortWords().MatchString(x.Words)) && !settingWords().MatchString(x.Words)
}

// Segfault reports whether the exit is a segmentation fault, or a runtime error of Go. A correct
// node may give up when its disk fails, also with an abort or a bus error, but not like this.
func (x Exit) Segfault() bool {
	return syscall.Signal(x.Signal) == syscall.SIGSEGV || segfaultWords().MatchString(x.Words) || x.RuntimeError()
}

// RuntimeError reports whether Go has ended the program, for example for a wrong index.
func (x Exit) RuntimeError() bool { return strings.HasPrefix(x.Words, "panic: runtime error") }

// Reason returns what sets this crash apart from others, or "". The last line before a signal is
// there by chance, unless it announces the end.
func (x Exit) Reason() string {
	switch {
	case x.Signal == 0, abortWords().MatchString(x.Words), logline.Abort(x.Words) != "", logline.NamesFunction(x.Words),
		syscall.Signal(x.Signal) == syscall.SIGABRT && fatalWords().MatchString(x.Words):
		return x.Words
	case syscall.Signal(x.Signal) == syscall.SIGSEGV:
		return logline.Segfault
	}
	return ""
}

// FullReason is Reason with what else may set two causes apart.
func (x Exit) FullReason() string {
	why := x.Reason()
	switch {
	case why != "" && x.Earlier != "":
		why += logline.After + x.Earlier
	case x.StandsOut:
		why += logline.Unshared
	}
	return why
}

// UnexpectedExits returns the exits that neither a failing disk nor a change of the members
// explains.
func (h *History) UnexpectedExits() []Exit {
	return slices.DeleteFunc(slices.Clone(h.Exits), func(x Exit) bool { return x.Expected != "" })
}
