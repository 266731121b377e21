package netagent

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"sync"
	"time"

	"schism/cluster"
)

// tick is the unit in which the agent measures silence. It counts ticks that it has seen, and does
// not use the clock. If the agent itself got no CPU for three seconds, six heartbeats may be
// waiting in the pipe, and it must read them before it decides.
const tick = 100 * time.Millisecond

const ticksOfSilence = int(Silence / tick)

// firewall drops packets by their source.
type firewall interface {
	// block drops all packets from these addresses, and only from these.
	block([]netip.Addr) error
	// impair drops, delays or damages packets from these addresses, and only from these.
	impair(map[netip.Addr]Impairment) error
	// dropped returns the number of packets dropped so far, by source.
	dropped() (map[netip.Addr]uint64, error)
}

// processes are the processes of the node, which share the agent's process namespace.
type processes interface {
	stop() error
	resume() error
	count() (Processes, error)
	// reap collects the status of orphans, which become children of the agent because it is the first
	// process of the namespace.
	reap()
}

// prober sends and receives probes.
type prober interface {
	port() uint16
	send(Probe) error
	arrivals() <-chan arrival
	// tally returns which datagrams of a probe arrived unchanged, by sender. The probe must have the
	// field Tally.
	tally(nonce string) map[string]cluster.Arrivals
}

// faultyDisk is a disk.Disk.
type faultyDisk interface {
	Save() error
	Copy() error
	Change(cluster.DiskChange) (did string, err error)
	Fail(cluster.DiskFault)
	Test() (cluster.DiskTest, error)
	Trap(cluster.DiskTrap)
	Held() cluster.DiskCall
	Count() map[string]int
	Remove() error
}

// wallClocks are a wallclock.Clocks.
type wallClocks interface {
	Set(cluster.ClockShift) error
	Keep() error
	Lapsed() bool
	Read() ([]cluster.ClockReading, error)
}

// arrival is a datagram of a probe that arrived.
type arrival struct {
	Nonce string `json:"nonce"`
	From  string `json:"from"`
	Tally bool   `json:"tally,omitempty"`
	Left  int    `json:"left,omitempty"` // how many datagrams of a tallied probe follow
	Fill  string `json:"fill,omitempty"`
}

// agent is the state of the main loop. Only the goroutine of the loop uses it, except for say.
type agent struct {
	firewall  firewall
	held      func() (map[netip.Addr]cluster.Held, error) // counts for CountHeld
	processes processes
	prober    prober
	clocks    wallClocks
	pod       podFaults // nil: a container engine kills the node, and the agent is in its namespaces
	mountDisk func(Request) (faultyDisk, error)
	disk      faultyDisk // nil: it was not mounted
	saying    sync.Mutex
	out       *json.Encoder
	stderr    io.Writer

	ticks    <-chan time.Time
	orphaned chan os.Signal // a child has exited

	blocked   []netip.Addr
	impaired  int // number of addresses
	stopped   bool
	holdPoll  <-chan time.Time // nil: what starts in the node may run
	diskFault bool
	diskTrap  bool
	clockPoll <-chan time.Time // nil: the clocks are right
	silent    int              // ticks since the last line
	eof       bool             // the input is closed: schism never comes back
	healed    bool             // the faults were already undone during this silence
	failed    bool             // undoing the faults failed, and this was reported
}

// loop serves requests until ctx ends. A single goroutine does everything. So reap cannot take the
// exit status of an iptables command, and heal cannot overtake the request that it must undo.
func (a *agent) loop(ctx context.Context, stdin io.Reader) error {
	a.say(Message{Event: Ready, Port: a.prober.port()})
	lines := make(chan []byte)
	go readLines(ctx, stdin, lines)
	for {
		select {
		case line, ok := <-lines:
			if ok {
				a.handleLine(line)
			} else {
				// If the faults were undone after a silence, HungUp has not been reported yet.
				lines, a.eof, a.healed, a.failed = nil, true, false, false
				a.heal()
			}
		case <-a.ticks:
			a.silent++
			if a.silent >= ticksOfSilence || a.eof {
				a.heal()
			}
			if a.pod != nil && a.eof && a.healed {
				return nil
			}
			a.renew()
		case got := <-a.prober.arrivals():
			a.say(Message{Event: Arrived, Nonce: got.Nonce, From: got.From})
		case <-a.clockPoll:
			a.keepClocks()
		case <-a.holdPoll:
			a.hold()
		case <-a.orphaned:
			a.processes.reap()
		case <-ctx.Done():
			a.heal()
			return nil
		}
	}
}

// readLines closes lines at the end of stdin.
func readLines(ctx context.Context, stdin io.Reader, lines chan<- []byte) {
	defer close(lines)
	in := bufio.NewScanner(stdin)
	for in.Scan() {
		select {
		case lines <- bytes.Clone(in.Bytes()):
		case <-ctx.Done():
			return
		}
	}
}

// handleLine executes the request in a line. Each line also proves that schism is alive.
func (a *agent) handleLine(line []byte) {
	a.silent = 0
	if a.healed {
		a.healed = false
		a.say(Message{Event: Back})
	}
	var req Request
	if err := json.Unmarshal(line, &req); err != nil {
		a.say(Message{Error: fmt.Sprintf("not a request: %v: %.80q", err, line)})
		return
	}
	if req.Do == Alive {
		return
	}
	answer, err := a.do(req)
	if req.Do == Meter && err == nil {
		return // it answers later
	}
	answer.ID = req.ID
	if err != nil {
		answer.Error = err.Error()
	}
	a.say(answer)
}

