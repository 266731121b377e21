// Package netagent is the agent next to each node. In the node's namespaces it executes the
// requests of schism, such as cutting a link or pausing a process.
//
// Three runtimes use it. With Docker it is the first process of the node's holder container, and
// owns the network and process namespaces. With Kubernetes it runs in the node's pod. With child
// processes it runs on a thread of the helper that holds their network namespaces.
//
// Faults must not outlive schism. So the agent has a dead-man's switch: when schism's end of the
// pipe closes or falls silent, the agent undoes all faults.
//
// schism and the agent exchange lines of JSON over the agent's standard input and output. schism
// sends a Request, the agent a Message.
package netagent

import (
	"net/netip"
	"time"

	"schism/cluster"
)

// Silence is how long the agent waits for a message before it assumes that schism is dead.
const Silence = 2 * time.Second

// Beat is how often schism sends a Request with the action Alive. Three of them may be lost or
// late.
const Beat = Silence / 4

// Action is what a Request asks for.
type Action string

const (
	// Alive is the heartbeat. It gets no answer. Every other request also counts as a heartbeat.
	Alive Action = "alive"
	// Block drops all packets from the addresses in Request.Block, and no others. The list is the
	// whole desired state, so an empty list heals everything.
	Block Action = "block"
	// Impair drops, delays or damages packets from the addresses in Request.Impair. This is also the
	// whole desired state. Block is not affected.
	Impair Action = "impair"
	// Sign makes Block and Impair also reach packets that come from the address of a Service.
	// Request.Nodes has the addresses of all nodes. Only the agent of a pod can do this.
	Sign Action = "sign"
	// Count asks how many packets were dropped so far: Message.Dropped.
	Count Action = "count"
	// CountHeld asks what the last Impairment.Hold of each address has done: Message.Held.
	CountHeld Action = "count-held"
	// Meter counts the bytes that arrive in the time Request.During: Message.Received. Later requests
	// do not wait for its answer.
	Meter Action = "meter"
	// Send sends the datagrams of Request.Probe. The answer comes when the first round is sent.
	Send Action = "send"
	// Tally asks how many datagrams of the probe Request.Nonce arrived: Message.Came.
	Tally Action = "tally"
	// Stop stops the node's processes with SIGSTOP. The answer comes when all of them are stopped.
	Stop Action = "stop"
	// Continue undoes Stop.
	Continue Action = "continue"
	// Kill kills the node's processes. With Request.Hold, what starts in their place is stopped at
	// once, until Continue. Only the agent of a pod can do this.
	Kill Action = "kill"
	// Install copies the program Request.From from the agent's container to Request.Into. Only the
	// agent of a pod can do this.
	Install Action = "install"
	// Look counts the node's processes: Message.Processes.
	Look Action = "look"
	// MountDisk mounts a disk that can fail at DiskPoint, with the directories in Request.Folders. Its
	// data are in DiskFolder. The agent of a pod mounts it at Request.Into instead.
	MountDisk Action = "mount-disk"
	// SaveDisk makes everything that is on the disk survive a power loss.
	SaveDisk Action = "save-disk"
	// CopyDisk keeps a copy of the disk.
	CopyDisk Action = "copy-disk"
	// ChangeDisk changes the content of the disk as in Request.DiskChange: Message.Did.
	ChangeDisk Action = "change-disk"
	// FailDisk gives the disk the fault in Request.DiskFault.
	FailDisk Action = "fail-disk"
	// TestDisk writes to the disk: Message.DiskTest.
	TestDisk Action = "test-disk"
	// TrapCall gives the disk the trap in Request.DiskTrap.
	TrapCall Action = "trap-call"
	// HeldCall asks which call the trap holds: Message.DiskCall.
	HeldCall Action = "held-call"
	// CountCalls counts the calls to the disk since the last count: Message.DiskCalls.
	CountCalls Action = "count-calls"
	// SetClock gives the wall clocks of the node's processes the shift in Request.Clock.
	SetClock Action = "set-clock"
	// ReadClock reads these clocks: Message.Clock.
	ReadClock Action = "read-clock"
	// Reset prepares the agent of a holder for another node: it undoes all faults, and deletes the
	// disk. It fails if the old node has left a process, or if one of Request.Ports is not free.
	Reset Action = "reset"
)

// Where the disk that can fail is in the agent's container.
const (
	DiskFolder = "/disk/content"
	DiskPoint  = "/disk/mounted/here"
)

// Request is one line from schism.
type Request struct {
	ID     int                       `json:"id,omitempty"` // repeated in the answer
	Do     Action                    `json:"do"`
	Block  []netip.Addr              `json:"block,omitempty"`
	Impair map[netip.Addr]Impairment `json:"impair,omitempty"`
	Nodes  []netip.Addr              `json:"nodes,omitempty"`
	Probe  *Probe                    `json:"probe,omitempty"`
	Nonce  string                    `json:"nonce,omitempty"`
	Hold   bool                      `json:"hold,omitempty"`
	During time.Duration             `json:"during_ns,omitempty"`
	Ports  []int                     `json:"ports,omitempty"`

	Folders    []string           `json:"folders,omitempty"`
	From       string             `json:"from,omitempty"`
	Into       Place              `json:"into,omitzero"`
	DiskFault  cluster.DiskFault  `json:"disk_fault,omitzero"`
	DiskChange cluster.DiskChange `json:"disk_change,omitzero"`
	DiskTrap   cluster.DiskTrap   `json:"disk_trap,omitzero"`
	Clock      cluster.ClockShift `json:"clock,omitzero"`
}

