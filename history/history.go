package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"
)

// History is a complete recorded run in memory, sorted by what its readers need.
type History struct {
	Header       Header
	Operations   []Operation // of clients, without final reads, in the order of their calls
	FinalReads   []Operation // of each node's own state, in the order of their calls
	Faults       []FaultLife
	Roles        []Event        // Observer events with F RoleChange, in order
	Stalls       []Event        // Observer events with F StallSeen, in order
	Behind       []Event        // Observer events with F Behind, in order
	FinalLooks   *Looks         // nil: the run did not end with such reads
	NotShown     []string       // the nodes of that event
	Announced    []Announcement // by failpoints, in order
	Holders      []Holders      // in the order in which they were counted
	Refusals     []Refusal      // by nodes whose logs were damaged, in order
	Exits        []Exit         // of nodes, in order, without those that a fault ordered
	NotBack      []Exit         // the incidents of that name; Words is the end of the node's log
	NotRecovered []Exit         // the same
	Incidents    []string       // what happened to the cluster without an order of the schedule, one line for each cause
	WrongMembers []Exit         // the incidents of that name
	StuckChanges []Exit         // the same
	// IncidentKinds has the value of the event for each line of Incidents.
	IncidentKinds []string
	// MemberChanges are in order. Ask Members for those at a time.
	MemberChanges []Members
	Upgrades      []Tested // of single nodes, in order
	// BrokenClient is true if one of the incidents is a ClientProtocol.
	BrokenClient bool
	// Interrupted says when the run was ended early, such as "after 1.9 s of 4 s"; empty if it was
	// not.
	Interrupted string
	Halted      *Event // nil: schism did not end the run early
	// Noticed has the events of that name.
	Noticed []Event
	// Torn says what is missing at the end; empty if the history is complete. Operations that were
	// open there have the outcome Info.
	Torn   string
	Events int64
	End    time.Duration // time of the last event
}

// FaultLife is everything that was recorded about one fault.
type FaultLife struct {
	F      string // partition, kill
	ID     int
	Text   string
	Start  time.Duration
	Active time.Duration // -1: never completely applied
	End    time.Duration // -1: never undone
	Healed time.Duration // -1: never proved to be gone
	// Bit is nil if the effect was not measured, and Gone if its end was not.
	Bit, Gone *bool
	Measured  time.Duration // when Bit was measured
	Proof     []string      // descriptions of the measurements, in order
	Events    []Fault       // as recorded
}

// Resolved returns the last known value of each field: targets, groups, nodes, links and effects.
func (f FaultLife) Resolved() Fault {
	var all Fault
	for _, e := range f.Events {
		all.ID, all.Text = e.ID, e.Text
		all.What, all.Step, all.Load = cmp.Or(e.What, all.What), cmp.Or(e.Step, all.Step), cmp.Or(e.Load, all.Load)
		all.File = cmp.Or(e.File, all.File)
		if e.Targets != nil {
			all.Targets = e.Targets
		}
		if e.Groups != nil {
			all.Groups = e.Groups
		}
		if e.Cut != nil {
			all.Cut = e.Cut
		}
		if e.Clients != nil {
			all.Clients = e.Clients
		}
		if e.Nodes != nil {
			all.Nodes = e.Nodes
		}
		if e.Met != nil {
			all.Met = e.Met
		}
		if e.Effects != nil {
			all.Effects = e.Effects
		}
	}
	if all.Effects == nil && len(all.Nodes) > 0 {
		all.Effects = On(all.Nodes, unrecorded(f.F)...)
	}
	return all
}

// ActiveAt reports whether the fault may have been active at t. It may have an effect from its
// start until it is healed.
func (f FaultLife) ActiveAt(t time.Duration) bool { return f.ActiveBetween(t, t) }

// ActiveBetween reports whether the fault may have been active at some time between from and to.
func (f FaultLife) ActiveBetween(from, to time.Duration) bool {
	return !f.Missed() && f.Start <= to && (f.Healed < 0 || f.Healed >= from)
}

