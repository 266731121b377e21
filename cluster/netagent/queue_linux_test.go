package netagent

import (
	"net"
	"net/netip"
	"os"
	"os/exec"
	"testing"
	"time"

	"schism/cluster"
	"schism/internal/testenv"
)

// envTarget makes the test binary send probes to an address.
const envTarget = "SCHISM_TEST_PROBE_TARGET"

const probes = 20

// TestQueue sends probes through the kernel's queue, over IPv4 and IPv6. Their sender has another
// monotonic clock, as on a machine that was booted later or earlier.
func TestQueue(t *testing.T) {
	if target := os.Getenv(envTarget); target != "" {
		probe := Probe{Nonce: "abc", From: "n1", To: []netip.AddrPort{netip.MustParseAddrPort(target)}, Tally: true}
		for range probes {
			if err := newProber(t).send(probe); err != nil {
				t.Fatal(err)
			}
		}
		return
	}
	for ip, skew := range map[string]string{"127.0.0.1": "30", "::1": "-3"} {
		t.Run(ip, func(t *testing.T) {
			ownNetwork(t)
			unshare := testenv.NeedProgram(t, "tools", "unshare")
			testenv.Need(t, "root", exec.Command(unshare, "--time", "true").Run())
			here := netip.MustParseAddr(ip)
			socket, err := net.ListenPacket("udp", netip.AddrPortFrom(here, 0).String())
			testenv.Need(t, "linux", err) // a kernel may lack IPv6
			socket.Close()
			f, err := openTables(new(queue).set)
			if err != nil {
				t.Fatal(err)
			}
			const delay = 2 * time.Second
			measure := func(how Impairment) cluster.Arrivals {
				to := newProber(t)
				if err := f.impair(map[netip.Addr]Impairment{here: how}); err != nil {
					t.Fatal(err)
				}
				sender := exec.Command(unshare, "--time", "--fork", "--monotonic="+skew, os.Args[0], "-test.run=^TestQueue$")
				sender.Env = append(os.Environ(), envTarget+"="+netip.AddrPortFrom(here, to.port()).String())
				if err := sender.Start(); err != nil {
					t.Fatal(err)
				}
				for began := time.Now(); to.tally("abc")["n1"].Messages < probes; time.Sleep(10 * time.Millisecond) {
					if _, err := f.renew(); err != nil || time.Since(began) > 30*time.Second {
						t.Fatalf("with %+v, %v of %d probes were counted within 30 s: %v", how, to.tally("abc"), probes, err)
					}
				}
				if err := sender.Wait(); err != nil {
					t.Fatal(err)
				}
				return to.tally("abc")["n1"]
			}
			if got := measure(Impairment{}); got.Fastest >= delay {
				t.Errorf("without a delay: %+v", got)
			}
			if got := measure(Impairment{Delay: delay}); got.Fastest < delay || got.Fastest > 2*delay {
				t.Errorf("with a delay of %v: %+v", delay, got)
			}
			wantDamage(t, f, here)
		})
	}
}

// wantDamage wants damaged data to arrive over UDP and TCP. That needs right checksums.
func wantDamage(t *testing.T, f *nfTables, here netip.Addr) {
	t.Helper()
	address := netip.AddrPortFrom(here, 7001).String()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	udp, err := net.ListenPacket("udp", address)
	if err != nil {
		t.Fatal(err)
	}
	for _, protocol := range []string{"udp", "tcp"} {
		from, err := net.Dial(protocol, address)
		to := udp.(net.Conn)
		if err == nil && protocol == "tcp" {
			to, err = listener.Accept()
		}
		if err != nil {
			t.Fatal(err)
		}
		defer from.Close()
		defer to.Close()
		if err := f.impair(map[netip.Addr]Impairment{here: {Corrupt: 1}}); err != nil {
			t.Fatal(err)
		}
		const sent = "some text"
		got := make([]byte, len(sent))
		_, _ = from.Write([]byte(sent)) // the read fails if this does
		_ = to.SetReadDeadline(time.Now().Add(30 * time.Second))
		if n, err := to.Read(got); err != nil || n != len(sent) || string(got) == sent {
			t.Errorf("%s: %q arrived as %q: %v", protocol, sent, got[:n], err)
		}
	}
}
