package history

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// Phase is a step in the life of a fault.
type Phase string

const (
	FaultStart  Phase = "start"  // about to be applied (kind invoke)
	FaultActive Phase = "active" // applied, but not proved yet (kind info)
	FaultProof  Phase = "proof"  // measured whether it had its effect (kind info)
	FaultEnd    Phase = "end"    // about to be undone (kind info)
	FaultHealed Phase = "healed" // undone, and measured (kind ok; fail: it could not be undone)
)

// Fault is the value of a Nemesis event. The event's F is the kind of the fault ("partition",
// "kill"). All events of one fault have the same ID.
type Fault struct {
	ID    int    `json:"id"`
	Phase Phase  `json:"phase"`
	Text  string `json:"text"`           // as written in the scenario: "partition [[leader, one], [rest]]"
	What  string `json:"what,omitempty"` // with the nodes that it struck: "n1 n2 | n3 n4 n5"
	// Step is the position in the schedule, recorded at the start: "2.1.3" is the third step in the
	// first round of the second entry.
	Step string `json:"step,omitempty"`
	// File is that of the disk call for which the step before has waited, or its new name in a rename.
	File string `json:"file,omitempty"`
	// Met has the file of each node's first call that the fault itself has made fail or hang.
	Met []string `json:"met,omitempty"`

	// Targets are the nodes that each selector chose when the fault struck: {"leader": ["n1"]}.
	Targets map[string][]string `json:"targets,omitempty"`
	Groups  [][]string          `json:"groups,omitempty"`  // partition: groups of nodes that can still reach each other
	Cut     [][2]string         `json:"cut,omitempty"`     // partition: links that are cut, from → to
	Clients []string            `json:"clients,omitempty"` // the nodes whose links with the clients it cuts or delays
	Load    string              `json:"load,omitempty"`    // load: the rate of the clients: "0/s"
	Nodes   []string            `json:"nodes,omitempty"`   // kill, pause: the nodes that it struck
	Effects Effects             `json:"effects,omitempty"`

	// Bit reports whether the fault had its effect (FaultProof), or whether the effect is gone
	// (FaultHealed), according to a measurement. Proof describes the measurement.
	Bit   *bool  `json:"bit,omitempty"`
	Proof string `json:"proof,omitempty"`
	// Code is the reason why a step had no effect. It is empty if only Proof has the reason.
	Code Code `json:"code,omitempty"`
	// Bypass describes the way that the traffic took, if Code is CodeBypassed.
	Bypass string `json:"bypass,omitempty"`
}

// Code is a reason that programs can compare. The sentence beside it may be reworded at any time.
type Code string

// The reasons why a step had no effect.
const (
	CodeWaited       Code = "waited"        // a condition, a leader or a restarted node did not come
	CodeLateRecovery Code = "late-recovery" // the time of `until: recovered` ran out
	CodeNotServed    Code = "not-served"    // the same, and a node no longer served reads or writes
	CodeBypassed     Code = "bypassed"      // the nodes went around a fault of links
)

// Incident is the F of a Nemesis event that no schedule ordered, for example when a dead-man's
// switch healed the network although schism was still running. Error says what happened. Such a run
// is unknown at best.
const Incident = "incident"

// ClientProtocol is the value of an Incident in which a client program answered against its
// protocol. Its other answers may be wrong, too, so that the run proves nothing.
const ClientProtocol = "client-protocol"

// NotRecovered is the value of an Incident at the end of a run: a node runs, but it still does not
// serve, follow or take writes, although it has had every chance. Without a node, it is about the
// whole cluster.
const NotRecovered = "not-recovered"

// NoService is the value of an Incident that is like NotRecovered, but may have a cause outside the
// system.
const NoService = "no-service"

// NotBack is what older histories have instead of NotRecovered, if a fault had restarted the node.
const NotBack = "not-back"

// Interrupted is the F of a Nemesis event that records that the run was ended early. Error says
// when. Such a run is vacuous at best, because the interesting part may have been still to come.
const Interrupted = "interrupted"

// Halted is the F of a Nemesis event that records that schism ended the clients and the faults
// early: because of an anomaly, if it was asked to, or because no majority of the nodes was left.
// Error says when and why. Faults that were still to come do not count as missed. But without an
// anomaly such a run is vacuous at best.
const Halted = "halted"

// Noticed is the F of a Nemesis event that records when the checks during a run first saw an
// anomaly after which the run went on. Error has its name. No verdict rests on it.
const Noticed = "noticed"

// Announced is the F of a Nemesis event that records the announcement of a failpoint. A node sends
// it when it reaches the failpoint, before the failpoint acts. The value is an Announcement.
const Announced = "announced"

// Announcement is what a node reports about a failpoint that it reached.
type Announcement struct {
	Failpoint string `json:"failpoint"`
	Node      string `json:"node"`
	Action    string `json:"action"`
	Key       string `json:"key,omitempty"` // of the command concerned
	Index     uint64 `json:"index,omitempty"`
	Term      uint64 `json:"term,omitempty"`
	Peer      string `json:"peer,omitempty"`
	Durable   bool   `json:"durable"` // whether the entry concerned was on the node's own disk
	Hit       int    `json:"hit"`     // how often the node had reached the failpoint
}

// HoldersCounted is the F of a Nemesis event that records which nodes had the entry of an operation
// of the schedule on their disks. The value is a Holders.
const HoldersCounted = "holders"

// Holders are the nodes that have the entry of an operation. Name is the operation's name in the
// scenario.
type Holders struct {
	Name  string   `json:"name"`
	Nodes []string `json:"nodes"`
}

// Awaited is the F of a Nemesis event that records the end of a wait for a line or a call. Its Node
// is the one that later steps strike, and its value is a Moment.
const Awaited = "awaited"

// Moment is a line in the log of a node, or a call to its disk.
type Moment struct {
	Until string `json:"until"` // as written in the scenario: {before: fsync}
	// Saw is "before the fsync of wal at n2". It is empty if an optional moment did not come.
	Saw string `json:"saw,omitempty"`
}

// Refused is the F of a Nemesis event: a node refused to start from a log that the schedule had
// damaged, and said so. The value is a Refusal.
const Refused = "refused"

// Refusal is what a node reported about the damage.
type Refusal struct {
	Node   string `json:"node"`
	File   string `json:"file"`
	Offset int64  `json:"offset"` // of the damaged record
	Said   string `json:"said"`
	// Upgrade is the name of an upgrade that it refused, as the scenario allows. It has no damage
	// then.
	Upgrade string `json:"upgrade,omitempty"`

	At time.Duration `json:"-"` // time of the event
}

// FaultOf decodes the value of a Nemesis event. ok is false for events that are not about a fault.
func FaultOf(e Event) (f Fault, ok bool) {
	if e.Process != Nemesis || e.F == Incident || e.F == Exited {
		return Fault{}, false
	}
	if err := json.Unmarshal(e.Value, &f); err != nil || f.ID == 0 {
		return Fault{}, false
	}
	return f, true
}

// Rate returns Load in operations a second, or 0 for another fault.
func (f Fault) Rate() float64 {
	rate, _ := strconv.ParseFloat(strings.TrimSuffix(f.Load, "/s"), 64)
	return rate
}
