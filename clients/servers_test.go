package clients_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"schism/clients"
	"schism/clients/etcd"
	"schism/clients/mysql"
	"schism/clients/postgres"
	"schism/clients/redis"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/docker"
	"schism/history"
	"schism/internal/testenv"
	"schism/run/runtest"
	"schism/systems"
	etcdsystem "schism/systems/etcd"
	"schism/systems/mariadb"
	postgressystem "schism/systems/postgres"
	redissystem "schism/systems/redis"
	"schism/workload"
)

// servers are databases that keep what they acknowledged when a single server is killed.
var servers = []struct {
	name   string
	system systems.System
	driver clients.Driver
	// conflicts says that transactions can make a deadlock. Without it, the clients append to one set.
	conflicts bool
}{
	{"etcd", etcdsystem.New(), etcd.New(), false},
	{"mariadb", mariadb.New(), mysql.New(), true},
	// By default, PostgreSQL looks for deadlocks only after a second.
	{"postgres", &postgressystem.System{Settings: []string{"deadlock_timeout=10ms"}}, postgres.New(), true},
	{"redis", &redissystem.System{AppendOnly: true, DownAfter: time.Minute}, redis.New(), false},
}

var readSet = workload.Op{F: history.Read, Key: "x", Model: history.ModelSet}

// start starts servers in containers, and returns a session with its tables.
func start(t *testing.T, p cluster.Program, d clients.Driver, count int) (clients.Session, []cluster.Node) {
	t.Helper()
	testenv.Need(t, "databases", nil)
	agent := testenv.Build(t, "schism/docker/testdata/agent")
	runtime, err := docker.New(docker.Options{AgentBinary: agent, AgentArgs: []string{}})
	if err != nil {
		t.Fatal(err)
	}
	spec := clustertest.Spec(t, p)
	spec.Nodes = cluster.Names(count)
	c, err := runtime.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	session, err := clients.Start(d, clients.Run{})
	if err != nil {
		t.Fatal(err)
	}
	var nodes []cluster.Node
	for _, name := range c.Nodes() {
		nodes = append(nodes, cluster.Node{Name: name, Cluster: c})
	}
	if err := session.Setup(t.Context(), nodes); err != nil {
		t.Fatal(err)
	}
	return session, nodes
}

// TestClient_KilledServer lets clients append to two lists in different orders, which makes
// deadlocks and serialization failures, or to one set. It pauses the server meanwhile, and then
// kills it. Afterwards, there must be each element of an operation that was ok, and none of one
// that failed.
func TestClient_KilledServer(t *testing.T) {
	for _, s := range servers {
		t.Run(s.name, func(t *testing.T) {
			clustertest.Parallel(t)
			runtest.NeedDocker(t)
			program := s.system.Program("")
			session, nodes := start(t, program, s.driver, 1)
			node := nodes[0]
			all := outcomes{conflicts: s.conflicts}
			var group sync.WaitGroup
			for i := range 8 {
				group.Go(func() { all.append(t, session.Dial(node), i) })
			}
			clustertest.Eventually(t, "operations that are ok, and rollbacks if there can be any", time.Minute, all.enough)
			if err := node.Cluster.PauseNode(t.Context(), node.Name); err != nil {
				t.Error(err)
			}
			clustertest.Eventually(t, "an operation without an answer", time.Minute, all.unanswered)
			if err := node.Cluster.KillNode(t.Context(), node.Name); err != nil {
				t.Error(err)
			}
			group.Wait()
			if err := node.Cluster.StartNode(t.Context(), node.Name); err != nil {
				t.Fatal(err)
			}
			if err := program.AwaitReady(t.Context(), node.Cluster, node.Name, nil); err != nil {
				t.Fatal(err)
			}
			reader, read := session.Dial(node), readSet
			defer reader.Close()
			if s.conflicts {
				read = txn(history.Access{Register: "x"}, history.Access{Register: "y"})
			}
			var end workload.Answer
			clustertest.Eventually(t, "a read after the restart", time.Minute, func() (bool, string) {
				end = reader.Do(t.Context(), read)
				return end.Kind == history.OK, end.Error
			})
			all.check(t, end)
		})
	}
}

// TestClient_Standby checks that a standby of PostgreSQL refuses everything, or only shows what it
// has.
func TestClient_Standby(t *testing.T) {
	clustertest.Parallel(t)
	runtest.NeedDocker(t)
	primaryOnly, anywhere := postgres.New(), postgres.New()
	anywhere.Reads, anywhere.Isolation = "any", "repeatable-read"
	session, nodes := start(t, postgressystem.New().Program(""), primaryOnly, 2)
	write := workload.Op{F: history.Write, Key: "x", Value: history.Int(5)}
	read := workload.Op{F: history.Read, Key: "x"}
	do := func(c workload.Client, op workload.Op) workload.Answer {
		defer c.Close()
		return c.Do(t.Context(), op)
	}
	if a := do(session.Dial(nodes[0]), write); a.Kind != history.OK {
		t.Errorf("write at the primary: %+v", a)
	}
	clustertest.Eventually(t, "the write at the standby", time.Minute, func() (bool, string) {
		a := do(anywhere.Dial(nodes[1]), read)
		return a.Kind == history.OK && string(a.Value) == "5", fmt.Sprintf("%+v", a)
	})
	for name, a := range map[string]workload.Answer{
		"read": do(session.Dial(nodes[1]), read), "write": do(session.Dial(nodes[1]), write),
		"write with reads: any": do(anywhere.Dial(nodes[1]), write),
	} {
		if a.Kind != history.Fail || !strings.Contains(a.Error, "recovery") && !strings.Contains(a.Error, "read-only") {
			t.Errorf("%s at the standby: %+v", name, a)
		}
	}
}

