package process

import (
	"errors"
	"net"
	"syscall"
	"testing"

	"schism/cluster/clustertest"
)

// While a node is down, no other run gets its ports, and connections to them are refused at once.
func TestPorts_DeadNode(t *testing.T) {
	clustertest.Parallel(t)
	started, err := Runtime{Temp: t.TempDir()}.Start(t.Context(), clustertest.Spec(t, clustertest.Program(t)))
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close(t.Context())
	clustertest.At(started, "n1").AwaitUp(t) // leaves closed connections on the client port
	if err := started.KillNode(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	for name, mine := range started.(*running).ports["n1"] {
		other := &reservation{port: mine.port, fd: -1}
		if err := other.hold(false); err == nil {
			other.release()
			t.Errorf("another run got the %s port of the dead n1", name)
		}
		if conn, err := net.Dial("tcp", mine.address()); !errors.Is(err, syscall.ECONNREFUSED) {
			if err == nil {
				conn.Close()
			}
			t.Errorf("dial of the %s port of the dead n1: %v, want a refusal", name, err)
		}
	}
}

// Runs have ports of their own, also while none of their nodes listens on them.
func TestPorts_Differ(t *testing.T) {
	seen := map[int]bool{}
	for range 3 {
		found, guards, err := reservePorts(blockSize + 20)
		if err != nil {
			t.Fatal(err)
		}
		defer releaseAll(guards)
		releaseAll(found)
		for _, r := range append(found, guards...) {
			if seen[r.port] || r.port < lowestPort || r.port >= firstEphemeral() {
				t.Errorf("port %d was given twice or is outside of %d to %d", r.port, lowestPort, firstEphemeral())
			}
			seen[r.port] = true
		}
	}
}

// A cluster that starts again because a port was taken gets other ports.
func TestPorts_NotTheSameAgain(t *testing.T) {
	last := 0
	for range 5000 {
		found, guards, err := reservePorts(1)
		if err != nil {
			t.Fatal(err)
		}
		releaseAll(found)
		releaseAll(guards)
		if found[0].port == last {
			t.Fatalf("port %d was reserved twice in a row", last)
		}
		last = found[0].port
	}
}
