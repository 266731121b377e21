package staleness

import (
	"encoding/json"
	"fmt"
	"math"

	"schism/checker"
	"schism/history"
)

// behind is the place of values that are missing in the longest list.
const behind = math.MaxInt64

// lists reads the operations on a list.
func lists(k *checker.Key) (*timeline, string) {
	appended := make(map[string]bool)
	var all, reads []*history.Operation
	long := longest{text: []byte("[]")}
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
			if text := listText(o); len(text) > len(long.text) {
				long.text = text
			}
		}
	}
	if err := long.read(); err != nil {
		return nil, err.Error()
	}
	l := new(timeline)
	for _, o := range all {
		l.writes = append(l.writes, write{long.place(history.Text(o.Input)), o})
	}
	for _, o := range reads {
		upTo, err := long.upTo(listText(o))
		if err != nil {
			return nil, fmt.Sprintf("event %d: %v", o.Call, err)
		}
		l.reads = append(l.reads, seen{upTo: upTo, op: o})
	}
	return l, ""
}

// listText is the canonical text of a list. nil is an empty list.
func listText(o *history.Operation) []byte {
	if history.IsNil(o.Output) {
		return []byte("[]")
	}
	return history.Canonical(o.Output)
}

// longest is the longest list that was read, with the index of each value.
type longest struct {
	checker.Longest
	text   []byte
	places map[string]int64
}

func (l *longest) read() error {
	parts, err := elements(l.text)
	if err != nil {
		return err
	}
	l.places = make(map[string]int64, len(parts))
	l.Reset(l.text)
	for i, p := range parts {
		if _, again := l.places[string(p)]; !again {
			l.places[string(p)] = int64(i)
		}
		l.Add(len(p))
	}
	return nil
}

func elements(text []byte) (parts []json.RawMessage, err error) {
	if err := json.Unmarshal(text, &parts); err != nil {
		return nil, fmt.Errorf("%s is not a list", checker.ShowValue(text))
	}
	return parts, nil
}

func (l *longest) place(text string) int64 {
	if at, ok := l.places[text]; ok {
		return at
	}
	return behind
}

// upTo returns the last place with a value that the list shows, and -1 for an empty list.
func (l *longest) upTo(list []byte) (int64, error) {
	if n, is := l.Begins(list); is {
		return int64(n - 1), nil
	}
	parts, err := elements(list)
	last := int64(-1)
	for _, p := range parts {
		last = max(last, l.place(string(p)))
	}
	return last, err
}
