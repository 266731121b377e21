package netagent

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// queue takes packets that the firewall sends to NFQUEUE, and returns them later or damaged. A
// packet that returns passes the firewall again, with the mark released. So it is dropped if its
// link was cut in the meantime.
type queue struct {
	socket int

	mu      sync.Mutex
	how     map[uint16]lane      // by queue; nil: the kernel's queues are not open yet
	changed bool                 // how has changed since the last release
	holds   map[netip.Addr]*hold // the last one of each source
}

const (
	// queueLength is how many packets one queue holds, and queueBuffer how many bytes the messages
	// about new ones may take. With the usual values, the kernel drops packets at 80,000 per second.
	queueLength = 65536
	queueBuffer = 16 << 20
	// heldPoll is how often the queue looks whether the delay of the packets that it holds has ended.
	heldPoll = 10 * time.Millisecond
)

// set makes these the only queues that delay or damage packets. It opens the kernel's queues when
// it needs the first one.
func (q *queue) set(how map[uint16]lane) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.how == nil && len(how) == 0 {
		return nil
	}
	if q.how == nil {
		if err := q.open(); err != nil {
			return fmt.Errorf("the kernel cannot delay or change packets: %w", err)
		}
		go q.serve()
	}
	q.how, q.changed = how, true
	err := q.setHolds()
	for number, l := range how {
		err = errors.Join(err, q.configure(number, l.Impairment))
	}
	return err
}

func (q *queue) open() (err error) {
	q.socket, err = unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_NETFILTER)
	if err != nil {
		return err
	}
	err = cmp.Or(unix.Bind(q.socket, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}), setBuffer(q.socket, queueBuffer))
	if err != nil {
		return errors.Join(err, unix.Close(q.socket))
	}
	return nil
}

// serve never returns: the agent lives as long as its namespace. It has its own thread, because a
// late packet is a longer delay.
func (q *queue) serve() {
	runtime.LockOSThread()
	var held packets
	buf := make([]byte, 1<<17) // a packet has up to 64 kB
	for {
		wait := time.Hour
		if len(held) > 0 {
			wait = min(heldPoll, max(0, time.Until(held[0].due)))
		}
		limit := unix.NsecToTimespec(int64(wait))
		_, _ = unix.Ppoll([]unix.PollFd{{Fd: int32(q.socket), Events: unix.POLLIN}}, &limit, nil)
		for range 256 { // packets that are due must not wait for ever
			n, _, err := unix.Recvfrom(q.socket, buf, unix.MSG_DONTWAIT)
			if err != nil {
				break // nothing more has come, or the kernel reports that it dropped packets
			}
			for _, p := range parsePackets(buf[:n]) {
				q.take(&held, p)
			}
		}
		q.release(&held)
	}
}

// take damages a packet, and chooses when it returns, unless a hold keeps it.
func (q *queue) take(held *packets, p packet) {
	q.mu.Lock()
	i := q.how[p.queue]
	h := q.holds[i.source]
	claimed := i.Hold > 0 && h.claims(p)
	kept := claimed && !h.resets
	if kept {
		h.packets = append(h.packets, packet{queue: p.queue, id: p.id}) // the kernel has its payload
	}
	q.mu.Unlock()
	switch {
	case kept:
		return
	case claimed:
		p.payload = asReset(p.payload)
	case i.Corrupt > 0 && rand.Float64() < i.Corrupt && changeBit(p.payload):
		p.payload = append([]byte(nil), p.payload...)
	default:
		p.payload = nil // the kernel has it
	}
	p.due = time.Now().Add(i.Delay)
	if i.Jitter > 0 {
		p.due = p.due.Add(time.Duration(rand.Int64N(2*int64(i.Jitter)+1)) - i.Jitter)
	}
	heap.Push(held, p)
}

// release returns the packets that are due, and those whose queue has no delay any more.
func (q *queue) release(held *packets) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.changed {
		q.changed = false
		for i, p := range *held {
			if q.how[p.queue].Delay == 0 {
				(*held)[i].due = time.Time{}
			}
		}
		heap.Init(held)
	}
	for len(*held) > 0 && !time.Now().Before((*held)[0].due) {
		q.giveBack(heap.Pop(held).(packet))
	}
}

// packets is a heap: the first one is due first.
type packets []packet

func (p packets) Len() int           { return len(p) }
func (p packets) Less(i, j int) bool { return p[i].due.Before(p[j].due) }
func (p packets) Swap(i, j int)      { p[i], p[j] = p[j], p[i] }
func (p *packets) Push(x any)        { *p = append(*p, x.(packet)) }
func (p *packets) Pop() any {
	last := (*p)[len(*p)-1]
	(*p)[len(*p)-1] = packet{}
	*p = (*p)[:len(*p)-1]
	return last
}