// TestClient_ReadOnly checks that a read-only MariaDB refuses everything, or only shows what it
// has. The user has the privilege SUPER, so the server itself would accept writes.
func TestClient_ReadOnly(t *testing.T) {
	clustertest.Parallel(t)
	runtest.NeedDocker(t)
	primaryOnly, anywhere := mysql.New(), mysql.New()
	anywhere.Reads = "any"
	session, nodes := start(t, mariadb.New().Program(""), primaryOnly, 1)
	write := workload.Op{F: history.Write, Key: "x", Value: history.Int(5)}
	read := workload.Op{F: history.Read, Key: "x"}
	do := func(c workload.Client, op workload.Op) workload.Answer {
		defer c.Close()
		return c.Do(t.Context(), op)
	}
	if a := do(session.Dial(nodes[0]), write); a.Kind != history.OK {
		t.Errorf("write before the server is read-only: %+v", a)
	}
	command := []string{"sh", "-c", `mariadb --socket="$DATADIR/socket" --execute="SET GLOBAL read_only = 1"`}
	if out, err := nodes[0].Exec(t.Context(), command); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	write.Value = history.Int(6)
	for name, a := range map[string]workload.Answer{
		"read": do(session.Dial(nodes[0]), read), "write": do(session.Dial(nodes[0]), write),
		"write with reads: any": do(anywhere.Dial(nodes[0]), write),
	} {
		if a.Kind != history.Fail || !strings.Contains(a.Error, "read-only") {
			t.Errorf("%s at the read-only server: %+v", name, a)
		}
	}
	if a := do(anywhere.Dial(nodes[0]), read); a.Kind != history.OK || string(a.Value) != "5" {
		t.Errorf("read with reads: any: %+v", a)
	}
}

func txn(all ...history.Access) workload.Op {
	return workload.Op{F: history.Txn, Model: history.ModelListAppend, Value: history.JoinTxn(all)}
}

// outcomes are the answers to operations by the element that each of them appended.
type outcomes struct {
	conflicts bool // they are transactions on two lists
	mu        sync.Mutex
	answers   map[string]workload.Answer
}

// append runs operations until the server is gone.
func (o *outcomes) append(t *testing.T, c workload.Client, client int) {
	defer c.Close()
	for i := 0; t.Context().Err() == nil; i++ {
		element := history.Int(int64(client*1_000_000 + i))
		parts := []history.Access{
			{Kind: history.Appends, Register: "x", Value: element}, {Kind: history.Appends, Register: "y", Value: element},
		}
		if i%2 == 0 {
			slices.Reverse(parts)
		}
		op := workload.Op{F: history.Append, Key: "x", Model: history.ModelSet, Value: element}
		if o.conflicts {
			op = txn(parts...)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		answer := c.Do(ctx, op)
		cancel()
		o.mu.Lock()
		if o.answers == nil {
			o.answers = make(map[string]workload.Answer)
		}
		o.answers[string(element)] = answer
		o.mu.Unlock()
		if strings.Contains(answer.Error, "connection refused") {
			return
		}
	}
}

// enough reports whether many operations were ok. If there can be conflicts, there must also be
// rollbacks that only the server can cause: SQLSTATE 40001 or 40P01.
func (o *outcomes) enough() (done bool, state string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	ok, conflicts := 0, 0
	for _, a := range o.answers {
		if a.Kind == history.OK {
			ok++
		} else if strings.Contains(a.Error, "(40") || strings.Contains(a.Error, "SQLSTATE 40") {
			conflicts++
		}
	}
	return ok > 50 && (conflicts > 10 || !o.conflicts), fmt.Sprintf("%d ok, %d rolled back", ok, conflicts)
}

// unanswered reports whether an operation got no answer in time. A transaction without a COMMIT
// has failed then.
func (o *outcomes) unanswered() (done bool, state string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, a := range o.answers {
		if strings.Contains(a.Error, "no answer in time") {
			return true, a.Error
		}
	}
	return false, fmt.Sprintf("%d answers", len(o.answers))
}

// check compares the answers with the lists at the end.
func (o *outcomes) check(t *testing.T, end workload.Answer) {
	lists := []history.Access{{Register: "x", Value: end.Value}}
	if o.conflicts {
		var err error
		if lists, err = history.SplitTxn(end.Value); err != nil {
			t.Fatal(err)
		}
	}
	for _, list := range lists {
		seen := make(map[string]int)
		for element := range strings.SplitSeq(strings.Trim(string(list.Value), "[]"), ",") {
			seen[element]++
		}
		for element, a := range o.answers {
			switch n := seen[element]; {
			case a.Kind == history.OK && n != 1, a.Kind == history.Fail && n != 0, n > 1:
				t.Errorf("%s has %s %d times, but the answer was %s %s", list.Register, element, n, a.Kind, a.Error)
			}
		}
	}
	counts := make(map[string]int)
	for _, a := range o.answers {
		counts[string(a.Kind)+" "+a.Error]++
	}
	t.Log(counts)
}
