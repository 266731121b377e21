package align

import (
	"fmt"
	"testing"

	"schism/history"
)

func TestAlign(t *testing.T) {
	for _, c := range []struct{ longest, other, want string }{
		{`[1,2,3]`, `[1, 2]`, "[1 2] prefix=true repeats=false places=[0 1 -1]"},
		{`[1,2,3]`, `null`, "[] prefix=true repeats=false places=[-1 -1 -1]"},
		{`[1,2,3]`, `[3,1]`, "[3 1] prefix=false repeats=false places=[1 -1 0]"},
		{`[1,2,1]`, `[1,2,1]`, "[1 2 1] prefix=true repeats=true places=[0 1 -1]"},
		{`[12,3]`, `[1]`, "[1] prefix=false repeats=false places=[0 -1 -1]"},
		{`[1,2,3]`, `7`, "event 1: 7 is not a list"},
		{`"not a list"`, `[1]`, `event 2: "not a list" is not a list`},
	} {
		other := &history.Operation{Call: 1, F: history.Read, Outcome: history.OK, Output: history.Value(c.other)}
		longest := &history.Operation{Call: 2, F: history.Read, Outcome: history.OK, Output: history.Value(c.longest)}
		if got := aligned(other, longest, other); got != c.want {
			t.Errorf("%s with %s: %s, want %s", c.other, c.longest, got, c.want)
		}
	}
}

// aligned describes the first of some reads, with the places of the values 1, 2 and 3 in it.
func aligned(reads ...*history.Operation) string {
	l, err := Find(reads)
	if err != nil {
		return err.Error()
	}
	r, err := l.Align(reads[0])
	if err != nil {
		return err.Error()
	}
	places := []int{-1, -1, -1}
	for i := range places {
		if at, there := r.Index(fmt.Sprint(i + 1)); there {
			places[i] = at
		}
	}
	return fmt.Sprintf("%v prefix=%t repeats=%t places=%v", r.Values, r.Prefix, l.Repeats, places)
}
