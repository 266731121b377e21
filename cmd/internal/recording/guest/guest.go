// Package guest is the part of a recording that runs inside the emulated machine. schism is its
// first process there: it prepares the machine, starts the run as a second process, and hands the
// run's files to the host.
package guest

import "encoding/json"

// Paths in the machine.
const (
	Program = "/.schism/schism"
	Modules = "/.schism/modules" // of the kernel; they load in the order of their names
	Bin     = "/.schism/bin"     // first on the PATH

	runFolder  = "/.schism/run"
	dataFolder = "/.schism/tmp"
)

// The mailbox is a range of physical memory that the kernel does not use. At the start it holds a
// Job as JSON. At the end it holds a tar archive of the results, after its size in eight bytes. A
// serial port would take minutes for that, and would put each byte into the recording.
const Mailbox, MailboxSize = 256 << 20, 512 << 20

// Failure is the file of the results that has the error, if the run has failed.
const Failure = "failure"

// Job is the run that a machine executes.
type Job struct {
	Scenario string
	StopAt   string // the anomaly at which the run ends early; AnyAnomaly; or ""
	Jitter   bool   // processes wait now and then, and fsync takes time
	Env      []string
	Dir      string // the current directory
	UID, GID int
	Digests  map[string]string // of the nodes' programs, by their paths
}

// AnyAnomaly is a value of Job.StopAt.
const AnyAnomaly = "any"

// Encode returns the content of the mailbox.
func (j Job) Encode() []byte {
	text, _ := json.Marshal(j) // it has only texts and numbers
	return text
}
