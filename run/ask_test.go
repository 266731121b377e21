package run

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/nemesis"
	"schism/run/internal/health"
	"schism/scenario"
	"schism/workload"
)

// heard is a driver whose clients only remember the last operation.
type heard struct {
	op      workload.Op
	dialled int
}

func (h *heard) Operations() clients.Operations { return clients.Of(clients.Models()...) }
func (h *heard) Close()                         {}
func (h *heard) Dial(cluster.Node) workload.Client {
	h.dialled++
	return h
}
func (h *heard) Do(_ context.Context, op workload.Op) workload.Answer {
	h.op = op
	return workload.Answer{Kind: history.OK, Value: history.Nil}
}

// A driver must be able to see whether a read is one of a list or of a register. Repetitions keep
// their connection.
func TestAsk_Model(t *testing.T) {
	for name, want := range map[string]string{
		"register": history.ModelCASRegister, "append": history.ModelAppend, "counter": history.ModelCounter,
	} {
		rec, err := history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{})
		if err != nil {
			t.Fatal(err)
		}
		driver, s := new(heard), scenario.Defaults()
		s.Workload.Name, s.Client.Options = name, driver
		session, err := clients.Start(driver, clients.Run{})
		if err != nil {
			t.Fatal(err)
		}
		pool := &clientPool{base: &base{s: s}, tally: newTally(rec, new(health.Service)), session: session}
		var a nemesis.Asker = &asker{pool: pool, dial: pool.dial}
		if name == "register" { // the connection may be older than the question
			a, _ = a.(nemesis.Connector).Connect(t.Context(), "n1")
		}
		q := nemesis.Question{F: history.Read, Key: "x", Node: "n1", Timeout: time.Second}
		times := 0
		if err := a.Ask(q, func(nemesis.Reply) bool { times++; return times < 3 }); err != nil {
			t.Fatal(err)
		}
		if driver.dialled != 1 || times != 3 {
			t.Errorf("%d reads had %d connections", times, driver.dialled)
		}
		if err := rec.Close(); err != nil {
			t.Fatal(err)
		}
		if driver.op.Model != want {
			t.Errorf("%s: the model of the read is %s, want %s", name, driver.op.Model, want)
		}
	}
}
