// Command program uses the parts of the Go API that are new in this release: a model of its own,
// and the options of a hunt. It starts no cluster.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/anishathalye/porcupine"

	"schism"
	"schism/cluster"
)

// lostDeposit is a history in which a read misses a deposit.
const lostDeposit = `{"schism":1,"model":"wallet","nodes":["n1"]}
{"index":0,"time":1000,"process":0,"type":"invoke","f":"deposit","node":"n1","key":"x","value":5}
{"index":1,"time":2000,"process":0,"type":"ok","f":"deposit","node":"n1","key":"x","value":5}
{"index":2,"time":3000,"process":1,"type":"invoke","f":"read","node":"n1","key":"x","value":null}
{"index":3,"time":4000,"process":1,"type":"ok","f":"read","node":"n1","key":"x","value":0}
`

func main() {
	dir, err := os.MkdirTemp("", "schism-program-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	if err := errors.Join(ownModel(context.Background(), dir), huntOptions(context.Background(), dir)); err != nil {
		log.Panic(err)
	}
}

func step(state, input, output any) (bool, any) {
	balance, in, out := state.(int), input.(schism.Input), output.(schism.Output)
	if in.F == "deposit" {
		amount, _ := strconv.Atoi(string(in.Value))
		balance += amount
	}
	return out.Unknown || string(out.Value) == strconv.Itoa(balance), balance
}

// ownModel adds a model, and judges a history with it.
func ownModel(ctx context.Context, dir string) error {
	amount := func(r *rand.Rand, _ int64) any { return 1 + r.IntN(9) }
	schism.AddModel(schism.Model{
		Name: "wallet", About: "a balance per key",
		Operations: map[string]schism.Argument{"deposit": amount, "read": nil},
		Porcupine:  porcupine.Model{Init: func() any { return 0 }, Step: step},
	})
	path := filepath.Join(dir, "history.jsonl")
	if err := os.WriteFile(path, []byte(lostDeposit), 0o644); err != nil {
		return err
	}
	r, err := schism.CheckHistory(ctx, path, schism.HistoryOptions{Model: "wallet"})
	if err == nil && r.Verdict != schism.Invalid {
		err = fmt.Errorf("a lost deposit is %v: %v", r.Verdict, r.Why)
	}
	return err
}

// huntOptions sets the options that a hunt uses, and begins a run whose cluster does not start.
func huntOptions(ctx context.Context, dir string) error {
	s, err := schism.Parse("program.yaml", []byte("name: program\ncluster: {runtime: process, nodes: 1}\n"))
	if err != nil {
		return err
	}
	noCluster := errors.New("no cluster")
	_, err = schism.Run(ctx, s, schism.Options{
		Store: dir, Binary: "schism", MaxData: -1, StopAt: "stale-read", GiveUp: time.Second, Round: 1,
		Start:     func(context.Context, cluster.Runtime, cluster.Spec) (cluster.Cluster, error) { return nil, noCluster },
		Stop:      func(context.Context) error { return nil },
		Started:   func(took time.Duration) time.Duration { return took },
		Finishing: func() func() { return func() {} },
	})
	if !errors.Is(err, noCluster) {
		return fmt.Errorf("Options.Start was not used: %v", err)
	}
	return nil
}
