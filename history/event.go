package history

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"schism/internal/reasons"
)

// Kind is the type of an event: the start or the outcome of an operation. The names are Jepsen's.
type Kind string

const (
	Invoke Kind = "invoke"
	OK     Kind = "ok"   // the operation took effect
	Fail   Kind = "fail" // the operation definitely did not take effect
	Info   Kind = "info" // indeterminate: it may take effect at any time after the invocation, or never
)

// Process is a logical thread of one client. It has at most one open operation. After an info it is
// never used again. Negative values are not clients.
type Process int64

const (
	// Nemesis marks the events of faults.
	Nemesis Process = -1
	// Observer marks what schism saw of the nodes. These events are only for people: no safety checker
	// reads them.
	Observer Process = -2
)

// IsClient reports whether the process is a client. Only operations of clients test the promises of
// the system.
func (p Process) IsClient() bool { return p >= 0 }

func (p Process) String() string {
	switch p {
	case Nemesis:
		return "nemesis"
	case Observer:
		return "observer"
	}
	return strconv.FormatInt(int64(p), 10)
}

func (p Process) MarshalJSON() ([]byte, error) {
	if p.IsClient() {
		return strconv.AppendInt(nil, int64(p), 10), nil
	}
	return json.Marshal(p.String())
}

func (p *Process) UnmarshalJSON(b []byte) error {
	switch string(b) {
	case `"nemesis"`:
		*p = Nemesis
		return nil
	case `"observer"`:
		*p = Observer
		return nil
	}
	n, err := strconv.ParseInt(string(b), 10, 64)
	if err != nil || n < 0 {
		return fmt.Errorf(`process %s: want a number of 0 or more, "nemesis" or "observer"`, b)
	}
	*p = Process(n)
	return nil
}

// Names of operations that several packages use.
const (
	Read  = "read"
	Write = "write"
	CAS   = "cas"
	// Append adds a value to the end of the list that the key holds. A key that was never written
	// holds the empty list, and reads as nil.
	Append = "append"
	// Add adds an integer to a counter, or an element to a set.
	Add = "add"
	// Generate returns an id that no other operation ever returns.
	Generate = "generate"
	// Enqueue puts a value at the end of a queue. Dequeue removes the value at its head, or returns
	// nil if the queue is empty.
	Enqueue = "enqueue"
	Dequeue = "dequeue"
	// Acquire and Release operate on a lock. Their value is the name of the owner, if it has one.
	Acquire = "acquire"
	Release = "release"
	// Get and Put operate on a store whose values are strings, initially the empty one.
	Get = "get"
	Put = "put"
	// Txn is a list of reads, writes and appends that take effect atomically:
	// [["r","x",null],["w","y",2]].
	Txn = "txn"
	// Transfer moves money between accounts of a bank: {"from":"0","to":"1","amount":3}.
	Transfer = "transfer"
	// Delete makes a register nil again, and has no argument then. In a table it has the number of a
	// row, as Insert has. Scan has [first, last], and returns the rows in this range.
	Delete = "delete"
	Insert = "insert"
	Scan   = "scan"
	// Send adds a value to a log, and returns its offset. Poll has an offset, and returns the next
	// Records from there on. Watch does the same for the changes of a register, by their revisions.
	Send  = "send"
	Poll  = "poll"
	Watch = "watch"
	// FinalRead is a read of one node's own state after the run. Its key is empty, its value a
	// FinalState. It is judged for lost writes and divergence, never for linearizability.
	FinalRead = "final-read"
)

// Mismatch is the Error of a cas that failed because the value was not the expected one.
const Mismatch = reasons.Mismatch

// Aborted is the Error of a transaction that had no effect because the workload asked for that.
const Aborted = reasons.Aborted

// Compacted is the Error of a poll or a watch that asked for records which the system has dropped.
// Found is then the first offset that it can still serve.
const Compacted = reasons.Compacted

// Final is the Name of a read that was sent after the system had had its time to settle.
const Final = "final read"

