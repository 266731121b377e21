package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// FullDisk lets nothing more fit on the disks of nodes. What is there can be read, changed and
// removed. The nodes restart when the fault ends.
type FullDisk struct{ OfNodes }

// BrokenDisk makes the disks of nodes answer with I/O errors. The nodes restart when the fault
// ends.
type BrokenDisk struct{ OfNodes }

// SlowDisk makes each fsync of nodes take longer.
type SlowDisk struct {
	At Group         `yaml:"at"`
	By time.Duration `yaml:"by"`
}

// leastSlow is the shortest delay that differs clearly from what a busy machine does by itself.
const leastSlow = 50 * time.Millisecond

func (s *SlowDisk) Kind() string              { return "slow-disk" }
func (s *SlowDisk) String() string            { return "slow-disk: " + inOneLine(s) }
func (s *SlowDisk) MarshalYAML() (any, error) { return flowFields(*s) }

// Check reports missing nodes, and a delay that cannot be proved.
func (s *SlowDisk) Check(nodes []string, d *strictyaml.Document) {
	if len(s.At) == 0 || s.By < leastSlow {
		d.Errorf("write slow-disk: {at: leader, by: 500ms}", []any{s},
			"slow-disk needs at, and by with at least %v", leastSlow)
		return
	}
	s.At.check(nodes, d)
}

// OnDisk marks a fault that needs disks that can fail.
func (f *FullDisk) OnDisk() {}

// OnDisk marks a fault that needs disks that can fail.
func (b *BrokenDisk) OnDisk() {}

// OnDisk marks a fault that needs disks that can fail.
func (s *SlowDisk) OnDisk() {}

// Aim chooses the nodes.
func (f *FullDisk) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	return aimDisks(ctx, pick, f.Nodes, cluster.DiskFault{Full: true})
}

// Aim chooses the nodes.
func (b *BrokenDisk) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	return aimDisks(ctx, pick, b.Nodes, cluster.DiskFault{Broken: true})
}

// Aim chooses the nodes.
func (s *SlowDisk) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	return aimDisks(ctx, pick, s.At, cluster.DiskFault{Slow: s.By})
}

func aimDisks(ctx context.Context, pick *Picker, g Group, fault cluster.DiskFault) (Strike, error) {
	chosen, err := pick.victims(ctx, g)
	return &failDisks{chosen, fault}, err
}

// failDisks is the strike of all faults that leave the content of the disks as it is.
type failDisks struct {
	victims
	fault cluster.DiskFault
}

func (f *failDisks) Describe() history.Fault {
	if f.fault.Slow == 0 {
		return f.struckBy(history.DiskFailed)
	}
	about := f.struckBy(history.DiskSlow)
	about.What += fmt.Sprintf(": each fsync takes %v longer", f.fault.Slow)
	return about
}

// Before returns an error if a disk does not work properly even before the fault.
func (f *failDisks) Before(ctx context.Context, e *Env) error {
	var seen string
	for range probeTries {
		sound, what, err := testDisks(ctx, e, f.nodes, f.healthy)
		if err != nil || sound {
			return err
		}
		seen = what
	}
	return fmt.Errorf("a disk does not work properly even before the fault: %s", seen)
}

// Apply lets the nodes exit, unless their disks are only slow.
func (f *failDisks) Apply(ctx context.Context, e *Env) error {
	if f.fault.Slow == 0 {
		e.down.add(f.nodes, +1)
		e.badDisks.add(f.nodes, +1)
	}
	return f.hold(ctx, e, +1)
}

// failedDisk is one fault of one node's disk.
type failedDisk struct {
	node  string
	fault cluster.DiskFault
}

// hold adds the fault to those of the disks (by is +1), or removes it (-1).
func (f *failDisks) hold(ctx context.Context, e *Env, by int) error {
	var own []failedDisk
	for _, node := range f.nodes {
		own = append(own, failedDisk{node, f.fault})
	}
	return e.diskFaults.change(own, by, func(held, _ []failedDisk) error {
		return nodeset.Each(f.nodes, func(node string) error { return e.Cluster.SetDiskFault(ctx, node, worst(held, node)) })
	})
}

// worst returns what all faults together do to the disk of a node.
func worst(held []failedDisk, node string) (all cluster.DiskFault) {
	for _, h := range held {
		if h.node == node {
			all.Full, all.Broken = all.Full || h.fault.Full, all.Broken || h.fault.Broken
			all.Slow = max(all.Slow, h.fault.Slow)
		}
	}
	return all
}

// Bites writes to each disk.
func (f *failDisks) Bites(ctx context.Context, e *Env) (bool, string, error) {
	return testDisks(ctx, e, f.nodes, func(t cluster.DiskTest) bool { return !f.healthy(t) })
}

// Undo restarts the nodes, unless their disks were only slow. A node may have exited because of an
// error, or be about to.
func (f *failDisks) Undo(ctx context.Context, e *Env) error {
	err := f.hold(ctx, e, -1)
	if err != nil || f.fault.Slow > 0 {
		return err
	}
	defer e.badDisks.add(f.nodes, -1)
	return e.down.change(f.nodes, -1, func(_, changed []string) error {
		return nodeset.Each(changed, func(node string) error { return e.restart(ctx, node) })
	})
}

// Gone writes to each disk at which no other fault has the same effect. That one proves its
// own end.
func (f *failDisks) Gone(ctx context.Context, e *Env) (bool, string, error) {
	free := slices.Clone(f.nodes)
	_ = e.diskFaults.change(nil, 0, func(held, _ []failedDisk) error {
		free = slices.DeleteFunc(free, func(node string) bool {
			left := worst(held, node)
			return left.Full || left.Broken || !f.healthy(cluster.DiskTest{Took: left.Slow})
		})
		return nil
	})
	if len(free) == 0 {
		return true, "other faults hold the disks", nil
	}
	return testDisks(ctx, e, free, f.healthy)
}

func (f *failDisks) healthy(t cluster.DiskTest) bool {
	return t.Error == "" && (f.fault.Slow == 0 || t.Took < f.fault.Slow)
}

// testDisks reports whether a small write to each disk ended as wanted.
func testDisks(ctx context.Context, e *Env, nodes []string, wanted func(cluster.DiskTest) bool) (bool, string, error) {
	tests := make([]cluster.DiskTest, len(nodes))
	err := nodeset.Each(nodes, func(node string) (err error) {
		tests[slices.Index(nodes, node)], err = e.Cluster.TestDisk(ctx, node)
		return err
	})
	if err != nil {
		return false, "", err
	}
	all := true
	var words []string
	for i, seen := range tests {
		all = all && wanted(seen)
		took := fmt.Sprintf("fsync took %v", seen.Took.Round(time.Millisecond))
		words = append(words, nodes[i]+": "+cmp.Or(seen.Error, took))
	}
	return all, strings.Join(words, "; "), nil
}

// BadDisk reports whether a fault has filled or broken the node's disk, or has made one of its
// calls fail and is not over. The node may exit then.
func (e *Env) BadDisk(node string) bool { return e.badDisks.holds(node) || e.metDiskError(node) }
