package objects

import (
	"cmp"
	"context"
	"runtime"
	"slices"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/search"
)

// finding is one anomaly of one key.
type finding = engine.Finding

// hasName reports whether one of the findings has the name.
func hasName(found []*finding, name string) bool {
	return slices.ContainsFunc(found, func(f *finding) bool { return f.Name == name })
}

// judgement is the state of the decision about one key.
type judgement struct {
	engine.Judgement
	key    *key
	limits checker.Limits
	found  []*finding // the anomalies, if they were found without a search
}

func newJudgement(k *key, l checker.Limits) *judgement {
	j := &judgement{key: k, limits: l}
	j.Name, j.Operations = k.name, len(k.sources)
	j.Problem = search.Problem{
		Size: len(k.ops), Bad: len(k.ops), Model: k.model(),
		Beginning: func(n int) []porcupine.Operation { return forPorcupine(k.tighten(k.beginning(n))) },
	}
	if k.object.search != nil && k.unsupported == "" {
		j.NewOwn = func() search.Search { return k.object.search(k.ops) }
	}
	return j
}

// Decide implements engine.Key.
func (j *judgement) Decide(ctx context.Context) {
	k, o := j.key, j.key.object
	j.Why = k.unsupported
	if j.Why != "" {
		return
	}
	if o.decide != nil {
		part := k
		if o.decidable != nil {
			part = o.decidable(k)
		}
		found, whole := o.decide(part)
		if len(found) > 0 || whole && part == k {
			j.decided(checker.Valid, found)
			return
		}
	}
	if o.decideMore != nil {
		if verdict, found := o.decideMore(ctx, j.limits, k); verdict != checker.Unknown {
			j.decided(verdict, found)
			return
		}
	}
	if o.refute != nil {
		if found := o.refute(ctx, k); len(found) > 0 {
			j.decided(checker.Invalid, found)
			return
		}
	}
	j.Own = j.search(k.ops)
}

// search returns the search for an order of some operations of the key, or nil.
func (j *judgement) search(ops []op) search.Search {
	if own := j.key.object.search; own != nil {
		return own(ops)
	}
	// The keys that are searched at one time share half of the memory.
	jobs := cmp.Or(j.limits.Jobs, runtime.GOMAXPROCS(0))
	return newOrderSearch(j.key, ops, int(cmp.Or(j.limits.Memory, engine.DefaultMemory)/2)/max(jobs, 2))
}

func (j *judgement) decided(v checker.Verdict, found []*finding) {
	j.Verdict, j.found = v, found
	if len(found) > 0 {
		j.Verdict = checker.Invalid
	}
}

// Explain implements engine.Key.
func (j *judgement) Explain(b engine.Budget) []*finding {
	found := j.found
	if j.Verdict == checker.Invalid && len(found) == 0 {
		found = []*finding{j.searchProof(b)}
	}
	if j.key.object.checkFinal != nil {
		found = j.key.object.checkFinal(j.key, found)
	}
	return found
}
