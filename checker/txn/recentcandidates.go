package txn

import (
	"cmp"
	"slices"
	"sort"

	"schism/history"
)

// recentCandidates leaves out the candidates that a read cannot have seen if real time counts. Such
// a write was invoked after the read had ended. Or another write began after it had ended, and
// ended before the read began. Few candidates are left of thousands.
func (rs *registers) recentCandidates() map[int32][]int32 {
	recent := make(map[int32][]int32, len(rs.candidates))
	for k := range int32(len(rs.keys)) {
		if rs.recurs[k] {
			rs.addRecent(k, recent)
		}
	}
	return recent
}

func (rs *registers) addRecent(k int32, recent map[int32][]int32) {
	var written []int32 // the acknowledged writes, in the order of their answers
	for _, s := range rs.stepsOn(k) {
		if rs.steps[s].action != reads && rs.op(s).Outcome == history.OK {
			written = append(written, s)
		}
	}
	slices.SortFunc(written, func(a, b int32) int { return cmp.Compare(rs.op(a).Return, rs.op(b).Return) })
	latest := int64(-1)              // the last call of a write that had ended before the read began
	left := make(map[string][]int32) // by value: the candidates that later reads may have seen
	for _, s := range rs.stepsOn(k) {
		all, reads := rs.candidates[s]
		if !reads {
			continue
		}
		if rs.writesValue(s) {
			recent[s] = all // it lacks candidates that later reads have
			continue
		}
		v, reader := string(rs.value(s)), rs.op(s)
		if _, known := left[v]; !known {
			left[v] = slices.Clone(all)
		}
		for ; len(written) > 0 && rs.op(written[0]).Return < reader.Call; written = written[1:] {
			latest = max(latest, rs.op(written[0]).Call)
		}
		begun := sort.Search(len(left[v]), func(i int) bool {
			return left[v][i] != initial && rs.op(left[v][i]).Call > reader.Return
		})
		kept := slices.DeleteFunc(slices.Clone(left[v][:begun]), func(from int32) bool {
			if from == initial {
				return latest >= 0
			}
			return rs.op(from).Outcome == history.OK && rs.op(from).Return < latest
		})
		copy(left[v][begun-len(kept):], kept) // the reads are sorted by their calls, so the others are too old for all
		left[v] = left[v][begun-len(kept):]
		recent[s] = kept
		if len(kept) == 0 {
			recent[s] = all // a search for an order shows the contradiction
		}
	}
}