// Place is a folder of a container.
type Place struct {
	Container string `json:"container"` // its id
	Folder    string `json:"folder"`
}

// Impairment describes what happens to packets from one address.
type Impairment struct {
	Loss    float64       `json:"loss,omitempty"` // the share that is dropped
	Rate    int           `json:"rate,omitempty"` // bytes per second; traffic above it is dropped; 0: no limit
	Delay   time.Duration `json:"delay_ns,omitempty"`
	Jitter  time.Duration `json:"jitter_ns,omitempty"`
	Corrupt float64       `json:"corrupt,omitempty"` // the share in which a bit changes
	Hold    int           `json:"hold,omitempty"`    // as in cluster.Impairment
	Reset   bool          `json:"reset,omitempty"`   // likewise
}

// Probe asks the agent to send datagrams to other agents. These report directly to schism what
// arrived. The report does not use the network under test, so each direction of a link is measured
// separately.
type Probe struct {
	Nonce string           `json:"nonce"`
	From  string           `json:"from"`
	To    []netip.AddrPort `json:"to"`
	// Around are addresses at which traffic could get around a cut, if there is such a way. IPv6
	// addresses are tried on every interface.
	Around []netip.AddrPort `json:"around,omitempty"`
	// Rounds is how many datagrams each address gets, and Every the time between two of them. A single
	// datagram could get lost even on a link that only loses some.
	Rounds int           `json:"rounds"`
	Every  time.Duration `json:"every_ns"`
	// Size is the size of a datagram in bytes; 0: as small as possible.
	Size int `json:"size,omitempty"`
	// Tally means that the receivers only count the datagrams, instead of reporting each arrival. The
	// action Tally asks for the numbers.
	Tally bool `json:"tally,omitempty"`
}

// Event is the kind of a message that does not answer a request.
type Event string

const (
	// Ready is the first message. The firewall is set up, and Message.Port listens for probes.
	Ready Event = "ready"
	// Arrived means that the probe Message.Nonce arrived from the node Message.From.
	Arrived Event = "arrived"
	// DeadMan means that the dead-man's switch has undone all faults: Message.Undone.
	DeadMan Event = "dead-man"
	// Back means that schism sends messages again after DeadMan.
	Back Event = "back"
)

// Message is one line from the agent: an answer (ID is set) or an event.
type Message struct {
	ID    int    `json:"id,omitempty"`
	Error string `json:"error,omitempty"` // for people; empty: success
	Event Event  `json:"event,omitempty"`

	Port    uint16                      `json:"port,omitempty"`
	Nonce   string                      `json:"nonce,omitempty"`
	From    string                      `json:"from,omitempty"`
	Undone  *Undone                     `json:"undone,omitempty"`
	Dropped map[netip.Addr]uint64       `json:"dropped,omitempty"` // number of packets since the agent started
	Held    map[netip.Addr]cluster.Held `json:"held,omitempty"`
	// Received are the bytes of data that Meter has counted, by their source.
	Received map[netip.Addr]uint64 `json:"received,omitempty"`
	// Came are the datagrams of a tallied probe that arrived unchanged, by sender.
	Came      map[string]cluster.Arrivals `json:"came,omitempty"`
	Processes *Processes                  `json:"processes,omitempty"`
	Did       string                      `json:"did,omitempty"` // what changed on the disk; for people
	DiskTest  *cluster.DiskTest           `json:"disk_test,omitempty"`
	DiskCall  cluster.DiskCall            `json:"disk_call,omitzero"`
	DiskCalls map[string]int              `json:"disk_calls,omitempty"` // by their kind

	Clock []cluster.ClockReading `json:"clock,omitempty"` // of each process
}

// HungUp is Undone.Why after the end of the agent's input. schism is dead or has given up the node,
// and never comes back. The agent always reports this, and `schism clean` relies on it to decide
// that a run is over. The text must not change, because the logs of older agents also contain it.
const HungUp = "schism closed the connection"

// Undone describes the faults that the dead-man's switch found active.
type Undone struct {
	Why      string `json:"why"`             // HungUp, or a reason for people
	Blocked  int    `json:"blocked"`         // number of blocked addresses
	Impaired int    `json:"impaired"`        // number of impaired addresses
	Stopped  bool   `json:"stopped"`         // the node's processes were stopped
	Disk     bool   `json:"disk,omitempty"`  // the disk had a fault or a trap
	Clock    bool   `json:"clock,omitempty"` // the wall clock was wrong
}

// Nothing reports whether there was no fault to undo.
func (u Undone) Nothing() bool {
	return u.Blocked == 0 && u.Impaired == 0 && !u.Stopped && !u.Disk && !u.Clock
}

// Processes counts the living processes of a node.
type Processes struct {
	Running int `json:"running"`
	Stopped int `json:"stopped"`
	// Held means that the node was killed, and that what started in its place is stopped.
	Held bool `json:"held,omitempty"`
}
