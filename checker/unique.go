package checker

import (
	"fmt"

	"schism/history"
)

// ShowRepeated says why a key is undecided for a check that needs unique values: o repeats one.
func ShowRepeated(k *Key, o *history.Operation, value history.Value) string {
	switch {
	case o.F == history.Delete:
		return fmt.Sprintf("event %d is a delete: the check does not support deletes, because it needs unique values",
			o.Call)
	case history.Text(value) == history.Text(k.Initial):
		return fmt.Sprintf("event %d writes the initial value %s: the check needs unique values", o.Call,
			ShowValue(value))
	}
	return fmt.Sprintf("event %d writes %s again: the check needs unique values", o.Call, ShowValue(value))
}

// Missed returns the value that a cas expected and did not find, if it does not say what it found.
// Such a cas has seen some other value.
func Missed(o *history.Operation) (expected history.Value, missed bool) {
	if o.F != history.CAS || o.Outcome != history.Fail || o.Error != history.Mismatch || len(o.Found()) > 0 {
		return nil, false
	}
	expected, _, err := history.SplitPair(o.Input)
	return expected, err == nil
}
