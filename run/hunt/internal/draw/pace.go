package draw

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"time"

	"schism/clients/exec"
	"schism/workload"
)

// Pace is what runs have shown about the speed of the system. The load and the time-outs of the
// clients follow from it. A field is 0 until a run has shown it.
type Pace struct {
	// Latency is how long a write takes without a fault.
	Latency time.Duration `json:"latency,omitempty"`
	// Capacity is how many operations a second the system served at full speed.
	Capacity float64 `json:"capacity,omitempty"`
	// Saturated is true if operations then had to queue. Otherwise more clients would get more.
	Saturated bool `json:"saturated,omitempty"`
	// FirstWrite is the longest time that a new cluster has needed to serve a write.
	FirstWrite time.Duration `json:"first_write,omitempty"`
	// Recovery is how long the system needs after a fault until each node serves again, if it is slow.
	Recovery time.Duration `json:"recovery,omitempty"`
}

// highestRate is the usual rate of a fast system. More would show little more, and cost runs.
const highestRate = 150

// usualRate returns the operations a second in most runs. It is a small part of the capacity,
// because many clusters share the machine, and most bugs need only a few operations at one moment.
func (l Lessons) usualRate() float64 {
	const share, unknown, least = 0.01, 30, 25
	rate := float64(unknown)
	if l.Pace.Capacity > 0 {
		rate = min(max(share*l.Pace.Capacity, least), highestRate)
	}
	return l.bearable(max(10, rate/float64(int(1)<<l.Ease)))
}

// bearable lowers a lasting rate so far that the watchers and other clusters still have room. Many
// systems go on with requests that have timed out, and then serve none in time.
func (l Lessons) bearable(rate float64) float64 {
	const least, share = 2, 0.25
	if l.Pace.Saturated {
		rate = min(rate, max(least, share*l.Pace.Capacity))
	}
	return math.Round(rate)
}

// lowCapacity reports whether the system needs much of the machine for few operations.
func (l Lessons) lowCapacity() bool { return 0 < l.Pace.Capacity && l.Pace.Capacity < 500 }

// burst returns a high rate, or a lower one that already keeps the system busy. That is above its
// capacity, which was measured on a busy machine, and without the requests that followers refuse.
func (l Lessons) burst(rate float64) float64 {
	if l.Pace.Capacity == 0 {
		return rate
	}
	return math.Round(min(rate, max(3*l.Pace.Capacity, 4*l.usualRate())))
}

// shortTimeout returns the shortest time-out in which nearly all operations succeed.
func (l Lessons) shortTimeout() time.Duration {
	const least, unknown, most = 500 * time.Millisecond, time.Second, 20 * time.Second
	timeout := unknown
	if l.Pace.Latency > 0 {
		timeout = max(least, 8*l.Pace.Latency).Round(100 * time.Millisecond)
	}
	return min(max(timeout<<l.Ease, 2*l.Leader.Degraded), most)
}

// processors is a variable for tests.
var processors = runtime.NumCPU

// mostClients returns how many clients a run may have. Each client of a program is a process.
func (d *draft) mostClients() int {
	most := 60
	if _, isProgram := d.base.Client.Options.(*exec.Driver); isProgram {
		most = min(most, 6*processors())
	}
	return max(most>>d.lessons.Ease, 3*len(d.base.Nodes()))
}

func perSecond(rate float64) string { return fmt.Sprintf("%.0f/s", rate) }

func drawClients(random *rand.Rand, d *draft) string {
	return fmt.Sprint(min(pick(random, 10, 20, 30, 30, 60), d.mostClients()))
}

func drawRate(random *rand.Rand, d *draft) string {
	usual, factor := d.lessons.usualRate(), pick(random, 0.4, 1, 1, 1, 1, 2, 4)
	if d.lessons.Ease > 0 {
		factor = min(factor, 1)
	}
	return perSecond(d.lessons.bearable(max(min(20, usual), factor*usual)))
}

// drawKeys chooses enough keys for a cas to succeed: no other write may come before it.
func drawKeys(random *rand.Rand, d *draft) string {
	keys := pick(random, 1, 3, 20)
	if kind, _ := workload.Find(d.base.Workload.Name); kind.Drains {
		return fmt.Sprint(min(keys, 3)) // a run empties one queue after the other, and each node may wait for messages
	}
	if d.lessons.Ease > 0 {
		keys = max(keys, 3<<d.lessons.Ease)
	}
	if load := d.base.Workload; load.Mix.CAS > 0 {
		keys = max(keys, min(int(float64(load.Rate)*d.lessons.Pace.Latency.Seconds()), load.Clients)/2)
	}
	return fmt.Sprint(keys)
}

func drawTimeout(random *rand.Rand, d *draft) string {
	short := d.lessons.shortTimeout()
	return pick(random, short, short, max(2*time.Second, 2*short), max(6*time.Second, 3*short)).String()
}

// firstPatience returns how long a run waits for its first write. Without that it proves nothing.
func (w *writer) firstPatience() time.Duration {
	l := w.lessons
	if l.Pace.FirstWrite == 0 {
		return w.patience()
	}
	usual := max(5*time.Second, 3*l.Pace.FirstWrite, 2*l.Startup, 2*l.Leader.Failover)
	return min(w.patience(), usual<<max(l.Ease, l.Slower)).Round(time.Second)
}
