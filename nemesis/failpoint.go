package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// What a failpoint does when the node reaches it.
const (
	ActionCrash = "crash" // the node exits at once, as by SIGKILL
	ActionHold  = "hold"  // whatever reaches it waits until the fault ends
	ActionSleep = "sleep" // whatever reaches it waits for a time
	ActionError = "error" // whatever reaches it fails like an I/O operation
)

// Actions returns all actions.
func Actions() []string { return []string{ActionCrash, ActionError, ActionHold, ActionSleep} }

// Failpoint arms a named place in the nodes' own code. The proof is an announcement, which a node
// sends before the failpoint acts. So a failpoint that no node reaches is a fault that had no
// effect. Nodes that crashed start again when the fault ends.
type Failpoint struct {
	Name   string        `yaml:"name"`
	At     Group         `yaml:"at"`
	Action string        `yaml:"action"`
	For    time.Duration `yaml:"for,omitempty"`   // for the action sleep
	Hit    int           `yaml:"hit,omitempty"`   // which passage triggers it; 0: the first
	Every  bool          `yaml:"every,omitempty"` // every passage triggers it
	Peer   string        `yaml:"peer,omitempty"`
	Key    string        `yaml:"key,omitempty"`
	// UpTo names an operation of the schedule. Its log entry, and those before it, still pass.
	UpTo string `yaml:"up-to,omitempty"`
}

func (f *Failpoint) Kind() string              { return "failpoint" }
func (f *Failpoint) String() string            { return "failpoint: " + inOneLine(f) }
func (f *Failpoint) MarshalYAML() (any, error) { return flowFields(*f) }

// Check reports a missing name, action or node. Only the target knows which failpoints exist.
func (f *Failpoint) Check(nodes []string, d *strictyaml.Document) {
	if f.Name == "" || len(f.At) == 0 || f.Action == "" {
		d.Errorf("write failpoint: {name: append.after-fsync, at: leader, action: crash}", []any{f},
			"a failpoint needs name, at and action")
		return
	}
	f.At.check(nodes, d)
	if !slices.Contains(Actions(), f.Action) {
		d.Errorf(strictyaml.DidYouMean(f.Action, Actions()), []any{&f.Action}, "unknown action %q", f.Action)
	}
	if (f.Action == ActionSleep) != (f.For > 0) {
		d.Errorf("write action: sleep, for: 500ms", []any{&f.For, &f.Action},
			"the action sleep needs for; other actions do not have it")
	}
	if f.Hit < 0 || f.Hit > 0 && f.Every {
		d.Errorf("", []any{&f.Hit}, "hit must be 1 or more, and cannot be combined with every")
	}
	if f.Peer != "" && !slices.Contains(nodes, f.Peer) {
		d.Errorf(hintFor(f.Peer, nodes, nodes), []any{&f.Peer}, "unknown node %q: the cluster has %d nodes", f.Peer,
			len(nodes))
	}
}

// FromWithin marks a fault that needs Control.
func (f *Failpoint) FromWithin() {}

// Aim chooses the nodes.
func (f *Failpoint) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, f.At)
	return &trapNodes{spec: f, victims: chosen}, err
}

// trapNodes is the strike of Failpoint.
type trapNodes struct {
	victims
	spec *Failpoint
	mark int // end of the board when the failpoint was armed
}

// Latent: the failpoint acts when the node reaches it.
func (t *trapNodes) Latent() {}

func (t *trapNodes) Describe() history.Fault {
	about := t.struckBy()
	if t.spec.Action == ActionCrash {
		about = t.struckBy(history.Crashed)
	}
	about.What = fmt.Sprintf("%s at %s: %s", t.spec.Name, about.What, t.spec.Action)
	return about
}

// Before returns an error if the failpoint is already armed: its announcements could not be
// distinguished from those of this fault.
func (t *trapNodes) Before(ctx context.Context, e *Env) error {
	for _, node := range t.nodes {
		if armed, err := e.Control.Armed(ctx, node, t.spec.Name); err != nil {
			return fmt.Errorf("%s: %w", node, err)
		} else if armed {
			return fmt.Errorf("%s is already armed at %s", t.spec.Name, node)
		}
	}
	return nil
}

