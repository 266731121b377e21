package nemesis

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/history"
)

// Fault is a fault as the scenario describes it, before its nodes are chosen.
type Fault interface {
	// Kind is its name in Kinds and in the history.
	Kind() string
	// String is the YAML that reads as this fault: "partition: [[leader, one], rest]".
	String() string
	// Check reports what is impossible with these nodes.
	Check(nodes []string, d *strictyaml.Document)
	// Aim chooses the nodes. It is called when the fault strikes.
	Aim(ctx context.Context, p *Picker) (Strike, error)

	yaml.Marshaler
}

// FromWithin is a fault that acts through Env.Control, so the target needs a control port.
type FromWithin interface {
	Fault
	FromWithin()
}

// FromWithin reports whether the step needs Env.Control.
func (s *Step) FromWithin() bool {
	_, fault := s.Fault.(FromWithin)
	return fault || s.Until.FromWithin()
}

// Lacking returns an error that lists the faults of the schedule that a place cannot carry out.
// lacks is cluster.Runtime.Lacks.
func (s Schedule) Lacking(lacks func(fault string) error) error {
	var errs []error
	s.Each(func(step *Step) {
		if step.Fault == nil {
			return
		}
		if why := lacks(step.Fault.Kind()); why != nil {
			errs = append(errs, fmt.Errorf("%s: %w", step.Fault, why))
		}
	})
	return errors.Join(errs...)
}

// Strike is a fault whose nodes are chosen. Its methods are called in this order, each once; only
// Bites is called twice: right after Apply, and again just before Undo.
type Strike interface {
	// Describe returns the fields of history.Fault that say which nodes it strikes, and how.
	Describe() history.Fault
	// Before returns an error if the effect that Bites measures is there already, before the fault.
	Before(ctx context.Context, e *Env) error
	Apply(ctx context.Context, e *Env) error
	// Bites measures whether the fault has its effect, and describes what it saw.
	Bites(ctx context.Context, e *Env) (bool, string, error)
	Undo(ctx context.Context, e *Env) error
	// Gone measures whether the effect has ended. It is called until it returns true, up to a time
	// limit.
	Gone(ctx context.Context, e *Env) (bool, string, error)
}

// nothingToUndo is the end of a strike that leaves nothing in force.
type nothingToUndo struct{}

func (nothingToUndo) Undo(context.Context, *Env) error { return nil }

func (nothingToUndo) Gone(context.Context, *Env) (bool, string, error) {
	return true, "nothing to undo", nil
}

// Course is a strike that continues after Apply, for example from node to node. Bites is called
// again when Go returns.
type Course interface {
	Strike
	// Go does the rest. It ends early if ctx ends, and it spreads the work over span if it needs less
	// time.
	Go(ctx context.Context, e *Env, span time.Duration) error
}

// Latent is a strike whose effect comes some time after Apply, like that of a failpoint. Bites is
// called only just before Undo.
type Latent interface {
	Strike
	Latent()
}

// worker is a Latent strike that works after Apply, beside the steps inside it. Bites is called
// when work has returned.
type worker interface {
	work(ctx context.Context, e *Env)
}

// Kind is a fault that a scenario can name.
type Kind struct {
	Name   string
	About  string // one line for `schism list`
	Decode func(n *yaml.Node, d *strictyaml.Document) Fault
	Form   Form   // how a hunt writes it
	Traits Traits // what else a hunt must know about it
}

