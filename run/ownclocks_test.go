package run

import (
	"errors"
	"testing"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/scenario"
)

// clockless is a runtime on a machine on which schism cannot change the clocks of programs.
type clockless struct{ cluster.Runtime }

func (c clockless) Lacks(fault string) error {
	if fault == "wall-clock" {
		return errors.New("not on this machine")
	}
	return c.Runtime.Lacks(fault)
}

// The nodes of the bundled store can change their wall clocks themselves.
func TestRun_OwnClocks(t *testing.T) {
	clustertest.Parallel(t)
	// On a busy machine the lease can end before the clock goes back. The zoo tries again too.
	result := runWithOwnClocks(t)
	for tries := 1; result.Verdict != checker.Invalid && tries < 3; tries++ {
		result = runWithOwnClocks(t)
	}
	if result.Verdict != checker.Invalid || !result.AsExpected {
		t.Errorf("%v: %v", result.Verdict, result.Why)
	}
}

func runWithOwnClocks(t *testing.T) *checker.Result {
	t.Helper()
	s, err := scenario.Load("../configs/zoo/lease-wall-clock.yaml")
	if err != nil {
		t.Fatal(err)
	}
	o := options(t, "process")
	r := newRun(s.Resolve(o.Runtime, o.Seed), o)
	if err := r.open(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer r.log.Close()
	r.runtime = clockless{r.runtime}
	if err := r.record(t.Context()); err != nil {
		t.Fatal(err)
	}
	result, err := Check(t.Context(), r.dir)
	if err != nil {
		t.Fatal(err)
	}
	return result
}
