// Package exec is the driver for clients in any language. Each client is a program that schism
// starts. It gets operations as lines of JSON on its standard input, and answers them on its
// standard output. docs/clients.md describes the protocol.
//
// # Spare programs
//
// When a spare takes over, the next spare starts. Spares end with the workload, before the final
// reads. A program that times out keeps running. When its answer comes, the driver drops the
// answer, and the program becomes a spare. Meanwhile each spare of that node is replaced at most
// once a second. If more programs are late than the node has clients, the driver ends the oldest.
//
// A program that breaks the protocol before the first operation ends the run with an error. The
// scenario in the run directory has dir as an absolute path, so that it runs from any folder.
//
// If info comes at once, again and again, the client pauses for a third of the time that this has
// gone on, and at most for 4 s. Programs end even if schism itself is killed.
package exec