// Kinds returns all faults, sorted by name. To add one, write a file and add a line here.
func Kinds() []Kind {
	return []Kind{
		{kindAdd, "start a spare or a removed node with an empty disk, and make it a member",
			decodeNodes[Change](kindAdd), Form{Changes, 0, "$nodes"}, Traits{Like: kindReplace}},
		{"broken-disk", "make every read, write and fsync fail with an I/O error",
			decodeNodes[BrokenDisk]("broken-disk"), Form{StopsNodes, 1, "$nodes"}, Traits{Includes: "kill", MayExit: true}},
		{"campaign-in-vain", "make nodes start elections, one after the other, which they must lose",
			decodeNodes[CampaignInVain]("campaign-in-vain"), Form{}, Traits{}},
		{"clock", "make monotonic clocks run slower or faster: {at: leader, rate: 0.1}",
			decodeFields[Clock], Form{StrainsNodes, 6, "{at: $nodes, rate: $rate}"}, Traits{Lingers: true}},
		{"copy-disk", "copy the disks of nodes for restore-disk; the nodes keep running",
			decodeNodes[CopyDisk]("copy-disk"), Form{}, Traits{}},
		{"corrupt", "flip a bit in some packets, with valid checksums: {of: 10%, links: leader<->rest}",
			decodeFields[Corrupt], Form{StrainsLinks, 1, "{of: $(5%|20%|50%), links: " + links + "}"},
			Traits{OnRequest: true}},
		{"corrupt-tail", "damage the last log record of stopped nodes, permanently",
			decodeNodes[CorruptTail]("corrupt-tail"), Form{}, Traits{}},
		{"cut", "cut single links in one or both directions: [n1->n2, leader<->n3]",
			decodeCut, Form{CutsLinks, 1, "$nodes$(<->|->)random(1)"}, Traits{Like: "partition"}},
		{"damage-files", "damage files of stopped nodes, permanently: {at: n1, files: \"*.log\", how: flip-bit}",
			decodeFields[DamageFiles], Form{}, Traits{}},
		{"delay", "add latency to links: {by: 100ms, jitter: 20ms, links: leader<->rest}",
			decodeFields[Delay], Form{StrainsLinks, 8, "{by: $time, links: " + links + "}"},
			Traits{Like: "partition"}},
		{"disconnect", "break open connections, and lose the data on its way: {links: leader->one-follower}",
			decodeFields[Disconnect], Form{StrainsLinks, 0, "{links: $nodes<->rest}"}, Traits{}},
		{"disk-error", "make a few calls to a disk fail, without a restart: {at: leader, call: fsync, times: 1}",
			decodeFields[DiskError], Form{StrainsNodes, 0, "{at: $nodes, call: $(write|fsync)}"},
			Traits{MayExit: true, Worsens: "kill"}},
		{"disk-hang", "leave one call to a disk without an answer until the fault ends: {at: leader, call: fsync}",
			decodeFields[DiskHang], Form{}, Traits{Includes: "slow-disk"}},
		{"elect", "make a node start elections until it leads", decodeElect, Form{}, Traits{}},
		{"failpoint", "crash, block, delay or fail a node at a named step: {name: append.after-fsync, at: leader, " +
			"action: crash}", decodeFields[Failpoint], Form{}, Traits{}},
		{"full-disk", "make disks run out of space",
			decodeNodes[FullDisk]("full-disk"), Form{StopsNodes, 1, "$nodes"},
			Traits{Like: "broken-disk", Includes: "kill", MayExit: true}},
		{"hold-elections", "stop the election timers of nodes, so that they start no elections",
			decodeNodes[HoldElections]("hold-elections"), Form{}, Traits{}},
		{"kill", "kill nodes with SIGKILL, and restart them with their data when the fault ends",
			decodeNodes[Kill]("kill"), Form{StopsNodes, 4, "$nodes"}, Traits{}},
		{"late-data", "hold back what open connections send, while new ones pass it: {links: leader->one-follower}",
			decodeFields[LateData], Form{StrainsLinks, 0, "{links: $nodes->rest}"}, Traits{}},
		{"load", "change the total operation rate of the clients: 0/s",
			decodeLoad, Form{StrainsNodes, 2, "$(0/s|4/s|2k/s)"}, Traits{Incidental: true}},
		{"loss", "make links lose some of their packets: {of: 30%, links: leader<->rest}",
			decodeFields[Loss], Form{StrainsLinks, 1, "{of: $(10%|30%|60%), links: " + links + "}"},
			Traits{Like: "partition"}},
		{"maintain", "let nodes do a task of cluster.maintenance, or each one in turn: {task: compact, at: leader}",
			decodeMaintain, Form{Maintains, 3, "{at: $nodes}"}, Traits{}},
		{"one-way", "drop messages in one direction only: {from: leader, to: rest}",
			decodeFields[OneWay], Form{CutsLinks, 4, "$({from: $nodes, to: rest}|{from: rest, to: $nodes})"},
			Traits{Like: "partition", Isolation: "{from: $nodes, to: rest}"}},
		{"partition", "split the nodes into groups that cannot reach each other; or use a shape: halves, ring, bridge",
			decodePartition, Form{CutsLinks, 8, "$([$nodes, rest]|[$($nodes|[$nodes, one]), rest]|$(halves|ring|bridge))"},
			Traits{Isolation: "[$nodes, rest]"}},
		{"pause", "freeze nodes as SIGSTOP does, and resume them when the fault ends",
			decodeNodes[Pause]("pause"), Form{StopsNodes, 2, "$nodes"}, Traits{Like: "partition"}},
		{"power-loss", "kill nodes and discard the writes that they did not fsync; restart them when the fault ends",
			decodeNodes[PowerLoss]("power-loss"), Form{StopsNodes, 3, "$nodes"}, Traits{Includes: "kill"}},
		{"rate-limit", "limit the bandwidth of links: {to: 16KB/s, links: leader<->rest}",
			decodeFields[RateLimit], Form{StrainsLinks, 1, "{to: $(4KB/s|16KB/s|64KB/s), links: " + links + "}"},
			Traits{Like: "partition"}},
		{kindRemove, "remove members from the cluster; they keep running",
			decodeNodes[Change](kindRemove), Form{Changes, 0, "$nodes"}, Traits{Like: kindReplace}},
		{kindReplace, "remove members, wipe their disks, and add them again",
			decodeNodes[Change](kindReplace), Form{Changes, 0, "$nodes"}, Traits{}},
		{"restart", "kill nodes with SIGKILL and restart them at once",
			decodeNodes[Restart]("restart"), Form{}, Traits{Like: "kill"}},
		{"restore-disk", "roll the disks of stopped nodes back to the copy from copy-disk",
			decodeNodes[RestoreDisk]("restore-disk"), Form{}, Traits{}},
		{"rolling-restart", "restart nodes one after the other, each after the previous one is back",
			decodeNodes[RollingRestart]("rolling-restart"), Form{Maintains, 1, "$nodes"}, Traits{Like: "kill"}},
		{"run", "run a command on a node; it must succeed: {command: pg_ctl promote -D /data, at: n2, within: 10s}",
			decodeFields[Run], Form{}, Traits{}},
		{"shutdown", "stop nodes gracefully with SIGTERM, and restart them with their data when the fault ends",
			decodeNodes[Shutdown]("shutdown"), Form{}, Traits{Includes: "kill", Graceful: true}},
		{"slow-disk", "make each fsync take longer: {at: leader, by: 500ms}",
			decodeFields[SlowDisk], Form{StrainsNodes, 2, "{at: $nodes, by: $time}"}, Traits{Incidental: true}},
		{"torn-power-loss", "a power loss that keeps a random part of the writes without fsync, as real disks can",
			decodeNodes[tornPowerLoss]("torn-power-loss"), Form{}, Traits{Includes: "power-loss"}},
		{"transfer", "make the leader transfer its leadership to another node",
			decodeTransfer, Form{Maintains, 4, "one-follower"}, Traits{}},
		{"upgrade", "restart nodes with another version or other settings, which stay: {at: all, to: NAME}",
			decodeFields[Upgrade], Form{Changes, 0, "{at: $nodes, to: " + Original + "}"}, Traits{Includes: "kill"}},
		{"wall-clock", "skew wall clocks: {at: leader, back: 20s}, or forward: 20s, or rate: 1.1",
			decodeFields[WallClock], Form{StrainsNodes, 3, "{at: $nodes, $(back: 20s|back: 20s|forward: 20s|rate: 1.1)}"},
			Traits{Lingers: true, MayExit: true}},
	}
}

// faultPointer is *F, which is a fault.
type faultPointer[F any] interface {
	*F
	Fault
}

// decodeFields reads a fault that is described by the fields of F.
func decodeFields[F any, P faultPointer[F]](n *yaml.Node, d *strictyaml.Document) Fault {
	f := P(new(F))
	d.Value(n, f)
	return f
}

// Find returns the kind of fault with a name.
func Find(name string) (kind Kind, ok bool) {
	byName.Do(func() {
		byName.kinds = make(map[string]Kind)
		for _, k := range Kinds() {
			byName.kinds[k.Name] = k
		}
	})
	kind, ok = byName.kinds[name]
	return kind, ok
}

// byName saves Find from building the table for each step of a schedule.
var byName struct {
	sync.Once
	kinds map[string]Kind
}

// ParseFault reads what Fault.String writes. It does not check the nodes.
func ParseFault(text string) (Fault, error) {
	var step Step
	err := strictyaml.Decode(text, []byte("{"+text+"}"), &step).Err()
	return step.Fault, err
}

// KindNames returns the names of all faults.
func KindNames() []string {
	var names []string
	for _, k := range Kinds() {
		names = append(names, k.Name)
	}
	return names
}
