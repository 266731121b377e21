package netagent

import (
	"net/netip"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"schism/internal/testenv"
)

// ownNetwork moves the test to a network namespace of its own.
func ownNetwork(t *testing.T) {
	t.Helper()
	testenv.NeedRoot(t)
	runtime.LockOSThread() // for good: the thread ends with the test
	testenv.Need(t, "root", unix.Unshare(unix.CLONE_NEWNET))
	ip := testenv.NeedProgram(t, "tools", "ip")
	if out, err := exec.Command(ip, "link", "set", "lo", "up").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// TestTables sends datagrams that all come from one address.
func TestTables(t *testing.T) {
	ownNetwork(t)
	held := make(map[uint16]lane)
	f, err := openTables(func(queues map[uint16]lane) error { held = queues; return nil })
	if err != nil {
		t.Fatal(err)
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	must(err)
	defer unix.Close(socket)
	must(unix.Bind(socket, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: 7001}))
	const sent = 1000
	arrived := func() (n int) {
		t.Helper()
		message := make([]byte, 100)
		for range sent {
			must(unix.Sendto(socket, message, 0, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: 7001}))
			if _, _, err := unix.Recvfrom(socket, message, unix.MSG_DONTWAIT); err == nil { // it is there already
				n++
			}
		}
		return n
	}
	want := func(when string, least, most int) {
		t.Helper()
		if got := arrived(); got < least || got > most {
			t.Errorf("%s, %d of %d datagrams arrived, want %d to %d", when, got, sent, least, most)
		}
	}
	here, other := netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("10.0.0.7")
	want("without rules", sent, sent)
	must(f.block([]netip.Addr{other, netip.MustParseAddr("fd00::1")}))
	want("while others are blocked", sent, sent)
	must(f.block([]netip.Addr{here}))
	want("while blocked", 0, 0)
	must(f.block(nil))
	want("after the block", sent, sent)
	if counted, err := f.dropped(); err != nil || counted[here] != sent || counted[other] != 0 {
		t.Errorf("dropped %v, %v", counted, err)
	}
	must(f.impair(map[netip.Addr]Impairment{here: {Loss: 0.3}}))
	want("with a loss of 30 %", 600, 800)
	must(f.impair(map[netip.Addr]Impairment{here: {Rate: 10_000}})) // a datagram has 128 bytes
	want("with a limited rate", 20, 400)
	must(f.impair(map[netip.Addr]Impairment{here: {Delay: time.Second}}))
	if len(held) != 1 {
		t.Errorf("the queues are %v", held)
	}
	want("with a queue that nothing reads", sent, sent)
	must(f.impair(nil))

	must(f.block([]netip.Addr{here}))
	for began := time.Now(); time.Since(began) < Lease+Lease/4; time.Sleep(tick) {
		if lapsed, err := f.renew(); lapsed || err != nil {
			t.Fatalf("renewed all the time: %v, %v", lapsed, err)
		}
	}
	want("while blocked longer than a lease", 0, 0)
	time.Sleep(Lease)
	want("without an agent", sent, sent)
	if lapsed, err := f.renew(); !lapsed || err != nil {
		t.Errorf("an agent that was late learns %v, %v", lapsed, err)
	}
	want("with an agent again", 0, 0)
	must(removeTable(f.conn))
	want("without the table", sent, sent)
	must(removeTable(f.conn))
}