// Missed reports whether the fault did not strike at all: a measurement showed no effect before the
// fault was applied, and there was nothing to undo. Without that measurement, as at a torn end, the
// fault may be active.
func (f FaultLife) Missed() bool {
	return f.Active < 0 && f.End < 0 && f.Bit != nil && !*f.Bit
}

// Struck returns the faults that did strike.
func (h *History) Struck() []FaultLife {
	return slices.DeleteFunc(slices.Clone(h.Faults), FaultLife.Missed)
}

// LastFault returns when the last fault began or ended.
func (h *History) LastFault() (at time.Duration) {
	for _, f := range h.Struck() {
		at = max(at, f.Start, f.End)
	}
	return at
}

// Stalled returns how much of the time between from and to schism itself or its disk stood still.
func (h *History) Stalled(from, to time.Duration) (sum time.Duration) {
	for _, e := range slices.Backward(h.Stalls) { // ordered by their ends; some overlap
		var s Stall
		if e.Node != "" || json.Unmarshal(e.Value, &s) != nil {
			continue
		}
		if begin := max(from, e.At()-s.For); begin < min(to, e.At()) {
			sum += min(to, e.At()) - begin
			to = begin
		}
	}
	return sum
}

// Load reads a history file. A torn end is not an error: History.Torn describes it.
func Load(path string) (*History, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	about, err := file.Stat()
	if err != nil {
		return nil, err
	}
	return collect(file, about.Size())
}

// Collect reads a history to its end.
func Collect(in io.Reader) (*History, error) { return collect(in, 0) }

// collect reads a history of size bytes; 0: the size is not known.
func collect(in io.Reader, size int64) (*History, error) {
	r, err := NewReader(in)
	if err != nil {
		return nil, err
	}
	c := newCollector(r.Header)
	c.pair.expect(r.events(size))
	if err := c.read(r); err != nil {
		return nil, err
	}
	return c.history(c.pair.Operations())
}

type collector struct {
	h      *History
	pair   *Pairer
	faults map[int]int // fault ID → index in h.Faults
	causes Causes
}

func newCollector(header Header) *collector {
	return &collector{h: &History{Header: header}, pair: NewPairer(), faults: make(map[int]int)}
}

// read adds the events that r has left.
func (c *collector) read(r *Reader) error {
	c.h.Torn = ""
	for e, err := range r.ahead() {
		if errors.Is(err, ErrTorn) {
			c.h.Torn = err.Error()
			break
		}
		if err != nil {
			return err
		}
		if err := c.add(e); err != nil {
			return fmt.Errorf("history: line %d: %w", c.h.Events+2, err) // the first line is the header
		}
	}
	return nil
}

func (c *collector) add(e *Event) error {
	if _, err := c.pair.add(e); err != nil {
		return err
	}
	c.h.Events++
	c.h.End = e.At()
	switch {
	case e.Process == Nemesis && (e.F == MembersChanged || e.F == Upgraded):
		return c.change(*e)
	case e.Process == Nemesis:
		c.nemesis(*e)
	case e.Process == Observer && e.F == RoleChange:
		c.h.Roles = append(c.h.Roles, *e)
	case e.Process == Observer && e.F == StallSeen:
		c.h.Stalls = append(c.h.Stalls, *e)
	case e.Process == Observer && e.F == Behind:
		c.h.Behind = append(c.h.Behind, *e)
	case e.Process == Observer && e.F == NotShown:
		return json.Unmarshal(e.Value, &c.h.NotShown)
	case e.Process == Observer && e.F == FinalLooks:
		var l Looks
		if json.Unmarshal(e.Value, &l) == nil { // an event that cannot be read does not count
			c.h.FinalLooks = &l
		}
	}
	return nil
}

