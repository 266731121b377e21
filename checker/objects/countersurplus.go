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
func (k *key) nameSurplus(f *finding, read *op, most int64) {
	var acked, least int64 // the sum that the read had to show, and the smallest add
	again := false
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind != counterAdd || o.call > read.ret || o.n == 0 {
			continue
		}
		if o.ret < read.call {
			acked += o.n
		}
		if least == 0 || o.n < least {
			least = o.n
		}
		again = again || k.source(o).Attempts() > 1
	}
	by := read.n - most
	_, refused := k.refused(read.ret)
	twice := least > 0 && least <= read.n-acked && by <= max(int64(len(k.ops)), k.sums.up)
	if f.Name = checker.DirtyRead; !twice {
		return
	}
	k.suspect(f)
	if f.Name = checker.DuplicateApply; by > refused {
		return
	}
	f.Message += ". Either a refused add counts, or another one took effect twice"
	if !again {
		f.Name = checker.NonLinearizable
	}
}

// suspect marks the add of a finding that most likely took effect twice, and reports whether there
// is any add. It is the last one that was sent several times. Otherwise it is the last one that
// hung, because systems repeat a request after a time-out.
func (k *key) suspect(f *finding) bool {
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
