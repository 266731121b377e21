// Package report draws a run as one HTML page: the verdict, how it happened, and whether the test
// was meaningful. The page needs no network and no other file. It claims only what the history and
// the result prove.
//
// The log view treats two lines as one kind if they differ only in numbers, names and times. After
// an exit, and for anomalies such as no-recovery, unavailable and wrong-members, it also shows how
// each log ends: its last lines, and the errors that it repeats most.
package report