func (c *collector) nemesis(e Event) {
	switch e.F {
	case Incident:
		lists := map[string]*[]Exit{NotBack: &c.h.NotBack, NotRecovered: &c.h.NotRecovered, WrongMembers: &c.h.WrongMembers,
			StuckChange: &c.h.StuckChanges}
		kind := strings.Trim(Text(e.Value), `"`)
		if list := lists[kind]; list != nil {
			_, words, _ := strings.Cut(e.Error, LastLine)
			*list = append(*list, Exit{Node: e.Node, Text: e.Error, Words: words, At: e.At(), Event: e.Index})
			return
		}
		if c.causes.Add(e) {
			c.h.IncidentKinds = append(c.h.IncidentKinds, kind)
		}
		c.h.BrokenClient = c.h.BrokenClient || kind == ClientProtocol
	case Halted:
		c.h.Halted = &e
	case Noticed:
		c.h.Noticed = append(c.h.Noticed, e)
	case Interrupted:
		c.h.Interrupted = e.Error
	case Announced:
		var a Announcement
		if json.Unmarshal(e.Value, &a) == nil { // an announcement that cannot be read proves nothing
			c.h.Announced = append(c.h.Announced, a)
		}
	case HoldersCounted:
		var h Holders
		if json.Unmarshal(e.Value, &h) == nil {
			c.h.Holders = append(c.h.Holders, h)
		}
	case Exited:
		x := Exit{Node: e.Node, Text: e.Error, At: e.At(), Event: e.Index}
		_ = json.Unmarshal(e.Value, &x) // the node has exited, even if the rest cannot be read
		c.h.Exits = append(c.h.Exits, x)
	case Refused:
		var r Refusal
		if json.Unmarshal(e.Value, &r) == nil {
			r.At = e.At()
			c.h.Refusals = append(c.h.Refusals, r)
		}
	default:
		c.fault(e)
	}
}

func (c *collector) fault(e Event) {
	f, ok := FaultOf(e)
	if !ok {
		return
	}
	at, known := c.faults[f.ID]
	if !known {
		at = len(c.h.Faults)
		c.faults[f.ID] = at
		c.h.Faults = append(c.h.Faults, FaultLife{F: e.F, ID: f.ID, Text: f.Text, Start: e.At(), Active: -1, End: -1,
			Healed: -1})
	}
	c.h.Faults[at].step(e, f)
}

func (l *FaultLife) step(e Event, f Fault) {
	l.Events = append(l.Events, f)
	switch f.Phase {
	case FaultActive:
		l.Active = e.At()
	case FaultProof:
		if l.Bit == nil || f.Bit != nil && !*f.Bit {
			l.Bit, l.Measured = f.Bit, e.At() // one failed proof outweighs the others
		}
	case FaultEnd:
		l.End = e.At()
	case FaultHealed:
		l.Gone = f.Bit
		if f.Bit == nil || *f.Bit { // otherwise it may be active until the end
			l.Healed = e.At()
		}
	}
	if f.Proof != "" {
		l.Proof = append(l.Proof, f.Proof)
	}
}

// history returns the history so far, which takes over the operations. It separates the final
// reads from them, which are few and come last in a run.
func (c *collector) history(all []Operation) (*History, error) {
	h := *c.h
	h.Incidents = c.causes.Strings()
	h.Faults = slices.DeleteFunc(slices.Clone(h.Faults), func(f FaultLife) bool {
		return h.Halted != nil && f.Missed() && f.Start >= h.Halted.At() // it was still to come
	})
	isFinal := func(op Operation) bool { return op.F == FinalRead }
	h.Operations = all
	if first := slices.IndexFunc(all, isFinal); first >= 0 {
		for _, op := range all[first:] {
			if isFinal(op) {
				h.FinalReads = append(h.FinalReads, op)
			}
		}
		h.Operations = slices.DeleteFunc(all, isFinal)
	}
	if err := distinctRegisters(h.Operations); err != nil {
		return nil, Short(fmt.Errorf("history: %w", err))
	}
	return &h, nil
}