// Apply arms the nodes. If the action is crash, the fault also holds them down from now on.
func (t *trapNodes) Apply(ctx context.Context, e *Env) error {
	t.mark = e.Board.mark()
	trap := Trap{
		Name: t.spec.Name, Action: t.spec.Action, For: t.spec.For, Hit: t.spec.Hit, Every: t.spec.Every,
		Peer: t.spec.Peer, Key: t.spec.Key,
	}
	if t.spec.Action == ActionCrash {
		e.down.add(t.nodes, +1)
	}
	return nodeset.Each(t.nodes, func(node string) error {
		own := trap
		if t.spec.UpTo != "" {
			index, err := e.indexOf(ctx, node, t.spec.UpTo)
			if err != nil {
				return err
			}
			own.Index = &index
		}
		return t.arm(ctx, e, node, own)
	})
}

// announceBound limits how long Apply waits for the announcement of a node that crashed before it
// answered.
const announceBound = 2 * time.Second

// arm arms the failpoint in one node. On a busy path the node may crash before it answers; then its
// announcement counts as the answer.
func (t *trapNodes) arm(ctx context.Context, e *Env, node string, trap Trap) error {
	err := e.Control.Arm(ctx, node, trap)
	if err == nil || trap.Action != ActionCrash {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, announceBound)
	defer cancel()
	for !t.announced(e, node) {
		clock.Sleep(ctx, startPoll)
		if ctx.Err() != nil {
			return err
		}
	}
	return nil
}

func (t *trapNodes) announced(e *Env, node string) bool {
	return len(e.Board.since(t.mark, func(a history.Announcement) bool {
		return a.Node == node && a.Failpoint == t.spec.Name
	})) > 0
}

// Bites checks that each node announced the failpoint.
func (t *trapNodes) Bites(_ context.Context, e *Env) (bool, string, error) {
	fired := make(map[string]int)
	for _, a := range e.Board.since(t.mark, func(a history.Announcement) bool { return a.Failpoint == t.spec.Name }) {
		fired[a.Node]++
	}
	var words []string
	for _, node := range t.nodes {
		if fired[node] == 0 {
			return false, fmt.Sprintf("%s was not reached at %s", t.spec.Name, node), nil
		}
		words = append(words, fmt.Sprintf("%s announced %s", node, timesText(fired[node])))
	}
	return true, strings.Join(words, ", "), nil
}

func timesText(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// Undo disarms the living nodes, and starts those that crashed.
func (t *trapNodes) Undo(ctx context.Context, e *Env) error {
	disarm := func(node string) error {
		_, err := e.reach(ctx, node, func() error { return e.Control.Disarm(ctx, node, t.spec.Name) })
		return err
	}
	if t.spec.Action != ActionCrash {
		return nodeset.Each(t.nodes, disarm)
	}
	return errors.Join(nodeset.Each(t.nodes, disarm), e.down.change(t.nodes, -1, func(_, changed []string) error {
		return nodeset.Each(changed, func(node string) error { return t.revive(ctx, e, node) })
	}))
}

// revive makes sure that a node runs. A node that has announced its crash may still be alive for a
// moment, and a node that has crashed may still be listed as running.
func (t *trapNodes) revive(ctx context.Context, e *Env, node string) error {
	ended := t.announced(e, node)
	for {
		up, err := e.running(ctx, node)
		switch {
		case err != nil:
			return err
		case up && !ended:
			return nil
		case !up:
			if err = e.start(ctx, node); err == nil {
				return nil
			}
		}
		clock.Sleep(ctx, startPoll)
		if ctx.Err() != nil {
			return errors.Join(err, fmt.Errorf("%s announced that it would exit, but it neither exited nor could be started",
				node))
		}
	}
}

// Gone checks that the nodes are disarmed, and that all run which no other fault keeps down.
func (t *trapNodes) Gone(ctx context.Context, e *Env) (bool, string, error) {
	for _, node := range e.mustRun(t.nodes) {
		if up, err := e.running(ctx, node); err != nil || !up {
			return false, node + " is not running", err
		}
		armed, err := e.Control.Armed(ctx, node, t.spec.Name)
		if err != nil {
			return false, "", fmt.Errorf("cannot find out whether %s has disarmed it: %w", node, err)
		}
		if armed {
			return false, node + " is still armed", nil
		}
	}
	return true, fmt.Sprintf("%s disarmed", strings.Join(t.nodes, ", ")), nil
}
