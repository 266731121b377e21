package targetnode

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/targetnode/failpoint"
)

// otherPlaces are the failpoints that no client operation passes. Each has its own test below.
var otherPlaces = []failpoint.Name{failpoint.SnapshotBeforeRename, failpoint.LeaseBeforeRenew}

// Every failpoint must have fired in a node. Otherwise it might not be on any code path.
func TestFailpoint_Places(t *testing.T) {
	c := newCluster(t, 1, nil)
	tried := map[failpoint.Name]bool{}
	for _, p := range places {
		tried[p.name] = true
	}
	for _, name := range otherPlaces {
		tried[name] = true
	}
	var all []failpoint.State
	c.ask(c.nodes[0], "GET", "/v1/failpoints", "", &all)
	for _, s := range all {
		if !tried[s.Name] {
			t.Errorf("no test lets %s act", s.Name)
		}
		delete(tried, s.Name)
	}
	if len(tried) > 0 {
		t.Errorf("no points: %v", tried)
	}
}

func (m *member) has(file string) bool {
	_, err := os.Stat(filepath.Join(m.cfg.DataDir, file))
	return err == nil
}

// snapshotScene returns a follower in its own process that has reached the armed failpoint before
// the rename of a snapshot. Its peers save no snapshots. Otherwise the leader might send one to the
// follower, and the follower's disk would keep it waiting behind the held one.
func snapshotScene(t *testing.T, action string) (c *cluster, m *member, ended <-chan error, want map[string]string) {
	c = newCluster(t, 3, func(cfg *Config) {
		if cfg.Name == "n1" {
			cfg.SnapshotEntries = 20
		}
	})
	c.lead(c.nodes[1])
	m = c.nodes[0]
	process := c.intoProcess(m)
	heard := c.listen(m)
	c.arm(m, failpoint.SnapshotBeforeRename, `{"action":"`+action+`"}`)
	want = map[string]string{"list": c.fill("list", 30)}
	a := c.hear(heard) // the two others may commit the entry before it is on this node's disk
	if a.Failpoint != failpoint.SnapshotBeforeRename || a.Node != m.cfg.Name || string(a.Action) != action ||
		a.Index < 20 || a.Hit != 1 {
		t.Errorf("announced %+v", a)
	}
	done := make(chan error, 1)
	if action != "hold" {
		go func() { done <- process.Wait() }()
	}
	return c, m, done, want
}

// Until the snapshot has its final name, the node keeps the log that the snapshot will replace, and
// continues to work.
func TestFailpoint_HoldSnapshot(t *testing.T) {
	t.Parallel() // it mostly waits
	c, m, _, want := snapshotScene(t, "hold")
	c.awaitState(m, want)
	if s, err := c.status(m); err != nil || s.FirstIndex != 1 || !m.has("snapshot.new") || m.has("snapshot") {
		t.Errorf("held: %+v, %v; draft %t, snapshot %t", s, err, m.has("snapshot.new"), m.has("snapshot"))
	}
	c.control(m, "DELETE", "/v1/failpoints/snapshot.before-rename", "")
	c.awaitFirstIndex(m, 1)
	if !m.has("snapshot") {
		t.Error("the log was let go without a snapshot")
	}
}

// After a crash, an unfinished snapshot remains. The node ignores it and uses its log.
func TestFailpoint_CrashInSnapshot(t *testing.T) {
	t.Parallel() // it mostly waits
	c, m, ended, want := snapshotScene(t, "crash")
	if err := <-ended; err == nil || err.Error() != "signal: killed" {
		t.Errorf("the process ended with %v", err)
	}
	m.stop = nil
	if !m.has("snapshot.new") || m.has("snapshot") {
		t.Errorf("after the crash: draft %t, snapshot %t", m.has("snapshot.new"), m.has("snapshot"))
	}
	c.intoProcess(m)
	c.awaitState(m, want)
	want["more"] = c.fill("more", 30)
	c.awaitFirstIndex(m, 1)
	c.awaitState(m, want)
	await(t, bound, "a snapshot without a draft", func() string { // the node may just be writing the next one
		if draft, snapshot := m.has("snapshot.new"), m.has("snapshot"); draft || !snapshot {
			return fmt.Sprintf("in its second life: draft %t, snapshot %t", draft, snapshot)
		}
		return ""
	})
}

func TestFailpoint_ErrorInSnapshot(t *testing.T) {
	c := newCluster(t, 1, func(cfg *Config) { cfg.SnapshotEntries = 20 })
	m := c.leader()
	c.arm(m, failpoint.SnapshotBeforeRename, `{"action":"error"}`)
	for i := 0; i < 30; i++ {
		if _, err := c.op(m, fmt.Sprintf(`{"op":"append","key":"list","value":%d}`, i)); err != nil {
			break // the node has stopped
		}
	}
	if err := <-m.ended; err == nil || !strings.Contains(err.Error(), failpoint.ErrInjected.Error()) {
		t.Errorf("the node ended with %v", err)
	}
	m.stop()
	m.stop = nil
}

// Without renewals, the lease moves to another node. The failpoint reports that it held them back.
func TestFailpoint_HoldRenewal(t *testing.T) {
	t.Parallel() // it mostly waits
	c := newRegionCluster(t)
	holder := c.regionLeader()
	heard := c.listen(holder)
	c.arm(holder, failpoint.LeaseBeforeRenew, `{"action":"hold"}`)
	if a := c.hear(heard); a.Failpoint != failpoint.LeaseBeforeRenew || a.Node != holder.cfg.Name ||
		a.Action != failpoint.Hold || a.Index == 0 || !a.Durable {
		t.Errorf("announced %+v", a)
	}
	c.nextRegionLeader(holder)
	if st := c.state(holder, failpoint.LeaseBeforeRenew); st.Fired == 0 {
		t.Errorf("%+v", st)
	}
}
