package run

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"schism/history"
	"schism/run/internal/health"
	"schism/run/internal/observer"
)

// Viewer is an optional interface of Options.Progress, for a live display. It still receives a line
// for each event, but no line per second. Instead, Show gets the state of the run several times a
// second, from a goroutine of its own.
type Viewer interface {
	io.Writer
	Show(Moment)
}

// Moment is the state of a run at one moment.
type Moment struct {
	Scenario string
	Phase    Phase
	At       time.Duration // since the clients started
	Length   time.Duration // how long the clients should run
	Rates    Rates
	Reasons  string        // the main reasons for fail and info in that second; empty: there were none
	Measured time.Duration // when the second of Rates ended
	Faults   []string      // active now: "partition n1 n2 | n3 n4 n5"
	Leaders  string        // "n1 t2"; empty until the cluster runs, and if the system does not report a leader
}

// Phase is a phase of a run.
type Phase string

// The phases of a run, in order.
const (
	Starting Phase = "starting"
	Running  Phase = "running"
	Reading  Phase = "healing, final reads"
	Checking Phase = "checking"
)

// Rates are the results of one second.
type Rates struct {
	OK, Fail, Info int
	P50, P99       time.Duration // latencies of the ok operations
}

func (r Rates) String() string {
	return fmt.Sprintf("ok %5d/s  fail %4d  info %4d   p99 %6.1f ms", r.OK, r.Fail, r.Info, float64(r.P99)/1e6)
}

// line returns the progress line of the last second.
func (m Moment) line() string {
	text := m.Rates.String()
	if m.Leaders != "" {
		text += "   leader " + m.Leaders
	}
	if m.Reasons != "" {
		text += "   " + m.Reasons
	}
	return text
}

// showEvery is the interval between calls of Show. A person would not notice a shorter one.
const showEvery = 200 * time.Millisecond

// viewState collects what a Viewer shows. The zero value is ready to use.
type viewState struct {
	mu      sync.Mutex
	moment  Moment
	clock   func() time.Duration // nil: the clients have not started
	leaders func() string        // nil: the cluster has not started
	faults  map[int]fault        // by ID
}

type fault struct {
	text    string
	inPlace bool
}

// start sets the scenario and its length.
func (s *viewState) start(scenario string, length time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moment.Scenario, s.moment.Length, s.moment.Phase = scenario, length, Starting
}

func (s *viewState) setPhase(p Phase) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moment.Phase = p
}

// setLeaders sets the function that returns the current leaders.
func (s *viewState) setLeaders(leaders func() string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leaders = leaders
}

// startClock sets the clock of the run. The clients start now.
func (s *viewState) startClock(clock func() time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clock, s.moment.Phase = clock, Running
}

func (s *viewState) setRates(r Rates, reasons string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moment.Rates, s.moment.Reasons = r, reasons
	if s.clock != nil {
		s.moment.Measured = s.clock()
	}
}

// addFault updates the faults if e is an event of a fault.
func (s *viewState) addFault(e history.Event) {
	f, ok := history.FaultOf(e)
	if !ok {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.faults == nil {
		s.faults = make(map[int]fault)
	}
	switch f.Phase {
	case history.FaultStart:
		s.faults[f.ID] = fault{text: e.F + " " + cmp.Or(f.What, f.Text)}
	case history.FaultActive:
		s.faults[f.ID] = fault{text: s.faults[f.ID].text, inPlace: true}
	case history.FaultHealed:
		delete(s.faults, f.ID)
	}
}

func (s *viewState) now() Moment {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.moment
	if s.clock != nil {
		m.At = s.clock()
	}
	if s.leaders != nil {
		m.Leaders = s.leaders()
	}
	m.Faults = nil
	for _, id := range slices.Sorted(maps.Keys(s.faults)) {
		if f := s.faults[id]; f.inPlace {
			m.Faults = append(m.Faults, f.text)
		}
	}
	return m
}

// show calls v.Show until stop is called. It makes no call after stop has returned.
func (s *viewState) show(v Viewer) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(showEvery)
		defer tick.Stop()
		for ctx.Err() == nil {
			v.Show(s.now())
			select {
			case <-ctx.Done():
			case <-tick.C:
			}
		}
	}()
	return func() { cancel(); <-done }
}

// viewRecorder records the events of faults, and passes them on to the viewer. A node that stands
// still during a fault may be correct, so the observer begins to count again.
type viewRecorder struct {
	history *history.Recorder
	view    *viewState
	watch   *observer.Observer
	health  *health.Monitor
}

// Record records e in the history.
func (s viewRecorder) Record(e history.Event) (history.Event, error) {
	e, err := s.history.Record(e)
	s.view.addFault(e)
	if f, fault := history.FaultOf(e); fault {
		s.watch.ForgetStandstills()
		s.health.Fault(f, e.At())
	}
	return e, err
}
