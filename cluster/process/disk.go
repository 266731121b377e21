package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"schism/cluster"
	"schism/cluster/disk"
)

// diskSuffix ends the name of the folder that holds the files of a disk that can fail.
const diskSuffix = ".disk"

// makeData creates the node's directories, and returns the path of the one for its data.
func (n *node) makeData() (path string, err error) {
	if err := n.makeTemp(); err != nil {
		return "", err
	}
	path = filepath.Join(n.cluster.home.path, n.name)
	if err := os.Mkdir(path, 0o755); err != nil || !n.cluster.spec.FaultyDisks {
		return path, err
	}
	folder := path + diskSuffix
	if err := os.Mkdir(folder, 0o755); err != nil {
		return "", err
	}
	if n.disk, err = disk.Mount(folder, path); err != nil {
		return "", err
	}
	return n.disk.Data(), nil
}

func (n *node) closeDisk() error {
	if n.disk == nil {
		return nil
	}
	err := n.disk.Close()
	n.disk = nil
	return err
}

// ChangeDisk implements cluster.Cluster.
func (c *running) ChangeDisk(_ context.Context, node string, change cluster.DiskChange) (did string, err error) {
	err = c.whileStopped(node, func(string) error {
		d, err := c.faultyDisk(node)
		if err == nil {
			did, err = d.Change(change)
		}
		return err
	})
	return did, err
}

// CopyDisk implements cluster.Cluster.
func (c *running) CopyDisk(_ context.Context, node string) error {
	d, err := c.faultyDisk(node)
	if err != nil {
		return err
	}
	return d.Copy()
}

// SetDiskFault implements cluster.Cluster.
func (c *running) SetDiskFault(_ context.Context, node string, f cluster.DiskFault) error {
	d, err := c.faultyDisk(node)
	if err == nil {
		d.Fail(f)
	}
	return err
}

// TestDisk implements cluster.Cluster.
func (c *running) TestDisk(_ context.Context, node string) (cluster.DiskTest, error) {
	d, err := c.faultyDisk(node)
	if err != nil {
		return cluster.DiskTest{}, err
	}
	return d.Test()
}

// TrapDiskCall implements cluster.DiskCalls.
func (c *running) TrapDiskCall(_ context.Context, node string, t cluster.DiskTrap) error {
	d, err := c.faultyDisk(node)
	if err == nil {
		d.Trap(t)
	}
	return err
}

// HeldDiskCall implements cluster.DiskCalls.
func (c *running) HeldDiskCall(_ context.Context, node string) (cluster.DiskCall, error) {
	d, err := c.faultyDisk(node)
	if err != nil {
		return cluster.DiskCall{}, err
	}
	return d.Held(), nil
}

// CountDiskCalls implements cluster.DiskCalls.
func (c *running) CountDiskCalls(_ context.Context, node string) (map[string]int, error) {
	d, err := c.faultyDisk(node)
	if err != nil {
		return nil, err
	}
	return d.Count(), nil
}

func (c *running) faultyDisk(node string) (*disk.Disk, error) {
	n, err := c.open(node)
	if err == nil && n.disk == nil {
		err = errors.New("the cluster was started without disks that can fail")
	}
	if err != nil {
		return nil, err
	}
	return n.disk, nil
}

func (c *running) ListFiles(_ context.Context, node string) (names []string, err error) {
	return names, c.whileStopped(node, func(dir string) error {
		entries, err := os.ReadDir(dir)
		for _, e := range entries {
			if e.Type().IsRegular() {
				names = append(names, e.Name())
			}
		}
		return err
	})
}

func (c *running) ReadFile(_ context.Context, node, name string) (content []byte, err error) {
	return content, c.whileStopped(node, func(dir string) error {
		content, err = os.ReadFile(filepath.Join(dir, filepath.Base(name)))
		return err
	})
}

// WriteFile overwrites the file in place.
func (c *running) WriteFile(_ context.Context, node, name string, content []byte) error {
	return c.whileStopped(node, func(dir string) error {
		f, err := os.OpenFile(filepath.Join(dir, filepath.Base(name)), os.O_WRONLY|os.O_TRUNC, 0)
		if err != nil {
			return err
		}
		defer f.Close()
		if _, err := f.Write(content); err != nil {
			return err
		}
		return f.Sync()
	})
}

// whileStopped calls do with the data directory of a stopped node, and prevents a start of the node
// in the meantime.
func (c *running) whileStopped(name string, do func(dir string) error) error {
	n, err := c.open(name)
	if err != nil {
		return err
	}
	n.orders.Lock()
	defer n.orders.Unlock()
	if p := n.current(); p != nil && !p.gone() {
		return fmt.Errorf("cannot access the disk of node %s while it runs (process %d)", name, p.pid())
	}
	if err := do(n.view.Data); err != nil {
		return fmt.Errorf("the disk of node %s: %w", name, err)
	}
	return nil
}
