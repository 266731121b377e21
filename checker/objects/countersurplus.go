package objects

import (
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// nameSurplus names the finding of a read that shows more than most, the sum of all adds by then.
// An add that counts twice is a duplicate apply, and a refused add that counts is a dirty read. If
// both fit, the message has both, and only an add that was sent several times decides the name.
func (k counterKey) nameSurplus(f *finding, read *op, most int64) {
	room := read.n // what the read shows beyond the adds that it had to show
	var adds []op
	var step int64 // all their amounts are multiples of it
	for _, o := range k.ops {
		if o.kind != counterAdd || o.call > read.ret || o.n == 0 {
			continue
		}
		adds, step = append(adds, o), gcd(step, o.n)
		if o.ret < read.call {
			room -= o.n
		}
	}
	fits := func(o op) bool { return o.call < read.ret && o.n > 0 && o.n <= room }
	by := read.n - most
	f.Name = checker.DirtyRead
	if !slices.ContainsFunc(adds, fits) || read.n%step != 0 || by > max(int64(len(k.ops)), k.sums.up) {
		return
	}
	f.Name = checker.DuplicateApply
	k.suspect(f)
	if _, refused := k.refused(read.ret); by > refused || !slices.ContainsFunc(k.fails, fits) {
		return
	}
	f.Message += ". Either a refused add counts, or another one took effect twice"
	if !slices.ContainsFunc(adds, func(o op) bool { return k.source(&o).Attempts() > 1 }) {
		f.Name = checker.NonLinearizable
	}
}

func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// suspect marks the add of a finding that most likely took effect twice, and reports whether there
// is any add. It is the last one that was sent several times. Otherwise it is the last one that
// hung, because systems repeat a request after a time-out.
func (k counterKey) suspect(f *finding) bool {
	adds := slices.DeleteFunc(slices.Clone(f.Ops), func(o *history.Operation) bool { return o.F != history.Add })
	if len(adds) == 0 {
		return false
	}
	var times []time.Duration
	for _, o := range adds {
		times = append(times, o.ReturnTime-o.CallTime)
	}
	slices.Sort(times)
	long := max(10*times[(len(times)-1)/2], times[len(times)-1]/2)
	for _, o := range slices.Backward(adds) {
		if o.Attempts() > 1 {
			f.Suspect = o
			break
		}
		if f.Suspect == nil && (len(adds) == 1 || o.Outcome == history.Info || o.ReturnTime-o.CallTime > long) {
			f.Suspect = o
		}
	}
	return true
}
