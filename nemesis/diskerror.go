package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// DiskError makes a few calls to the disks of nodes fail with an I/O error. Unlike BrokenDisk, it
// restarts only the nodes that exit.
type DiskError struct {
	At    Group  `yaml:"at"`
	Call  string `yaml:"call,omitempty"`  // "": write
	Files string `yaml:"files,omitempty"` // as in Moment
	Hit   int    `yaml:"hit,omitempty"`   // as in Moment
	Times int    `yaml:"times,omitempty"` // how many such calls of each node fail; 0: one
	// Partial lets a write succeed up to the end of a page, as when a disk runs out of space.
	Partial bool `yaml:"partial,omitempty"`
	// Held makes the call fail for which the step before has waited. Call, Files and Hit then count
	// only if there is no such call.
	Held bool `yaml:"held,omitempty"`
}

func (f *DiskError) Kind() string              { return "disk-error" }
func (f *DiskError) String() string            { return "disk-error: " + inOneLine(f) }
func (f *DiskError) MarshalYAML() (any, error) { return flowFields(*f) }

// OnDisk marks a fault that needs disks that can fail.
func (f *DiskError) OnDisk() {}

// Choices lists the calls, for the schema.
func (*DiskError) Choices() map[string][]string { return map[string][]string{"call": diskCalls()} }

// Check reports missing nodes, and calls that no disk gets.
func (f *DiskError) Check(nodes []string, d *strictyaml.Document) {
	const example = "write disk-error: {at: leader, call: fsync, times: 1}"
	if len(f.At) == 0 {
		d.Errorf(example, []any{f}, "disk-error needs at")
	}
	for _, n := range []*int{&f.Hit, &f.Times} {
		if d.Has(n) && *n < 1 {
			d.Errorf(example, []any{n}, "hit and times must be 1 or more, found %d", *n)
		}
	}
	if f.Partial && (f.Held || cmp.Or(f.Call, cluster.CallWrite) != cluster.CallWrite) {
		d.Errorf("remove call and held", []any{&f.Partial}, "only a write that is not held can be partial")
	}
	checkCall(cmp.Or(f.Call, cluster.CallWrite), []any{&f.Call}, &f.Files, d)
	f.At.check(nodes, d)
}

// Aim chooses the nodes.
func (f *DiskError) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	s := new(diskErrors)
	what := cluster.DiskTrap{Call: cmp.Or(f.Call, cluster.CallWrite), Files: f.Files, Skip: max(0, f.Hit-1),
		Fail: max(1, f.Times), Partial: f.Partial}
	return s, s.aim(ctx, pick, f.At, what, f.Held)
}

// diskErrors is the strike of DiskError.
type diskErrors struct {
	trappedCalls
	held   []string // the nodes that it holds down
	exited []string // those that it found stopped at its end
}

func (s *diskErrors) Describe() history.Fault {
	about := s.struckBy(history.DiskError)
	about.What += ", for " + count(s.what.Fail, s.what.Call)
	if s.what.Partial {
		about.What += ", from the next page on"
	}
	return about
}

// Latent marks it as a fault that is only measured at its end, when a node has made the call.
func (s *diskErrors) Latent() {}

// Apply keeps other faults from starting the nodes, because the start could meet the error.
func (s *diskErrors) Apply(ctx context.Context, e *Env) error {
	s.held = s.nodes
	e.down.add(s.held, +1)
	for _, node := range s.nodes {
		e.erring.LoadOrStore(node, s)
	}
	return s.set(ctx, e)
}

// Undo gives the nodes time to exit because of their errors, and starts those that are stopped.
func (s *diskErrors) Undo(ctx context.Context, e *Env) error {
	struck, err := s.struck(ctx, true)
	if len(struck) > 0 { // even if they have stopped: a restart could hide an exit that is not yet recorded
		clock.Sleep(ctx, min(max(time.Second, e.Election), callBound))
	}
	defer func() {
		for _, node := range s.held {
			e.erring.CompareAndDelete(node, s)
		}
	}()
	return errors.Join(err, e.down.change(s.held, -1, func(_, free []string) (err error) {
		if s.exited, err = where(ctx, free, e.running, false); err != nil {
			return err
		}
		return nodeset.Each(s.exited, func(node string) error { return e.restart(ctx, node) })
	}))
}

// Gone checks that the nodes that had stopped run again.
func (s *diskErrors) Gone(ctx context.Context, e *Env) (bool, string, error) {
	if len(s.exited) == 0 {
		return true, s.report() + "; no node needed a restart", nil
	}
	gone, seen, err := (&killNodes{victims{nodes: s.exited}}).Gone(ctx, e)
	return gone, fmt.Sprintf("%s; %s had stopped, %s", s.report(), strings.Join(s.exited, ", "), seen), err
}

// metDiskError reports whether a disk error that is not over has made a call of the node fail.
func (e *Env) metDiskError(node string) bool {
	s, ok := e.erring.Load(node)
	if !ok {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), applyBound)
	defer cancel()
	struck, _ := s.(*diskErrors).struck(ctx, false) // a disk that does not answer excuses nothing
	return slices.Contains(struck, node)
}
