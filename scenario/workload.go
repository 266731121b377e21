package scenario

import (
	"fmt"
	"strings"
	"time"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
	"schism/workload"
)

// WorkloadSpec is what the clients do.
type WorkloadSpec struct {
	Name     string        `yaml:"name"`
	Clients  int           `yaml:"clients"`        // spread over the nodes in turn
	Loop     workload.Loop `yaml:"loop,omitempty"` // closed: wait for each answer; open: send by the clock
	Rate     workload.Rate `yaml:"rate,omitempty"` // all clients together; none: as fast as answers come
	Keys     int           `yaml:"keys"`
	Duration time.Duration `yaml:"duration"`
	Timeout  time.Duration `yaml:"timeout"` // of one operation, all its attempts together
	// Attempt is the time limit of a single attempt of clients that retry; 0: a quarter of Timeout.
	Attempt time.Duration `yaml:"attempt,omitempty"`
	// ReadsAt names the nodes at which clients read, and WritesAt those at which they do everything
	// else. Left out: all that serve clients.
	ReadsAt  nemesis.Group `yaml:"reads-at,flow,omitempty"`
	WritesAt nemesis.Group `yaml:"writes-at,flow,omitempty"`
	// ValueSize is how many bytes the system stores for each value, at least.
	ValueSize int `yaml:"value-size,omitempty"`
	// LargestValue gives the values mixed sizes, up to this many bytes. Half of them stay small.
	LargestValue int `yaml:"largest-value,omitempty"`
	// WriteOnce is the share of the reads and writes of registers that go to keys which are written
	// only once. No later write covers the loss of such a value.
	WriteOnce nemesis.Percent `yaml:"write-once,omitempty"`
	// Aborts is the share of the transactions with writes that the system must abort after it executed
	// them.
	Aborts nemesis.Percent `yaml:"aborts,omitempty"`
	// Retry is what clients do after a failed attempt: none, same-identity, fresh-identity.
	Retry workload.Retry `yaml:"retry,omitempty"`
	// Once is the number of clients that never retry. They stay at their nodes.
	Once int `yaml:"once,omitempty"`
	// Watchers lets the first client of each node stay there, and only read what was written last.
	Watchers bool `yaml:"watchers,omitempty"`
	// Stop ends the clients before Duration is over: after-faults, as soon as the schedule is.
	Stop Stop `yaml:"stop,omitempty"`
	Mix  Mix  `yaml:"mix"` // left out: the workload's own
}

// Stop is when clients stop.
type Stop string

// StopAfterFaults ends the run with its schedule, or after its Duration.
const StopAfterFaults Stop = "after-faults"

// clientsPerNode is used if a scenario gives no number of clients. If a node without clients led,
// the run would test nothing.
const clientsPerNode = 2

// Bounds on a workload, far above what one machine can do.
const (
	maxClients = 10_000
	maxKeys    = 1_000_000
	maxSize    = 1 << 20 // NATS accepts no more by default

	maxDuration = 7 * 24 * time.Hour
)

