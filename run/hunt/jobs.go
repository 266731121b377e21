package hunt

import (
	"context"
	"math"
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
	urgency   int  // and so many quarters more, from -1 to 1
	taken     [2]int
	spare     int  // how many runs may rest
	resting   int  // and how many do
	busy      bool // the machine has no room for a run in the place of one that rests
	growing   bool // the machine has room for more jobs, and there may be more
	elastic   bool // the size follows the machine
	preparing int  // how many jobs wait for a measurement, or for their cluster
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
//
// Repetitions often leave their part unused. While the jobs grow, the search may take that too:
// otherwise the machine would stay idle, and repetitions get the next new job anyway.
func (j *jobs) share(u use) int {
	kept := max(1, (2+j.urgency)*j.size/4)
	switch {
	case u == repeating:
		return kept
	case j.examining && !j.growing:
		return j.size - kept
	}
	return j.size
}

// steps returns how many findings the repetitions can serve at a time. Most steps have two runs,
// and one of them often takes much longer.
func (j *jobs) steps() int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return 1 + j.share(repeating)/2
}

// urge sets the urgency.
func (j *jobs) urge(urgency int) {
	j.mu.Lock()
	same := j.urgency == urgency
	j.mu.Unlock()
	if !same {
		j.change(func() { j.urgency = urgency })
	}
}

// take takes a job if one is free. A run of the search may keep its job for minutes, and each step
// of a finding would wait for that. So if the size follows the machine, repetitions may exceed it a
// little until the search has given way. The runs of one step never wait for that: the size may
// have fallen far below what the search holds.
func (j *jobs) take(u use) (ok bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	size, share := j.size, j.share(u)
	if u == repeating && j.elastic {
		size, share = max(size+size/4, j.taken[searching]+confirm), max(share, min(confirm, j.taken[searching]/2))
	}
	ok = j.taken[u] < share && j.taken[searching]+j.taken[repeating] < size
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
	waiting, stop := context.WithCancel(context.Background())
	over, lent := false, 0
	go func() {
		for waits := true; waits && wait.For(waiting, soon); {
			j.change(func() {
				if !over && !j.busy && j.resting < j.spare {
					waits, lent, j.resting, j.taken[u] = false, 1, j.resting+1, j.taken[u]-1
				}
			})
		}
	}()
	return func() {
		stop()
		j.change(func() { over, j.resting, j.taken[u] = true, j.resting-lent, j.taken[u]+lent })
	}
}

// prepare counts a job as preparing until done is called. The machine does not yet show what such a
// job will need, so the jobs grow only while few prepare. Otherwise a slow system would get so many
// clusters at once that none becomes ready.
func (j *jobs) prepare() (done func()) {
	j.change(func() { j.preparing++ })
	return sync.OnceFunc(func() { j.change(func() { j.preparing-- }) })
}

// overloaded reports whether the machine has no room.
func (j *jobs) overloaded() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.busy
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

// fill lets the number of jobs follow the machine within limits, until ctx ends. A run of a slow or
// a stuck system mostly waits, and nothing says beforehand how many of them fit. So a further run
// begins while the machine has room, and a run that ends has no successor while it has none.
// overloaded is called if even the fewest jobs are too many.
func (j *jobs) fill(ctx context.Context, least, most int, room func() float64, overloaded func()) {
	const leastIdle, enoughIdle = 0.1, 0.18 // with less idle time, clients miss short anomalies
	const longOverload = 20                 // seconds
	idle, busy, top := 0.0, 0, ceiling{clusters: math.MaxInt}
	for wait.For(ctx, time.Second) {
		now := room()
		idle = (idle + now) / 2 // the start of a cluster takes all processors for a moment
		j.change(func() {
			taken := j.taken[searching] + j.taken[repeating]
			j.busy, j.elastic = idle < leastIdle, least < most
			if busy++; !j.busy || taken > least {
				busy = 0
			}
			more := min(max(1, int(2*idle*float64(least))), 2*least-j.preparing)
			roomy := min(idle, now) >= enoughIdle && more > 0
			top.follow(taken+j.resting, j.busy, roomy)
			most := max(least, min(most, top.clusters-j.resting))
			j.growing, j.size = roomy && taken < most*3/4, min(j.size, most)
			switch {
			case roomy:
				j.size = min(max(j.size, taken+more), most)
			case max(idle, now) < leastIdle:
				j.size = max(min(j.size, taken-1), least)
			}
		})
		if busy >= longOverload {
			busy = 0
			overloaded()
		}
	}
}

// ceiling limits the clusters of a hunt that has overloaded its machine. A cluster may need little
// until its faults begin, and then retry its requests with all processors. The overload lets the
// others stall and retry too, and lasts minutes. So the idle time afterwards says too little.
type ceiling struct {
	clusters    int
	busy, roomy int // seconds
}

// follow is called each second. An overload lowers the ceiling for as long as it lasts, and room
// raises it slowly.
func (c *ceiling) follow(clusters int, busy, roomy bool) {
	const lowerAfter, raiseAfter = 10, 6
	if c.busy++; !busy {
		c.busy = 0
	} else if c.busy%lowerAfter == 0 {
		c.clusters, c.roomy = max(1, min(c.clusters, clusters)*2/3), 0
	}
	if roomy && clusters >= c.clusters {
		if c.roomy++; c.roomy%raiseAfter == 0 {
			c.clusters++
		}
	}
}

// room returns a function that says which share of the processors was idle since its last call.
// That is 0 if half of the memory is in use. The function is nil if the machine does not say.
// Tests in virtual time replace room.
var room = func() func() float64 {
	if !machine.Sees() {
		return nil
	}
	meter := machine.NewMeter()
	return func() float64 {
		idle := meter.Idle()
		if _, halfFree := machine.Memory(); halfFree {
			return idle
		}
		return 0
	}
}
