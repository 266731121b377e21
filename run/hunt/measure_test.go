package hunt

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/cluster/process"
	"schism/run"
)

var (
	measure = flag.Duration("measure", 0, "search for each defect of TestMeasure for so long at most")
	flat    = flag.Bool("flat", false, "compare: no fault strikes during another one")
	seeds   = flag.Int("seeds", 3, "hunts for each defect")
	atATime = flag.Int("jobs", Jobs(process.Runtime{}), "runs at a time")
	only    = flag.String("defects", strings.Join(missed, ","), "what to search for; none is the store without a defect")
)

// missed are defects of the bundled store that configs/zoo/mixed.yaml does not find.
var missed = []string{
	"check-quorum-as-lease", "deposed-stops-applying", "follower-commit-uncapped", "lease-from-ack-time",
	"lease-survives-transfer", "lease-wall-clock", "never-fsyncs", "vote-ignores-last-term",
}

// TestMeasure measures how long hunts take until they find known defects:
//
//	go test ./run/hunt -run Measure -measure 10m -timeout 0 -v
//
// Each hunt adds a line to store/hunts/results at the top of the module, and keeps its directory
// there. Start the command again to go on after an interrupt.
func TestMeasure(t *testing.T) {
	if *measure == 0 {
		t.Skip("it takes hours; start it with -measure 10m -timeout 0")
	}
	const base = "../../configs/raft/hunt.yaml"
	text, err := os.ReadFile(base)
	if err != nil {
		t.Fatal(err)
	}
	store := filepath.Join("..", "..", "store", "hunts")
	if err := os.MkdirAll(store, 0o755); err != nil {
		t.Fatal(err)
	}
	results := filepath.Join(store, "results")
	for seed := range *seeds {
		for _, defect := range strings.Split(*only, ",") {
			name := fmt.Sprintf("%s seed %d", defect, seed+1)
			if *flat {
				name += " flat"
			}
			known, err := os.ReadFile(results)
			if err != nil && !os.IsNotExist(err) {
				t.Fatal(err)
			}
			if strings.Contains(string(known), name+":") {
				continue
			}
			dir := filepath.Join(store, strings.ReplaceAll(name, " ", "-"))
			if err := os.RemoveAll(dir); err != nil { // of a hunt that was interrupted
				t.Fatal(err)
			}
			line := name + ": " + search(t, dir, base, string(text), defect, uint64(seed+1))
			t.Log(line)
			if err := os.WriteFile(results, append(known, line+"\n"...), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// search hunts for one defect, and says what it found.
func search(t *testing.T, dir, base, text, defect string, seed uint64) string {
	t.Helper()
	state := &State{File: base, Text: text, For: *measure, Seed: seed, Runtime: "process"}
	if defect != "none" {
		state.Set = []string{"cluster.options.defects=[" + defect + "]"}
	}
	o := Options{Run: run.Options{Runtime: "process"}, Dir: dir, Jobs: *atATime, MaxDisk: 1 << 30,
		StopOnAnomaly: true, Flat: *flat, Say: t.Logf}
	if err := Run(t.Context(), state, process.Runtime{}, o); err != nil {
		t.Fatal(err)
	}
	if len(state.Findings) == 0 {
		return fmt.Sprintf("not found in %v: %s", state.Spent.Round(time.Second), state.Counts())
	}
	return fmt.Sprintf("found after %v: %s", state.Findings[0].After.Round(time.Second), state.Findings[0].Anomalies[0])
}
