package hunt

import (
	"context"
	"sync"
	"time"

	"schism/internal/wait"
	"schism/run/internal/machine"
)

// jobs limits how many runs go on at a time, and divides them between the search and the
// repetitions of a finding.
type jobs struct {
	mu        sync.Mutex
	size      int
	examining bool // half of the jobs are kept for repetitions
	pressed   bool // three quarters are
	taken     [2]int
	spare     int // how many more runs may rest
	changed   chan struct{}
}

// use is what a job is taken for.
type use int

const (
	searching use = iota
	repeating
)

func newJobs(size int) *jobs { return &jobs{size: size, changed: make(chan struct{})} }

// share returns how many jobs may have a use. A single job has both in turn: see catchUp.
func (j *jobs) share(u use) int {
	kept := max(1, j.size/2)
	if j.pressed {
		kept = max(1, 3*j.size/4)
	}
	switch {
	case u == repeating:
		return kept
	case j.examining:
		return j.size - kept
	}
	return j.size
}

// take takes a job if one is free.
func (j *jobs) take(u use) (ok bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	ok = j.taken[u] < j.share(u) && j.taken[searching]+j.taken[repeating] < j.size
	if ok {
		j.taken[u]++
	}
	return ok
}

// next returns a channel that the next change closes.
func (j *jobs) next() <-chan struct{} {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.changed
}

func (j *jobs) giveBack(u use) { j.change(func() { j.taken[u]-- }) }

// rest gives the job of a run to another one if done is not called soon. A run that waits minutes
// for a stuck system needs no processor, and a few of them would stop the search.
func (j *jobs) rest(u use) (done func()) {
	const soon = 5 * time.Second
	over, lent := false, 0
	timer := time.AfterFunc(soon, func() {
		j.change(func() {
			if !over && j.spare > 0 {
				lent, j.spare, j.taken[u] = 1, j.spare-1, j.taken[u]-1
			}
		})
	})
	return func() {
		timer.Stop()
		j.change(func() { over, j.spare, j.taken[u] = true, j.spare+lent, j.taken[u]+lent })
	}
}

// crowded reports whether the search must give a job back.
func (j *jobs) crowded() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.taken[searching] > j.share(searching)
}

func (j *jobs) change(do func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	do()
	close(j.changed)
	j.changed = make(chan struct{})
}

// fill adds jobs while the machine has room, and removes them when it is busy, until ctx ends. A
// run of a slow or a stuck system mostly waits, and nothing says beforehand how many of them fit.
func (j *jobs) fill(ctx context.Context, usual int, room func() float64) {
	// With less idle time, clients miss short anomalies.
	const every, leastIdle, enoughIdle, mostTimes = 3 * time.Second, 0.15, 0.27, 4
	j.change(func() { j.spare = 2 * usual })
	for wait.For(ctx, every) {
		switch idle := room(); {
		case idle >= enoughIdle:
			j.change(func() { j.size = min(j.size+max(1, usual/4), mostTimes*usual) })
		case idle < leastIdle:
			j.change(func() { j.size = max(j.size-max(1, usual/4), usual) })
		}
	}
}

// room returns a function that says which share of the processors was idle since its last call.
// That is 0 if half of the memory is in use.
func room() func() float64 {
	meter := machine.NewMeter()
	return func() float64 {
		if idle := meter.Idle(); machine.HalfFree() {
			return idle
		}
		return 0
	}
}
