package report

import (
	"math"
	"time"

	"schism/history"
)

// maxBins limits the parts into which a run of any length is divided.
const maxBins = 600

// bin counts the operations that ended in one part of the run.
type bin struct {
	ok, fail, info int
	seconds        float64
	latency        [buckets]int // of ok operations, on a log scale
}

// The log scale of latencies has ten buckets for each power of ten, from 10 µs to 1000 s.
const (
	buckets     = 80
	perDecade   = 10
	lowestNanos = 1e4
)

// binned is the whole run, divided into parts of equal length.
type binned struct {
	width time.Duration
	bins  []bin
	end   time.Duration
	most  float64 // operations per second in the busiest part
}

// newBinned counts every operation at its end. For info, this is the time when the client gave up.
// The parts have a round length, and about twenty operations each if the run is long enough.
func newBinned(h *history.History) binned {
	want := clamp(len(h.Operations)/20, 24, maxBins/4)
	b := binned{width: axisStep(max(h.End, time.Millisecond), want), end: h.End}
	n := clamp(int((h.End+b.width/2)/b.width), 1, maxBins) // a short remainder belongs to the last
	b.bins = make([]bin, n)
	for _, o := range h.Operations {
		b.bins[clamp(int(ended(o, h.End)/b.width), 0, n-1)].add(o)
	}
	for i, x := range b.bins {
		from, to := b.stretch(i)
		b.bins[i].seconds = (to - from).Seconds()
		b.most = max(b.most, float64(x.ok+x.fail+x.info)/b.bins[i].seconds)
	}
	return b
}

// stretch is the time of bin i. The last one ends with the run.
func (b binned) stretch(i int) (from, to time.Duration) {
	from, to = time.Duration(i)*b.width, time.Duration(i+1)*b.width
	if i == len(b.bins)-1 {
		to = max(b.end, from+1)
	}
	return from, to
}

func ended(o history.Operation, end time.Duration) time.Duration {
	if o.Return < 0 {
		return end
	}
	return o.ReturnTime
}

func (b *bin) add(o history.Operation) {
	switch o.Outcome {
	case history.OK:
		b.ok++
		b.latency[bucket(o.ReturnTime-o.CallTime)]++
	case history.Fail:
		b.fail++
	default:
		b.info++
	}
}

func bucket(d time.Duration) int {
	return clamp(int(math.Log10(max(1, float64(d)/lowestNanos))*perDecade), 0, buckets-1)
}

// quantile is the latency that a share q of the ok operations did not exceed. Within a bucket it
// assumes an even distribution. ok is false without ok operations.
func (b bin) quantile(q float64) (d time.Duration, ok bool) {
	if b.ok == 0 {
		return 0, false
	}
	rank := q * float64(b.ok)
	for i, n := range b.latency {
		if f := float64(n); f >= rank && n > 0 {
			return time.Duration(lowestNanos * math.Pow(10, (float64(i)+rank/f)/perDecade)), true
		}
		rank -= float64(n)
	}
	return time.Duration(lowestNanos * math.Pow(10, float64(buckets)/perDecade)), true
}
