// Package recording records a whole run in an emulated machine, and replays it exactly.
//
// QEMU does the hard part. Its machine has one processor whose clock is the number of instructions,
// no disk and no network. All that it does not compute itself, such as random numbers, goes into a
// file of events. The same files and the same events give the same instructions again.
//
// Inside, an ordinary run on child processes takes place: see package guest. To package run, the
// machine is a cluster.Remote, as Kubernetes is.
//
//   - prepare.go writes the machine's files. gather.go and languages.go find them on the host,
//     host.go finds QEMU and a kernel, and root.go packs them.
//   - record.go executes one run, and search.go many, until one shows an anomaly.
//   - manifest.go stores a recording, with the digests of all inputs and outputs.
//   - replay.go executes it again, and compares the outputs.
//   - look.go stops a replay, for the nodes' data or for package gdb.
//
// A recording may come from a stranger. So it holds no arguments for QEMU and no paths of the host.
//
// Each instruction takes one nanosecond, and idle time is skipped, so time in the machine does not
// depend on the host. Three runs in four hold random processes for up to 80 ms, and make each fsync
// take some milliseconds.
//
// The machine gets Python's standard library and the imported modules, Java's runtime and the class
// path, the node_modules beside a script, and Perl's module folders. gdb recognizes a node's
// processes by their log, so a process that redirects both outputs needs a parent that does not.
package recording
