// Package objects decides whether counters, sets, queues, locks, strings and groups of registers
// are linearizable. An object is linearizable if each operation can take effect at one moment
// between its call and its return, so that every answer fits. Registers and lists have their own
// packages, which take the same steps.
package objects

import (
	"context"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/nodes"
	"schism/checker/search"
	"schism/history"
)

// object is a model: one kind of object that a key can be. Each has a file of its own.
type object struct {
	noun string // "counter"
	// split divides a history into independent objects. nil: by key.
	split func(*history.History) []*key
	// parse fills in o from an operation of the history. It gets operations with an answer and
	// operations that may have happened. keep is false if the operation says nothing about the object.
	parse func(k *key, from *history.Operation, o *op) (keep bool, err error)
	// decidable returns the part of a key that decide can judge, which is linearizable if the key is.
	// nil: it is the whole key.
	decidable func(*key) *key
	// decide returns the reasons why a key is not linearizable. If whole is true and there is no
	// reason, it is linearizable. nil: there is no near-linear check.
	decide func(*key) (reasons []*finding, whole bool)
	// refute returns reasons that are certain even if decide cannot judge the key. Without a reason
	// the key stays undecided. nil: there is no such check.
	refute func(context.Context, *key) []*finding
	// decideMore decides most keys that decide cannot judge. The verdict Unknown means that the key
	// stays undecided. nil: there is no such check.
	decideMore func(context.Context, checker.Limits, *key) (checker.Verdict, []*finding)
	// search returns a search that is made for this object, or nil. nil: orderSearch is used.
	search func([]op) search.Search
	// helps reports whether a change may be the next step from a state to another operation. It is
	// for objects in which other changes can just as well come later. passed reports whether no
	// changes can lead from a state to a read. spoils reports whether a read can never fit once a
	// change has had an effect. All three only shorten orderSearch, and may be nil.
	helps  func(state any, change, other *op) bool
	passed func(k *key, state any, read *op) bool
	spoils func(k *key, change, read *op) bool
	// explain gives the proof that a search found a name and a message. nil: it gets the default
	// ones.
	explain func(k *key, f *finding, focus *op, ats []int32) bool
	// checkFinal compares the key with the final states of the nodes. nil: there is no such check.
	checkFinal func(*key, []*finding) []*finding
	// observed reports whether one of the operations can have observed an unknown one. Otherwise the
	// search leaves it out. nil: it is never left out.
	observed func(k *key, unknown *op, among []op) bool
	// start and step are the Porcupine model. An unknown operation that does not fit changes nothing,
	// because it did not happen. So it can always stand at the end.
	start func(*key) any
	step  func(k *key, state any, o *op) (next any, ok bool)
	// showState returns the state for pictures: "[1, 2]".
	showState func(k *key, state any) string
	// describe returns the effect of an answered operation: "read x = 12".
	describe func(*key, *op) string
}

// Checker judges every key of a history as one kind of object.
type Checker struct {
	Limits checker.Limits
	object object
}

// Name returns the checker's name in results.
func (Checker) Name() string { return "linearizable" }

// Check judges all keys. See engine.Check.
func (c Checker) Check(ctx context.Context, h *history.History) checker.Check {
	return engine.Check(ctx, c.Limits, h, c.object.noun, func(h *history.History) []engine.Key {
		var all []engine.Key
		for _, k := range c.normalize(h) {
			all = append(all, newJudgement(k, c.Limits))
		}
		return all
	})
}

func (c Checker) normalize(h *history.History) []*key {
	split := c.object.split
	if split == nil {
		split = byKey
	}
	keys := split(h)
	ending := nodes.EndOf(h)
	for _, k := range keys {
		k.h, k.object, k.final = h, &c.object, ending
		k.normalize()
	}
	return keys
}
