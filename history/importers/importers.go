package importers

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"schism/history"
)

// Format is a file format for histories.
type Format struct {
	Name  string
	About string // one line for the help text
	// Detect reports whether a file that begins with head has this format. No file matches two
	// formats.
	Detect func(head []byte) bool
	// Read reads a whole history, whose operations must belong to m. Its errors name the line.
	Read func(in io.Reader, m Model) (*Import, error)
}

const ownFormat = "schism"

// Formats returns all formats. To add one, write a file and add a line here.
func Formats() []Format {
	return []Format{
		{ownFormat, "history.jsonl of a run directory", isSchism, readSchism},
		{"jepsen-edn", "Jepsen's history.edn", isJepsenEDN, readJepsenEDN},
		{"jepsen-log", "Jepsen's history.txt, its jepsen.log, or its output on a terminal", isJepsenLog, readJepsenLog},
		{"jepsen-json", "the same events in JSON, as elle-cli reads them", isJSON, readJSON},
		{"porcupine", "a []porcupine.Operation in JSON, for key-value stores and registers", isPorcupine, readPorcupine},
		{"porcupine-kv", "the key-value logs of Porcupine's tests", isPorcupineKV, readPorcupineKV},
		{"etcd-report", "a report of etcd's robustness tests: its folder, or all operations in one file", isEtcd, readEtcd},
	}
}

// Import is a history that was read, and information about the rest of the file.
type Import struct {
	History *history.History
	Format  string
	Model   string
	// Untimed means that the file contains no times. The events have an order, but all their times
	// are 0.
	Untimed bool
	// StepBack describes the first event with an earlier time than one before it, and how to repair
	// the file. It is empty if there is none.
	StepBack string
	// Unnamed means that the file does not name the processes. The operations followed one another,
	// and the clients are unknown.
	Unnamed bool
	// Uninvoked means that the file has only completions. Any two operations may have overlapped.
	Uninvoked bool
	// Shared means that operations of one client overlap, so that it stands for several.
	Shared bool
	// Crowded means that some events share a line. It is then better to refer to events by their
	// index.
	Crowded bool
	// Nemesis counts the events of the nemesis. Each takes an index, but has no other content: the
	// file does not show whether a fault had its effect.
	Nemesis int
	// Others counts the lines of a log that are not operations: lines of other loggers, and their
	// continuation lines.
	Others int
	// NotJudged lists what the file has and the history lacks: "3 reads of old revisions".
	NotJudged []string
	// Undecided is a sentence on why the history cannot be valid, even if no check finds an anomaly.
	// It is empty for most files.
	Undecided string

	lines []int // of each event, by index; nil if each event has its own line, after a header line
	// operations means that the file has operations, not events. Then lines has their numbers,
	// from 0.
	operations bool
}

// Line returns the number of the line in which an event begins.
func (i *Import) Line(index int64) int {
	if i.lines == nil {
		return int(index) + 2
	}
	return i.lines[index]
}

// place names the line of an event, or the event if its line has several. A negative one is the
// state before the first operation.
func (i *Import) place(event int64) string {
	switch {
	case event < 0:
		return "initial value"
	case i.operations:
		return fmt.Sprintf("operation %d", i.Line(event))
	case i.Crowded:
		return fmt.Sprintf("event %d", event)
	}
	return fmt.Sprintf("line %d", i.Line(event))
}

// Place names the lines of an operation, or its events if a line has several.
func (i *Import) Place(o *history.Operation) string {
	switch {
	case i.operations:
		return i.place(o.Call)
	case o.Return < 0:
		return i.place(o.Call) + ", never answered"
	case i.Crowded:
		return fmt.Sprintf("events %d and %d", o.Call, o.Return)
	}
	return fmt.Sprintf("lines %d and %d", i.Line(o.Call), i.Line(o.Return))
}

// ClientsUnknown returns why it is unknown which client asked for each operation. It is empty if
// that is known.
func (i *Import) ClientsUnknown() string {
	switch {
	case i.Uninvoked:
		return "no operation has an invocation"
	case i.Unnamed:
		return "no event has a process"
	case i.Shared:
		return "operations of one ClientId overlap"
	}
	return ""
}

// headSize is the length of the beginning that Detect gets, in bytes.
const headSize = 64 << 10

// Read reads a history in the named format. If format is empty, it detects the format from the
// first bytes. The file may be compressed with gzip, and begin with a byte order mark. The
// operations must belong to m. If m has no name, the model is the one that the file names; only our
// own format does so. The header of the returned history has the model.
func Read(in io.Reader, format string, m Model) (*Import, error) {
	file := sectionOf(in)
	text, err := unpack(in, maxText)
	if err != nil {
		return nil, err
	}
	f, err := choose(text, format)
	if err != nil {
		return nil, err
	}
	if file != nil && file.Size() > maxText && f.Name != ownFormat { // before it fills the memory
		return nil, tooLarge(maxText)
	}
	imported, err := f.Read(text, m)
	if err != nil {
		return nil, history.Short(err)
	}
	imported.Format, imported.Model = f.Name, imported.History.Header.Model
	if err := imported.checkTimes(); err != nil {
		return nil, err
	}
	return imported, nil
}

func choose(in *bufio.Reader, format string) (Format, error) {
	all := Formats()
	if format != "" {
		at := slices.IndexFunc(all, func(f Format) bool { return f.Name == format })
		if at < 0 {
			return Format{}, fmt.Errorf("unknown format %q: want %s", format, FormatNames())
		}
		return all[at], nil
	}
	head, err := in.Peek(headSize)
	if err != nil && err != io.EOF {
		return Format{}, err
	}
	if len(head) == 0 {
		return Format{}, errors.New("the file is empty")
	}
	at := slices.IndexFunc(all, func(f Format) bool { return f.Detect(head) })
	if at < 0 {
		return Format{}, fmt.Errorf("unknown format of history (known: %s); name the format with --format to see "+
			"what is wrong with the file", FormatNames())
	}
	return all[at], nil
}

// FormatNames returns the names of all formats as a list for people.
func FormatNames() string {
	var names []string
	for _, f := range Formats() {
		names = append(names, f.Name)
	}
	return strings.Join(names, ", ")
}

// maxEvent limits the length of one event in bytes. It equals the limit for the lines of our own
// format.
const maxEvent = 16 << 20

// maxText limits the size in bytes of files that are read as a whole. These are all but our own
// format, which is read line by line.
const maxText = 1 << 30

func readAll(in io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(in, maxText+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxText {
		return nil, tooLarge(maxText)
	}
	return text, nil
}
