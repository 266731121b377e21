package cluster

import (
	"context"
	"errors"
	"time"
)

// DiskFault is what is wrong with a disk. The zero value is a healthy disk.
type DiskFault struct {
	Full   bool          `json:"full,omitempty"`    // nothing more fits on it
	Broken bool          `json:"broken,omitempty"`  // it answers every read, write and fsync with an I/O error
	Slow   time.Duration `json:"slow_ns,omitempty"` // each fsync takes this much longer
}

// DiskChange is what happens to the disk of a stopped node.
type DiskChange struct {
	Do DiskAction `json:"do"`
	// Files is a pattern for path.Match, for FlipBits and Truncate. It stands for the end of a path:
	// without a slash, for the name of a file in any directory.
	Files string `json:"files,omitempty"`
	Seed  uint64 `json:"seed,omitempty"` // for the random choices
}

// DiskAction is the kind of a DiskChange.
type DiskAction string

const (
	LosePower     DiskAction = "lose-power"      // removes everything that was not fsynced
	LosePowerTorn DiskAction = "lose-power-torn" // removes a random part of it
	RestoreCopy   DiskAction = "restore-copy"    // returns to what CopyDisk kept
	FlipBits      DiskAction = "flip-bit"        // flips one random bit in each of the files
	Truncate      DiskAction = "truncate"        // cuts each of the files at a random place
	Wipe          DiskAction = "wipe"            // removes the files and folders whose whole paths match
)

// ErrNoVolume is why a cluster cannot start with disks that can fail.
var ErrNoVolume = errors.New("no volume")

// FaultyDisks makes the disks of nodes fail. This needs Spec.FaultyDisks, because such disks are
// slower than others. If the node has never written to its disk, no fault there can hit it:
// LosePower and TestDisk then return an error.
type FaultyDisks interface {
	// ChangeDisk changes the disk of a stopped node for good, and checks the result. did describes the
	// change.
	ChangeDisk(ctx context.Context, node string, c DiskChange) (did string, err error)
	// CopyDisk keeps a copy of everything on the disk that was fsynced, for RestoreCopy. The node may
	// run.
	CopyDisk(ctx context.Context, node string) error
	// SetDiskFault gives the disk exactly this fault.
	SetDiskFault(ctx context.Context, node string, f DiskFault) error
	// TestDisk writes and fsyncs a file beside the node's data, and removes it.
	TestDisk(ctx context.Context, node string) (DiskTest, error)
}

// DiskTest is the result of a small write with fsync.
type DiskTest struct {
	Error string        `json:"error,omitempty"` // the error that a program gets
	Took  time.Duration `json:"took_ns"`         // the fsync alone
}
