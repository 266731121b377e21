package cluster

import (
	"context"
	"time"
)

// The calls to a disk at which a fault can strike.
const (
	CallCreate   = "create" // of a file or a folder
	CallFsync    = "fsync"  // of a file or a folder; also fdatasync, msync and synchronous writes
	CallRename   = "rename"
	CallTruncate = "truncate" // any change of the size without a write; also O_TRUNC
	CallUnlink   = "unlink"   // also rmdir
	CallWrite    = "write"    // not through a mapping; a large one may count as several
)

// DiskCall is a call of a node to its disk. The zero value is no call.
type DiskCall struct {
	Name string `json:"name"`
	File string `json:"file"`         // its path in the data directory, which itself is "."
	To   string `json:"to,omitempty"` // the new path, for a rename
	// Failed is how many calls a trap with Fail has refused, from this one on.
	Failed int `json:"failed,omitempty"`
}

func (c DiskCall) String() string {
	switch {
	case c.To != "":
		return c.Name + " of " + c.File + " to " + c.To
	case c.File == ".":
		return c.Name + " of the data directory"
	}
	return c.Name + " of " + c.File
}

// DiskTrap describes a call that a disk holds. The zero value holds none.
type DiskTrap struct {
	Call string `json:"call"`
	// Files is a pattern as in DiskChange; "": all files. Either path of a rename may match.
	Files string `json:"files,omitempty"`
	// After means that the call takes effect even if its process is killed in it.
	After bool `json:"after,omitempty"`
	// Skip is the number of such calls that pass first.
	Skip int `json:"skip,omitempty"`
	// Fail, if it is not 0, makes this number of such calls fail with EIO. The trap then holds none.
	// That includes the calls which the trap before it still holds.
	Fail int `json:"fail,omitempty"`
	// Partial lets writes fail only from the next page of their file on. What comes before is written.
	Partial bool `json:"partial,omitempty"`
	// Hang holds only this call, and until another trap replaces this one. It may be a call that the
	// trap before still holds.
	Hang bool `json:"hang,omitempty"`
}

// LongestHold limits how long a disk holds a call.
const LongestHold = 10 * time.Second

// DiskCalls is an optional interface of a Cluster with FaultyDisks.
type DiskCalls interface {
	// TrapDiskCall makes the disk of a node hold the next call that fits the trap, and all calls after
	// it. They go on when another trap replaces this one, or after LongestHold. A call ends without
	// effect when its process is killed.
	TrapDiskCall(ctx context.Context, node string, t DiskTrap) error
	// HeldDiskCall returns the call that the trap has caught, unless it has let the calls go on. For
	// a trap with Fail, that is the first call that failed.
	HeldDiskCall(ctx context.Context, node string) (DiskCall, error)
	// CountDiskCalls counts the calls since the last count, by their kind: "fsync wal/*.log".
	CountDiskCalls(ctx context.Context, node string) (map[string]int, error)
}
