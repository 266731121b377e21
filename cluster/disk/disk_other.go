//go:build !linux

package disk

import (
	"errors"

	"schism/cluster"
)

var errLinux = errors.New("disks that can fail need FUSE on Linux")

// Disk exists only on Linux.
type Disk struct{}

// Available returns an error: only Linux has such disks.
func Available() error { return errLinux }

// Mount returns an error: only Linux has such disks.
func Mount(string, string) (*Disk, error) { return nil, errLinux }

// Release has nothing to unmount.
func Release(string) error { return nil }

func (*Disk) Data() string                                      { return "" }
func (*Disk) Files() string                                     { return "" }
func (*Disk) Save() error                                       { return errLinux }
func (*Disk) Copy() error                                       { return errLinux }
func (*Disk) Change(cluster.DiskChange) (did string, err error) { return "", errLinux }
func (*Disk) Fail(cluster.DiskFault)                            {}
func (*Disk) Test() (cluster.DiskTest, error)                   { return cluster.DiskTest{}, errLinux }
func (*Disk) Trap(cluster.DiskTrap)                             {}
func (*Disk) Held() cluster.DiskCall                            { return cluster.DiskCall{} }
func (*Disk) Count() map[string]int                             { return nil }
func (*Disk) Remove() error                                     { return nil }
func (*Disk) Close() error                                      { return nil }