func (a *agent) do(req Request) (answer Message, err error) {
	switch req.Do {
	case Block:
		// Remember the addresses before the attempt: if it fails half-way, heal still has something to
		// undo.
		a.blocked = req.Block
		err = a.firewall.block(req.Block)
	case Impair:
		// If the attempt fails half-way, the larger number makes sure that heal undoes it.
		a.impaired = max(a.impaired, len(req.Impair))
		if err = a.firewall.impair(req.Impair); err == nil {
			a.impaired = len(req.Impair)
		}
	case Sign:
		err = a.sign(req.Nodes)
	case Count:
		answer.Dropped, err = a.firewall.dropped()
	case CountHeld:
		answer.Held, err = a.held()
	case Meter:
		err = meter(req.During, func(bytes map[netip.Addr]uint64) { a.say(Message{ID: req.ID, Received: bytes}) })
	case Send:
		if req.Probe == nil {
			return answer, fmt.Errorf("a request to send needs a probe")
		}
		err = a.prober.send(*req.Probe)
	case Tally:
		answer.Came = a.prober.tally(req.Nonce)
	case Stop:
		a.stopped = true
		err = a.processes.stop()
	case Continue:
		err = a.resume()
	case Kill:
		err = a.kill(req.Hold)
	case Install:
		err = a.install(req.From, req.Into)
	case Look:
		var seen Processes
		seen, err = a.processes.count()
		seen.Held = a.holdPoll != nil
		answer.Processes = &seen
	case MountDisk:
		a.disk, err = a.mountDisk(req)
	case Reset:
		err = a.reset(req.Ports)
	case SetClock:
		err = a.setClocks(req.Clock)
	case ReadClock:
		answer.Clock, err = a.clocks.Read()
	case SaveDisk, CopyDisk, ChangeDisk, FailDisk, TestDisk, TrapCall, HeldCall, CountCalls:
		if a.disk == nil {
			return answer, errors.New("no disk is mounted")
		}
		return a.doDisk(req)
	default:
		err = fmt.Errorf("unknown action %q", req.Do)
	}
	return answer, err
}

func (a *agent) doDisk(req Request) (answer Message, err error) {
	switch req.Do {
	case SaveDisk:
		err = a.disk.Save()
	case CopyDisk:
		err = a.disk.Copy()
	case ChangeDisk:
		answer.Did, err = a.disk.Change(req.DiskChange)
	case FailDisk:
		a.disk.Fail(req.DiskFault)
		a.diskFault = req.DiskFault != cluster.DiskFault{}
	case TestDisk:
		var seen cluster.DiskTest
		seen, err = a.disk.Test()
		answer.DiskTest = &seen
	case TrapCall:
		a.disk.Trap(req.DiskTrap)
		a.diskTrap = req.DiskTrap != cluster.DiskTrap{}
	case HeldCall:
		answer.DiskCall = a.disk.Held()
	case CountCalls:
		answer.DiskCalls = a.disk.Count()
	}
	return answer, err
}

// heal undoes every fault. If this fails, it tries again at the next tick, because nothing else
// would do it.
func (a *agent) heal() {
	if a.healed {
		return
	}
	undone := Undone{Why: a.why(), Blocked: len(a.blocked), Impaired: a.impaired, Stopped: a.stopped,
		Disk: a.diskFault || a.diskTrap, Clock: a.clockPoll != nil}
	if err := a.undo(); err != nil {
		if !a.failed {
			a.failed = true
			a.say(Message{Event: DeadMan, Error: err.Error(), Undone: &undone})
		}
		return
	}
	a.healed, a.failed = true, false
	a.say(Message{Event: DeadMan, Undone: &undone})
}

func (a *agent) undo() error {
	if a.diskTrap {
		a.disk.Trap(cluster.DiskTrap{})
		a.diskTrap = false
	}
	if a.stopped {
		if err := a.resume(); err != nil {
			return err
		}
	}
	if len(a.blocked) > 0 {
		if err := a.firewall.block(nil); err != nil {
			return err
		}
		a.blocked = nil
	}
	if a.impaired > 0 {
		if err := a.firewall.impair(nil); err != nil {
			return err
		}
		a.impaired = 0
	}
	if a.diskFault {
		a.disk.Fail(cluster.DiskFault{})
		a.diskFault = false
	}
	if a.clockPoll != nil {
		return a.setClocks(cluster.ClockShift{})
	}
	return nil
}

func (a *agent) resume() error {
	a.holdPoll = nil
	err := a.processes.resume()
	a.stopped = a.stopped && err != nil
	return err
}

func (a *agent) why() string {
	if a.eof {
		return HungUp
	}
	if a.silent < ticksOfSilence {
		return "the agent was asked to exit"
	}
	return fmt.Sprintf("no message from schism for %v", time.Duration(a.silent)*tick)
}

// say writes one line. If nothing reads it any more, the agent continues, because it must still
// undo the faults.
func (a *agent) say(m Message) {
	a.saying.Lock()
	defer a.saying.Unlock()
	if err := a.out.Encode(m); err != nil {
		fmt.Fprintf(a.stderr, "cannot write to the controller: %v\n", err)
	}
}
