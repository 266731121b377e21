package inline

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// serveStore is a correct store: GET KEY, PUT KEY VALUE, CAS KEY FROM TO, APPEND KEY TEXT.
func serveStore(t *testing.T) string {
	var mu sync.Mutex
	values := make(map[string]string)
	return serveLines(t, func(line string, conn net.Conn) bool {
		mu.Lock()
		defer mu.Unlock()
		switch w := strings.Fields(line); {
		case w[0] == "GET":
			fmt.Fprintln(conn, values[w[1]])
		case w[0] == "APPEND":
			values[w[1]] += w[2]
			fmt.Fprintln(conn, "DONE 1")
		case w[0] == "CAS" && values[w[1]] != w[2]:
			fmt.Fprintln(conn, "DONE 0")
		default:
			values[w[1]] = w[len(w)-1]
			fmt.Fprintln(conn, "DONE 1")
		}
		return true
	})
}

// Without the trials, each of these mistakes would make the store look broken.
func TestSetup_TriesDescription(t *testing.T) {
	const right = `
read: {send: "GET {{.Key}}", absent: ""}
write: {send: "PUT {{.Key}} {{.Value}}", ok: /DONE/}
cas: {send: "CAS {{.Key}} {{.From}} {{.Value}}", ok: /DONE/, mismatch: DONE 0}
append: {send: "APPEND {{.Key}} {{.Value}},", ok: /DONE/}
add: {send: "PUT {{.Key}} {{.Value}}", ok: /DONE/}
fail: NO
`
	const register, list = history.ModelCASRegister, history.ModelAppend
	for name, c := range map[string]struct{ model, old, new, want string }{
		"right":         {model: register},
		"other key":     {register, "GET ", "GET /", "✗ this is a wrong value"},
		"no mismatch":   {register, "DONE 0", "DONE false", "✗ this must fail"},
		"check is left": {register, "DONE 0}", "DONE false}\ncheck: false", ""},
		"right list":    {model: list},
		"no separator":  {list, `,"`, `"`, "the list must have both"},
		"append sets":   {list, "APPEND", "PUT", "the list must have both"},
		"add sets":      {model: history.ModelCounter, want: "1 was added twice"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d, err := describe(strings.Replace(right, c.old, c.new, 1))
			if err != nil {
				t.Fatal(err)
			}
			d.Model, d.Mix = c.model, map[string]int{history.Write: 1, history.CAS: 1}
			follower := serveLines(t, func(_ string, conn net.Conn) bool { fmt.Fprintln(conn, "NO"); return true })
			n1 := first(follower, serveStore(t))
			s, err := d.Start(clients.Run{})
			if err != nil {
				t.Fatal(err)
			}
			s.(*session).lag = 0
			err = s.Setup(t.Context(), []cluster.Node{n1, {Name: "n2", Cluster: n1.Cluster}})
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

// Two stores that do not know each other would look like one that loses writes.
func TestCheckup_NodesApart(t *testing.T) {
	d, err := describe(`{read: {send: "GET {{.Key}}", absent: ""}, write: {send: "PUT {{.Key}} {{.Value}}", ok: /DONE/}}`)
	if err != nil {
		t.Fatal(err)
	}
	d.Model, d.Mix = history.ModelCASRegister, map[string]int{history.Read: 1, history.Write: 1}
	store := serveStore(t)
	for second, apart := range map[string]bool{store: false, serveStore(t): true} {
		n1 := first(store, second)
		c := d.compile(nil).checkup(time.Minute, 0).First(t.Context(), []cluster.Node{n1, {Name: "n2", Cluster: n1.Cluster}})
		if (c.Wrong > 0) != apart || strings.Contains(c.Transcript, "n2 still has no value") != apart {
			t.Errorf("apart: %v, but %d mistakes in\n%s", apart, c.Wrong, c.Transcript)
		}
	}
}

// Requests that an earlier run has proved only show that the cluster is ready: one write, and a
// read at each node.
func TestSetup_Proven(t *testing.T) {
	d, err := describe(`{read: {send: "GET {{.Key}}", absent: ""}, write: {send: "PUT {{.Key}} {{.Value}}", ok: DONE}}`)
	if err != nil {
		t.Fatal(err)
	}
	d.Model, d.Mix = history.ModelCASRegister, map[string]int{history.Read: 1, history.Write: 1}
	var writes, reads atomic.Int64
	node := func(lacking int64) string {
		var own atomic.Int64
		return serveLines(t, func(line string, conn net.Conn) bool {
			if strings.HasPrefix(line, "PUT") {
				writes.Add(1)
				fmt.Fprintln(conn, "DONE")
			} else if reads.Add(1); own.Add(1) <= lacking {
				fmt.Fprintln(conn)
			} else {
				fmt.Fprintln(conn, 1)
			}
			return true
		})
	}
	s, err := d.Start(clients.Run{Proven: true})
	if err != nil {
		t.Fatal(err)
	}
	s.(*session).lag = 0
	n1 := first(node(0), node(3))
	err = s.Setup(t.Context(), []cluster.Node{n1, {Name: "n2", Cluster: n1.Cluster}})
	if err != nil || writes.Load() != 1 || reads.Load() != 1+4 {
		t.Errorf("%d writes and %d reads, error %v", writes.Load(), reads.Load(), err)
	}
}

// The first election uses up none of the rounds in which reads may lag.
func TestCheckup_Election(t *testing.T) {
	d, err := describe(`{read: {send: "GET {{.Key}}", absent: ""}, write: {send: "PUT {{.Key}} {{.Value}}", ok: DONE},
  fail: NO}`)
	if err != nil {
		t.Fatal(err)
	}
	d.Model, d.Mix = history.ModelCASRegister, map[string]int{history.Read: 1, history.Write: 1}
	var refused atomic.Int64
	var keys sync.Map // each round has its own
	node := first(serveLines(t, func(line string, conn net.Conn) bool {
		switch w := strings.Fields(line); {
		case w[0] == "GET":
			fmt.Fprintln(conn)
		case refused.Add(1) <= 12:
			fmt.Fprintln(conn, "NO")
		default:
			keys.Store(w[1], true)
			fmt.Fprintln(conn, "DONE")
		}
		return true
	}))
	s := d.compile(nil)
	s.lag = 0
	c, rounds := s.checkup(time.Minute, time.Minute).First(t.Context(), []cluster.Node{node}), 0
	for range keys.Range {
		rounds++
	}
	if c.Wrong == 0 || rounds != 3 {
		t.Errorf("%d mistakes after %d rounds with a leader, want some after 3", c.Wrong, rounds)
	}
}

// A read cannot be wrong about writes that were refused.
func TestCheckup_RefusedWrites(t *testing.T) {
	d, err := describe(`{read: {send: "GET {{.Key}}", absent: NONE}, append: {send: "ADD {{.Key}} {{.Value}}", ok: DONE}}`)
	if err != nil {
		t.Fatal(err)
	}
	d.Model = history.ModelAppend
	node := first(serveLines(t, func(_ string, conn net.Conn) bool { fmt.Fprintln(conn, "NONE"); return true }))
	c := d.compile(nil).checkup(time.Minute, time.Minute).At(t.Context(), node, 0)
	if c.Wrong != 1 || strings.Contains(c.Transcript, "wrong value") {
		t.Errorf("%d mistakes, want only that of the first append:\n%s", c.Wrong, c.Transcript)
	}
}

// One node must serve. Another may refuse, but must not give wrong results or drop writes.
func TestCheckup_OtherNodes(t *testing.T) {
	const text = `{read: {send: "GET {{.Key}}", absent: ""}, write: {send: "PUT {{.Key}} {{.Value}}", ok: /DONE/}, fail: NO}`
	for name, c := range map[string]struct {
		get, put, want string
		wrong          bool
	}{
		"refuses":      {"NO", "NO", "← n2  NO\n  write: fail, refused: NO", false},
		"undescribed":  {"WHAT", "WHAT", "! the scenario does not describe these answers", false},
		"drops writes": {"NO", "DONE, ask n1", "✗ n1 answers null, and this is a wrong value", true},
		"wrong value":  {"307", "NO", "✗ this is a wrong value", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d, err := describe(text)
			if err != nil {
				t.Fatal(err)
			}
			n1 := first(serveStore(t), serveLines(t, func(line string, conn net.Conn) bool {
				fmt.Fprintln(conn, map[string]string{"GET": c.get, "PUT": c.put}[line[:3]])
				return true
			}))
			var out strings.Builder
			nodes := []cluster.Node{n1, {Name: "n2", Cluster: n1.Cluster}}
			kind := workload.Kind{Model: history.ModelCASRegister, Mix: map[string]int{history.Read: 1, history.Write: 1}}
			checkup := clients.Checkup{Driver: d, Workload: kind, Timeout: time.Minute, Out: &out}
			wrong, err := checkup.Run(t.Context(), nodes, nodes)
			if err != nil || (wrong > 0) != c.wrong || !strings.Contains(out.String(), c.want) {
				t.Errorf("%d mistakes and %v, want %q in\n%s", wrong, err, c.want, &out)
			}
		})
	}
}