func checkWorkload(s *Scenario, d *strictyaml.Document) {
	w := &s.Workload
	kind, ok := workload.Find(w.Name)
	if !ok {
		hint := strictyaml.DidYouMean(w.Name, workload.Names())
		if !strings.HasPrefix(hint, "did you mean") {
			hint += "; for a model of your own, use the program that adds it"
		}
		d.Errorf(hint, []any{&w.Name, w}, "unknown workload %q", w.Name)
	}
	if w.Loop != "" {
		checkKnown(d, "unknown loop %q", &w.Loop, workload.Loops(), w)
	}
	if w.Loop == workload.Open && w.Rate == 0 {
		d.Errorf("write rate: 100/s", []any{&w.Loop, w}, "an open loop needs a rate")
	}
	if w.Retry != "" {
		checkKnown(d, "unknown retry mode %q", &w.Retry, workload.Retries(), w)
	}
	if w.Once != 0 && (w.Once < 0 || w.Once >= w.Clients || !w.retries()) {
		d.Errorf("write retry: same-identity, and fewer than the clients", []any{&w.Once, w},
			"once: %d needs other clients that retry", w.Once)
	}
	if w.Stop != "" {
		checkKnown(d, "unknown value %q for stop", &w.Stop, []string{string(StopAfterFaults)}, w)
	}
	if w.Clients < 1 || w.Clients > maxClients {
		d.Errorf("", []any{&w.Clients, w}, "clients must be between 1 and %d, found %d", maxClients, w.Clients)
	}
	if w.Keys < 1 || w.Keys > maxKeys {
		d.Errorf("", []any{&w.Keys, w}, "keys must be between 1 and %d, found %d", maxKeys, w.Keys)
	}
	if w.ValueSize < 0 || w.ValueSize > maxSize {
		d.Errorf("", []any{&w.ValueSize, w}, "value-size must be between 0 and %d bytes, found %d", maxSize, w.ValueSize)
	}
	if w.LargestValue < 0 || w.LargestValue > maxSize {
		d.Errorf("", []any{&w.LargestValue, w}, "largest-value must be between 0 and %d bytes, found %d", maxSize,
			w.LargestValue)
	}
	if w.LargestValue > 0 && w.ValueSize > 0 {
		d.Errorf("remove one of them", []any{&w.LargestValue, w}, "values have either one value-size or mixed sizes")
	}
	if ok && w.WriteOnce > 0 && kind.Model != history.ModelCASRegister {
		d.Errorf("leave it out, or use the workload register", []any{&w.WriteOnce, w},
			"write-once is for registers, which the workload %s does not write", kind.Name)
	}
	if w.Duration <= 0 {
		d.Errorf("write duration: 10s", []any{&w.Duration, w}, "duration must be greater than 0")
	}
	if w.Duration > maxDuration {
		d.Errorf("", []any{&w.Duration}, "duration can be at most %v, found %v", maxDuration, w.Duration)
	}
	if w.Timeout <= 0 {
		d.Errorf("write timeout: 1s", []any{&w.Timeout, w}, "timeout must be greater than 0")
	}
	if w.Attempt != 0 && (w.Attempt < 0 || w.Attempt > w.Timeout || !w.retries()) {
		d.Errorf("write a part of the timeout, and retry: same-identity", []any{&w.Attempt, w},
			"attempt: %v is for clients that try again before their timeout of %v", w.Attempt, w.Timeout)
	}
	if ok && w.Aborts > 0 && kind.Mix[history.Txn] == 0 {
		d.Errorf("leave it out, or use the workload list-append", []any{&w.Aborts, w},
			"the workload %s has no transactions to abort", kind.Name)
	}
	if ok {
		w.checkMix(kind, d)
		if w.Retry == workload.RetryFresh {
			refuseFresh(kind, []any{&w.Retry, w}, d)
		}
	}
}

// kind returns the workload. It is the zero value for an unknown name, which checkWorkload reports.
func (w WorkloadSpec) kind() workload.Kind {
	kind, _ := workload.Find(w.Name)
	return kind
}

func (w WorkloadSpec) generator() workload.Generator { return w.kind().New(w.Options()) }

func (w WorkloadSpec) retries() bool { return w.Retry != "" && w.Retry != workload.RetryNone }

// Size returns the size of the values, or of the largest ones if their sizes are mixed.
func (w WorkloadSpec) Size() (bytes int, mixed bool) {
	return max(w.ValueSize, w.LargestValue), w.LargestValue > 0
}

// checkWatchers reports watchers that have nothing to read, or leave a node without other clients.
func checkWatchers(s *Scenario, d *strictyaml.Document) {
	w, nodes := &s.Workload, len(s.serving())
	if !w.Watchers {
		return
	}
	if mix := w.Options().Mix; mix[history.Read]+mix[history.Txn] == 0 {
		d.Errorf("leave them out, or use a workload and a mix with reads", []any{&w.Watchers, w},
			"watchers only read, but this workload has no reads")
	}
	if w.Clients < 2*nodes {
		d.Errorf(fmt.Sprintf("write clients: %d, or more", 2*nodes), []any{&w.Watchers, w},
			"each of the %d nodes needs a client beside its watcher, but there are only %d clients", nodes, w.Clients)
	}
}

// refuseFresh reports retries that may apply an operation twice, if the workload would blame the
// system for it: a register returns to an old value, or one dequeue takes two elements. Workloads
// with Twice recognize such operations, and report duplicate-apply.
func refuseFresh(kind workload.Kind, at []any, d *strictyaml.Document) {
	if kind.Twice {
		return
	}
	var others []string
	for _, k := range workload.Kinds() {
		if k.Twice {
			others = append(others, k.Name)
		}
	}
	d.Errorf("write same-identity, or use one of the workloads "+strings.Join(others, ", "), at,
		"retry: %s can apply an operation twice, which looks like a bug of the system in the workload %s",
		workload.RetryFresh, kind.Name)
}
