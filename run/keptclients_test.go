package run

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"schism/history"
	"schism/nemesis"
	"schism/run/internal/health"
	"schism/scenario"
	"schism/workload"
)

// numbered is a client that answers with the kind that the key names.
type numbered struct {
	number     int
	used, open *int
}

func (c numbered) Close() { *c.open-- }

func (c numbered) Do(_ context.Context, op workload.Op) workload.Answer {
	if *c.used = c.number; op.Key == "ok" {
		return workload.Answer{Kind: history.OK, Value: history.Nil}
	}
	return workload.Answer{Kind: history.Kind(op.Key), Error: "no answer in time"}
}

func TestAsk_KeepsNamedConnection(t *testing.T) {
	rec, err := history.Create(filepath.Join(t.TempDir(), "history.jsonl"), history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	pool := &clientPool{base: &base{s: scenario.Defaults()}, tally: newTally(rec, new(health.Service))}
	pool.s.Workload.Name, pool.s.Workload.Retry = "register", workload.RetryFresh
	var dialled, used, open int
	a := &asker{pool: pool, dial: func(string) workload.Client {
		dialled, open = dialled+1, open+1
		return numbered{dialled, &used, &open}
	}}
	for i, c := range []struct {
		connection, node, answer string
		used, open               int
	}{
		{"a", "n1", "ok", 1, 1},
		{"", "n1", "ok", 2, 1},
		{"b", "n1", "ok", 3, 2},
		{"a", "n1", "fail", 1, 1}, // its late answer could be taken for the next one
		{"a", "n1", "ok", 4, 2},
		{"b", "n2", "ok", 5, 2},
		{"b", "n2", "info", 5, 1},
	} {
		q := nemesis.Question{Process: history.Process(i), F: history.Read, Key: c.answer, Node: c.node,
			Connection: c.connection, Timeout: time.Minute}
		if err := a.Ask(q, func(nemesis.Reply) bool { return false }); err != nil || used != c.used || open != c.open {
			t.Errorf("%+v used client %d, and left %d open: %v", c, used, open, err)
		}
	}
	if pool.kept.close(); open != 0 {
		t.Errorf("%d clients stay open", open)
	}
}
