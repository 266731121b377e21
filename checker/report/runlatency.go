package report

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// percentiles are the curves of the latency.
var percentiles = []int{99, 95, 50}

// latency draws the duration of ok operations on a log scale.
func (r *runChart) latency(top, height float64) {
	if r.brief {
		r.header("latency of ok, log", top+4)
		r.legend([]string{"p50", "p95", "p99"}, top+4)
	} else {
		r.header("latency of ok operations, log scale", top+4)
	}
	top += 18
	bottom := top + height
	lo, hi, any := r.decades()
	r.y = bottom
	if !any {
		r.c.label(label{x: r.left + 8, y: bottom - 8, size: r.font, text: "no operation succeeded", class: "row"})
		return
	}
	place := func(d time.Duration) float64 {
		return bottom - height*clamp((math.Log10(float64(d))-lo)/(hi-lo), 0, 1)
	}
	for e := lo; e <= hi+0.01; e++ {
		d := time.Duration(math.Round(math.Pow(10, e)))
		r.c.path("grid", moveTo(r.left, place(d)).step("H", r.right))
		r.tick(span(d), place(d))
	}
	var ends []float64
	for _, p := range percentiles {
		d, end := r.quantileLine(float64(p)/100, place)
		r.c.path(fmt.Sprint("quantile p", p), d)
		ends = append(ends, end)
	}
	if !r.brief {
		r.nameCurves(ends, bottom)
	}
}

// decades are the powers of ten, in nanoseconds, that enclose all latencies.
func (r *runChart) decades() (lo, hi float64, any bool) {
	lo, hi = math.Inf(1), math.Inf(-1)
	for _, b := range r.data.bins {
		low, ok := b.quantile(0.5)
		if !ok {
			continue
		}
		high, _ := b.quantile(0.99)
		lo, hi, any = min(lo, math.Log10(float64(low))), max(hi, math.Log10(float64(high))), true
	}
	lo = math.Floor(lo)
	return lo, max(math.Ceil(hi), lo+1), any
}

// quantileLine connects the middles of the bins. It has a gap where nothing succeeded. A single bin
// becomes a horizontal line.
func (r *runChart) quantileLine(q float64, place func(time.Duration) float64) (p *pen, end float64) {
	p = new(pen)
	for i, b := range r.data.bins {
		l, ok := b.quantile(q)
		if !ok {
			continue
		}
		end = place(l)
		from, to := r.data.stretch(i)
		before := i > 0 && r.data.bins[i-1].ok > 0
		after := i+1 < len(r.data.bins) && r.data.bins[i+1].ok > 0
		switch x := r.axis.x((from + to) / 2); {
		case before:
			p.step("L", x, end)
		case after:
			p.step("M", x, end)
		default:
			p.step("M", r.axis.x(from), end).step("H", r.axis.x(to))
		}
	}
	return p, end
}

// nameCurves writes the name of each curve at its end, without overlaps.
func (r *runChart) nameCurves(ends []float64, bottom float64) {
	order := []int{0, 1, 2}
	slices.SortStableFunc(order, func(a, b int) int { return int(ends[a]*10) - int(ends[b]*10) })
	want := make([]float64, len(order))
	for i, k := range order {
		want[i] = ends[k]
	}
	for i, y := range spread(want, 14, bottom-106, bottom) {
		text := fmt.Sprint("p", percentiles[order[i]])
		r.c.label(label{x: r.right + 10, y: y + 4, size: r.font, text: text, class: "name " + text, bold: true})
	}
}

// nodes draws the strips of the whole run, without texts.
func (r *runChart) nodes(top float64) {
	const height, gap = 10.0, 6.0
	sc := &scene{style: r.style, axis: r.axis}
	y := top
	for _, s := range r.all.strips {
		middle := y + height/2
		r.c.label(sc.rowName(name(s.node), middle))
		for _, p := range sc.stripPieces(s) {
			drawStretch(r.c, p, middle, height)
		}
		y += height + gap
	}
	r.y = y
}

func (r *runChart) timeAxis() {
	at, step := r.axis.marks(r.axisMarks)
	last := -100.0
	for _, t := range at {
		l := label{size: r.small, text: axisText(t, step) + " s", y: r.y + 14, class: "axis"}
		l.x = clamp(r.axis.x(t)-l.width()/2, 0, r.width-l.width())
		if l.x > last+8 {
			r.c.label(l)
			last = l.x + l.width()
		}
	}
	r.y += 22
}

// anomalies marks the focus of each story, and the part of the run that the first story shows.
func (r *runChart) anomalies(bottom float64) {
	taken := []rect{}
	for i, s := range r.stories {
		x := r.axis.x(focusOf(s.ops).CallTime)
		if i == 0 {
			x0, x1 := r.axis.x(s.window.from), r.axis.x(s.window.to)
			r.c.rect("outline", rect{x0, r.top + 2, max(3, x1-x0), bottom - r.top})
		}
		y := r.top + 14
		r.c.path("anomaly", moveTo(x, y+2).step("V", bottom))
		r.c.path("anomalyhead", moveTo(x-5, y-6).step("h", 10).step("l", -5, 7).step("Z"))
		l := label{size: r.font - 0.5, text: kindWords(s.anomaly.Name), y: y, bold: true, class: "anomalyname"}
		if !r.brief {
			l.text += fmt.Sprintf(" %.1f s", focusOf(s.ops).CallTime.Seconds())
		}
		l.x = x + 9
		if l.x+l.width() > r.width {
			l.x = x - 9 - l.width()
		}
		box := l.box()
		if !slices.ContainsFunc(taken, box.overlaps) {
			taken = append(taken, box)
			r.c.label(l)
		}
	}
}
