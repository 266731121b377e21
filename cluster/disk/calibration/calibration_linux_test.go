// Package calibration checks schism's disk against databases that are known to be right. With
// fsync, they must keep all that they acknowledged through power losses. Without it, they must not.
//
//	go -C cluster/disk/calibration test -v -timeout 1h
//
// It needs root, FUSE, and the Debian packages sqlite3 and postgresql.
package calibration

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/disk"
	"schism/internal/testenv"
)

var losses = flag.Int("losses", 200, "power losses during writes; a tenth of them where data must be lost")

// Write n is a transaction that inserts row n and deletes row n-window. So pages are reused, and it
// stays cheap to read everything.
const window = 100

// value is the content of row n. Some values need several pages.
func value(n int) string { return strings.Repeat(strconv.Itoa(n)+" ", 1+n*n*n%997) }

// A database is a program on a disk, and a client for it.
type database interface {
	// command returns the program, which has not started yet.
	command(data string) (*exec.Cmd, error)
	// read waits until the program has recovered, and returns all rows.
	read() (map[int]string, error)
	// write returns nil when write n is acknowledged.
	write(n int) error
}

func TestPowerLosses(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.Need(t, "fuse", disk.Available())
	var table strings.Builder
	for _, c := range []struct {
		name    string
		open    func(t *testing.T, data string) database
		durable bool
	}{
		{"SQLite, journal, synchronous=EXTRA", newSQLite("DELETE", "EXTRA"), true},
		// FULL does not fsync the folder after it has deleted the journal, as SQLite's manual says.
		{"SQLite, journal, synchronous=FULL", newSQLite("DELETE", "FULL"), false},
		{"SQLite, journal, synchronous=OFF", newSQLite("DELETE", "OFF"), false},
		{"SQLite, WAL, synchronous=FULL", newSQLite("WAL", "FULL"), true},
		{"SQLite, WAL, synchronous=OFF", newSQLite("WAL", "OFF"), false},
		{"bbolt", newBolt("sync"), true},
		{"bbolt, NoSync", newBolt("nosync"), false},
		{"PostgreSQL", newPostgres("on"), true},
		{"PostgreSQL, fsync=off", newPostgres("off"), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			began, rounds := time.Now(), *losses
			if !c.durable {
				rounds /= 10
			}
			m := &machine{t: t, disk: mount(t), tears: c.durable}
			m.db = c.open(t, m.disk.Data())
			m.run(rounds)
			if c.durable != (m.lost == 0) {
				t.Errorf("%d of %d acknowledged writes were lost", m.lost, m.acknowledged)
			}
			fmt.Fprintf(&table, "| %s | %d | %d | %d | %d | %d | %.0f s |\n",
				c.name, rounds, m.cut, m.interrupted, m.acknowledged, m.lost, time.Since(began).Seconds())
		})
	}
	fmt.Print("| database | power losses | torn | more during recovery | acknowledged | lost | time |\n",
		"|---|---|---|---|---|---|---|\n", table.String())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openFolder returns a temporary folder that every user can use. Its path is short enough for a
// socket.
func openFolder(t *testing.T) string {
	folder, err := os.MkdirTemp("", "calibration")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(folder)) })
	must(t, os.Chmod(folder, 0o777))
	return folder
}

func mount(t *testing.T) *disk.Disk {
	d, err := disk.Mount(t.TempDir(), openFolder(t))
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	must(t, os.Chmod(d.Data(), 0o777))
	return d
}

// machine runs a database, and cuts its power as a run does: it kills the processes, and then
// changes the disk.
type machine struct {
	t     *testing.T
	disk  *disk.Disk
	db    database
	tears bool // every other loss comes before an fsync, and keeps a part of what was not fsynced
	torn  bool // the current one

	last                            int // the newest write that was acknowledged or read
	acknowledged, lost, interrupted int
	cut                             int // torn losses that removed something
}

func (m *machine) run(rounds int) {
	for round := range rounds {
		began := time.Now()
		m.torn = m.tears && round%2 == 1
		kill := m.start()
		m.check()
		recovery := time.Since(began)
		m.writeUntil(kill)
		m.losePower()
		if round%5 == 4 {
			kill := m.start()
			time.Sleep(rand.N(recovery))
			kill()
			m.losePower()
			m.interrupted++
		}
	}
	defer m.start()()
	m.check()
}

// start starts the program in namespaces that end with it, so that kill ends all its processes and
// removes their shared memory.
func (m *machine) start() (kill func()) {
	cmd, err := m.db.command(m.disk.Data())
	must(m.t, err)
	log, err := os.Create(filepath.Join(m.t.TempDir(), "log"))
	must(m.t, err)
	defer log.Close()
	if cmd.Stderr = log; cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Cloneflags = syscall.CLONE_NEWPID | syscall.CLONE_NEWIPC
	must(m.t, cmd.Start())
	kill = func() { _, _ = cmd.Process.Kill(), cmd.Wait() } // it may be dead already
	m.t.Cleanup(func() {
		if cmd.ProcessState == nil { // the test has failed while the program ran
			kill()
			said, _ := os.ReadFile(log.Name())
			m.t.Logf("%s printed:\n%s", cmd, said)
		}
	})
	return kill
}

func (m *machine) losePower() {
	change := cluster.DiskChange{Do: cluster.LosePower}
	if m.torn {
		change = cluster.DiskChange{Do: cluster.LosePowerTorn, Seed: rand.Uint64()}
	}
	lost, err := m.disk.Change(change)
	must(m.t, err)
	if m.torn && lost != "nothing" {
		m.cut++
	}
}

// atFsync calls kill while the disk holds an fsync.
func (m *machine) atFsync(kill func()) {
	m.disk.Trap(cluster.DiskTrap{Call: cluster.CallFsync})
	defer m.disk.Trap(cluster.DiskTrap{})
	for began := time.Now(); m.disk.Held().Name == "" && time.Since(began) < 10*time.Second; {
		time.Sleep(time.Millisecond)
	}
	kill()
}

// writeUntil kills the program after some writes: either just after an acknowledgement, or at any
// point of the following writes.
func (m *machine) writeUntil(kill func()) {
	write := func() error {
		err := m.db.write(m.last + 1)
		if err == nil {
			m.last++
			m.acknowledged++
		}
		return err
	}
	began, count := time.Now(), 1+rand.N(40)
	for range count {
		must(m.t, write())
	}
	if !m.torn && rand.N(2) == 0 {
		kill()
		return
	}
	var due atomic.Bool
	killed := make(chan struct{})
	time.AfterFunc(rand.N(3*time.Since(began)/time.Duration(count)), func() {
		if due.Store(true); m.torn {
			m.atFsync(kill)
		} else {
			kill()
		}
		close(killed)
	})
	var err error
	for err == nil {
		err = write()
	}
	early := !due.Load()
	if <-killed; early {
		m.t.Fatalf("write %d failed before the power loss: %v", m.last+1, err)
	}
}

// check counts the lost writes. What is left must be exactly the state after some write.
func (m *machine) check() {
	rows, err := m.db.read()
	must(m.t, err)
	newest := 0
	for n := range rows {
		newest = max(newest, n)
	}
	if newest > m.last+1 || len(rows) != min(newest, window) { // one more may have been in flight
		m.t.Fatalf("after write %d, there are %d rows up to %d", m.last, len(rows), newest)
	}
	for n := newest; n > newest-len(rows); n-- {
		if rows[n] != value(n) {
			m.t.Fatalf("row %d is %.40q, want %.40q", n, rows[n], value(n))
		}
	}
	m.lost += max(0, m.last-newest)
	m.last = newest
}
