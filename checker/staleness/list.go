package staleness

import (
	"fmt"
	"math"

	"schism/checker"
	"schism/checker/internal/align"
	"schism/history"
)

// behind is the place of values that are missing in the longest list.
const behind = math.MaxInt64

// lists reads the operations on a list.
func lists(k *checker.Key) (*timeline, string) {
	appended := make(map[string]bool)
	var all, reads []*history.Operation
	for _, o := range k.Ops {
		switch {
		case o.F != history.Append && o.F != history.Read:
			return nil, fmt.Sprintf("event %d invokes %q: on lists, the check of staleness supports append and read",
				o.Call, o.F)
		case o.Outcome != history.OK:
		case o.F == history.Append:
			text := history.Text(o.Input)
			if appended[text] {
				return nil, fmt.Sprintf("event %d appends %s again: the check needs unique values", o.Call,
					checker.ShowValue(o.Input))
			}
			appended[text] = true
			all = append(all, o)
		default:
			reads = append(reads, o)
		}
	}
	longest, err := align.Find(k.Ops)
	if err != nil {
		return nil, err.Error()
	}
	l := new(timeline)
	for _, o := range all {
		l.writes = append(l.writes, write{placeIn(longest, history.Text(o.Input)), o})
	}
	for _, o := range reads {
		r, err := longest.Align(o)
		if err != nil {
			return nil, err.Error()
		}
		l.reads = append(l.reads, seen{upTo: lastPlaceIn(longest, r), op: o})
	}
	return l, ""
}

func placeIn(longest *align.Longest, value string) int64 {
	if at, there := longest.Index(value); there {
		return int64(at)
	}
	return behind
}

// lastPlaceIn returns the last place with a value that a read shows, and -1 for an empty list.
func lastPlaceIn(longest *align.Longest, r *align.Read) int64 {
	if r.Prefix {
		return int64(len(r.Values) - 1)
	}
	last := int64(-1)
	for _, value := range r.Values {
		last = max(last, placeIn(longest, value))
	}
	return last
}
