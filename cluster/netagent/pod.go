package netagent

import (
	"errors"
	"net/netip"
	"time"
)

// podFaults is what the agent of a pod does beside all others. It runs in another pod of the same
// machine, and the kubelet starts containers again that were killed.
type podFaults interface {
	// kill returns when all processes of the node are gone.
	kill() error
	// install copies a program into a container of the pod.
	install(from string, into Place) error
	// sign marks the packets between these addresses.
	sign(nodes []netip.Addr) error
	// stopNew stops what has started in the node.
	stopNew() error
	// renew keeps the faults from ending by themselves. lapsed means that they had ended, because the
	// last call was too long ago.
	renew() (lapsed bool, err error)
}

// holdEvery is how often the agent looks for new processes in a node that is to stay dead.
const holdEvery = 4 * time.Millisecond

// tooLate is Undone.Why after faults ended by themselves.
const tooLate = "the net agent got no processor time, or its pod was ended"

func (a *agent) kill(hold bool) error {
	if a.pod == nil {
		return errors.New("only the agent of a pod kills processes")
	}
	if hold && a.holdPoll == nil {
		a.stopped = true
		a.holdPoll = time.Tick(holdEvery)
	}
	return a.pod.kill()
}

// install can take longer than a Lease on a busy disk. The guard must not take the agent for dead.
func (a *agent) install(from string, into Place) error {
	if a.pod == nil {
		return errors.New("only the agent of a pod installs programs")
	}
	done := make(chan error)
	go func() { done <- a.pod.install(from, into) }()
	for {
		select {
		case err := <-done:
			return err
		case <-a.ticks:
			a.renew()
		}
	}
}

func (a *agent) sign(nodes []netip.Addr) error {
	if a.pod == nil {
		return errors.New("only the agent of a pod signs packets")
	}
	return a.pod.sign(nodes)
}

func (a *agent) hold() {
	if err := a.pod.stopNew(); err != nil {
		a.say(Message{Event: DeadMan, Error: err.Error(), Undone: &Undone{Why: "a killed node started", Stopped: true}})
		a.holdPoll = nil
	}
}

// renew is called at every tick.
func (a *agent) renew() {
	if a.pod == nil || a.healed {
		return
	}
	lapsed, err := a.pod.renew()
	undone := Undone{Why: tooLate, Blocked: len(a.blocked), Impaired: a.impaired, Stopped: a.stopped}
	if err != nil {
		undone.Why = "the faults cannot be kept up: " + err.Error()
	}
	if (lapsed || err != nil) && !undone.Nothing() {
		a.say(Message{Event: DeadMan, Undone: &undone})
	}
}
