package nemesis

import (
	"cmp"
	"context"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// DiskHang leaves one call to the disk of each node without an answer until the fault ends. Other
// calls go on, so the node may have another role or term when that one returns.
type DiskHang struct {
	At    Group  `yaml:"at"`
	Call  string `yaml:"call,omitempty"`  // "": fsync
	Files string `yaml:"files,omitempty"` // as in Moment
	Hit   int    `yaml:"hit,omitempty"`   // as in Moment
	Held  bool   `yaml:"held,omitempty"`  // as in DiskError
}

func (f *DiskHang) Kind() string              { return "disk-hang" }
func (f *DiskHang) String() string            { return "disk-hang: " + inOneLine(f) }
func (f *DiskHang) MarshalYAML() (any, error) { return flowFields(*f) }

// OnDisk marks a fault that needs disks that can fail.
func (f *DiskHang) OnDisk() {}

// Choices lists the calls, for the schema.
func (*DiskHang) Choices() map[string][]string { return map[string][]string{"call": diskCalls()} }

// Check reports missing nodes, and calls that no disk gets.
func (f *DiskHang) Check(nodes []string, d *strictyaml.Document) {
	const example = "write disk-hang: {at: leader, call: fsync, hit: 1}"
	if len(f.At) == 0 {
		d.Errorf(example, []any{f}, "disk-hang needs at")
	}
	if d.Has(&f.Hit) && f.Hit < 1 {
		d.Errorf(example, []any{&f.Hit}, "hit must be 1 or more, found %d", f.Hit)
	}
	checkCall(cmp.Or(f.Call, cluster.CallFsync), []any{&f.Call}, &f.Files, d)
	f.At.check(nodes, d)
}

// Aim chooses the nodes.
func (f *DiskHang) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	s := new(hangingCalls)
	what := cluster.DiskTrap{Call: cmp.Or(f.Call, cluster.CallFsync), Files: f.Files, Skip: max(0, f.Hit-1), Hang: true}
	return s, s.aim(ctx, pick, f.At, what, f.Held)
}

// hangingCalls is the strike of DiskHang.
type hangingCalls struct{ trappedCalls }

func (s *hangingCalls) Describe() history.Fault {
	about := s.struckBy(history.DiskSlow)
	about.What += ", in one " + s.what.Call
	return about
}

func (s *hangingCalls) Apply(ctx context.Context, e *Env) error { return s.set(ctx, e) }

func (s *hangingCalls) Undo(ctx context.Context, _ *Env) error {
	_, err := s.struck(ctx, true)
	return err
}

// Gone asks the disks whether they still hold a call.
func (s *hangingCalls) Gone(ctx context.Context, e *Env) (bool, string, error) {
	holds := func(ctx context.Context, node string) (bool, error) {
		disks, ok := e.Cluster.(cluster.DiskCalls)
		if _, other := e.trapped.Load(node); other || !ok {
			return false, nil
		}
		call, err := disks.HeldDiskCall(ctx, node)
		return call.Name != "", err
	}
	held, err := where(ctx, s.nodes, holds, true)
	if len(held) > 0 {
		return false, "the disk of " + held[0] + " still holds the call", err
	}
	return err == nil, s.report() + "; no call waits any more", err
}
