package objects

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

const (
	// maxPuts limits the puts in a proof, so that it stays readable.
	maxPuts = 12
	// maxComparisons limits the comparisons of a text with the written ones. Beyond the limit a
	// search decides.
	maxComparisons = 2_000_000
)

// refuteKV looks for a get that does not show a text that was written before it began.
//
// Theorem: a get shows the text of the last put and what was appended to it. So this put is one of
// its sources: the puts that were called before the get returned, and whose text begins that of the
// get. Let a put or append of s be called after all sources have returned, and return before the
// get is called. Then only appends can follow it, and they leave s in its place. So the get must
// contain s.
//
// The check is incomplete: nothing follows for a get that has a source without an answer.
func refuteKV(_ context.Context, k *key) []*finding {
	var writes []int32
	puts, lengths := make(map[string][]int32), make(map[int]bool)
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind == kvPut {
			puts[o.text], lengths[len(o.text)] = append(puts[o.text], int32(i)), true
		}
		if o.changes && !o.unknown() {
			writes = append(writes, int32(i))
		}
	}
	comparisons := 0
	for i := 0; i < len(k.ops) && comparisons < maxComparisons; i++ {
		get := &k.ops[i]
		if get.kind != kvGet {
			continue
		}
		var sources []int32
		since := int64(none)
		for n := range lengths {
			comparisons++
			if n > len(get.text) {
				continue
			}
			for _, p := range puts[get.text[:n]] {
				comparisons++
				if k.ops[p].call > get.ret {
					break
				}
				sources, since = append(sources, p), max(since, k.ops[p].ret)
			}
		}
		for _, w := range writes[sort.Search(len(writes), func(i int) bool { return k.ops[writes[i]].call > since }):] {
			comparisons++
			if k.ops[w].call > get.call {
				break
			}
			if k.ops[w].ret < get.call && !strings.Contains(get.text, k.ops[w].text) {
				return []*finding{missingText(k, int32(i), w, sources)}
			}
		}
	}
	return nil
}

func missingText(k *key, get, write int32, sources []int32) *finding {
	f := &finding{Name: checker.StaleRead, Focus: k.source(&k.ops[get])}
	w := k.source(&k.ops[write])
	f.Ops = []*history.Operation{f.Focus, w}
	slices.Sort(sources)
	for _, p := range sources[max(0, len(sources)-maxPuts):] {
		f.Ops = append(f.Ops, k.source(&k.ops[p]))
	}
	f.Message = fmt.Sprintf("%s, without %s, although %s", k.describe(&k.ops[get]), checker.ShowValue(w.Input),
		proofs.HadBeen(w, f.Focus))
	f.Proof = "no put that this text begins with can have taken effect between that write and the read, and appends " +
		"remove nothing."
	return f
}