// NotSent begins the Error of an operation that never left its client.
const NotSent = "not sent: "

// Served reports whether a system that works gives this answer: the operation succeeded, or it
// failed only because of what it asked for.
func Served(outcome Kind, why string) bool {
	return outcome == OK || outcome == Fail && reasons.IsServed(why)
}

// Malformed begins the Error of an operation whose answer arrived completely but makes no sense: it
// is not JSON, for example, or it answers a different question. An answer that was truncated, or
// never arrived, is not malformed.
const Malformed = "malformed answer: "

// Value is the argument or the result of an operation, in the JSON of the file. Nil and "null" are
// the value of a key that was never written.
type Value = json.RawMessage

// Event is one line of a history.
type Event struct {
	// Index is the position of the event in the single order that all processes share. An invocation
	// takes its index before its first byte leaves, a completion after its last byte has arrived.
	Index   int64   `json:"index"`
	Time    int64   `json:"time"` // nanoseconds since the start of the run, monotonic
	Process Process `json:"process"`
	Kind    Kind    `json:"type"`
	F       string  `json:"f"`
	// Node is the node that the operation was sent to. If it was sent to several, the completion names
	// the node whose answer counts.
	Node  string `json:"node,omitempty"`
	Key   string `json:"key,omitempty"`
	Value Value  `json:"value"`
	// Error is the reason for fail or info.
	Error string `json:"error,omitempty"`
	// Found is the value that made a cas fail with Mismatch; empty if it is not known.
	Found Value `json:"found,omitempty"`
	// Attempts is how often the client sent the operation, if more than once. All attempts together
	// are one operation, from the first call to the last return.
	Attempts int `json:"attempts,omitempty"`
	// Name is the name that the scenario gives to an operation of its schedule.
	Name string `json:"name,omitempty"`
}

// At is the time of the event since the start of the run.
func (e Event) At() time.Duration { return time.Duration(e.Time) }

// FinalState is the value of a FinalRead: everything that one node holds, at one applied index.
type FinalState struct {
	Applied uint64           `json:"applied"`
	State   map[string]Value `json:"state"`
}

// Behind is the F of observer events about a node that applied nothing for long while clients ran,
// or that had not caught up when the run stopped waiting for it. The value is a Lag.
const Behind = "behind"

// Lag says how far a node was behind the leader, and what it did in the meantime.
type Lag struct {
	Applied   uint64        `json:"applied"`   // the last log entry that the node had applied
	Committed uint64        `json:"committed"` // the last log entry that the leader had committed
	Leader    string        `json:"leader"`
	Follows   bool          `json:"follows"` // the node reported that it followed this leader
	Reached   bool          `json:"reached"` // messages between the two arrived in both directions
	Still     time.Duration `json:"still"`   // how long Applied had not changed, in nanoseconds
	Answers   int           `json:"answers"` // how often the node answered in that time
	// Ahead is the number of nodes that had applied more. It is only recorded while clients run: at
	// the end of a run the final reads show it.
	Ahead int `json:"ahead,omitempty"`
}

func (l Lag) String() string {
	if l.Answers == 0 {
		return "it does not answer"
	}
	return fmt.Sprintf("it has applied the log up to entry %d, and %s has committed entry %d", l.Applied, l.Leader,
		l.Committed)
}

// FinalLooks is the F of the observer event at the end of a run in which clients read all keys once
// more, because the nodes of the system do not show their own state. The value is a Looks.
const FinalLooks = "final-looks"

// Looks says how many keys clients have read once more at the end of a run.
type Looks struct {
	Keys int `json:"keys"` // how many there were to read
	Read int `json:"read"`
}

// StallSeen is the F of observer events with a Stall. The stall concerns the event's Node. Without
// a Node it concerns the process of schism, and perhaps the whole machine.
const StallSeen = "stall"

// Stall is a period, up to its event, without expected activity: schism was not scheduled, or a
// node did not answer.
type Stall struct {
	For time.Duration `json:"for"` // nanoseconds
}
