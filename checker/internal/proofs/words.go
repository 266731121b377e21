package proofs

import (
	"fmt"

	"schism/checker"
	"schism/history"
)

// Call returns where and when an operation was called: " from n1 at 20.381 s".
func Call(preposition string, o *history.Operation) string {
	return checker.ShowPlace(preposition, o) + " at " + checker.ShowTime(o.CallTime)
}

// Answer returns where and when an operation was answered: " by n4 at 18.501 s".
func Answer(preposition string, o *history.Operation) string {
	return checker.ShowPlace(preposition, o) + " at " + checker.ShowTime(o.ReturnTime)
}

// Earlier returns how long before the call of later an operation returned: "1.88 s earlier".
func Earlier(o, later *history.Operation) string {
	return checker.ShowGap(later.CallTime-o.ReturnTime, "earlier")
}

// Acknowledged returns "client 3's write x = 19 was acknowledged by n4 at 18.501 s".
func Acknowledged(write *history.Operation) string {
	return checker.ShowWrite(write) + " was acknowledged" + Answer("by", write)
}

// Witnessed says how a write is known to have taken effect: by its own acknowledgement, or else
// "client 3's write x = 19 was seen by client 7 at n1 at 18.501 s".
func Witnessed(write, by *history.Operation) string {
	if by == write {
		return Acknowledged(write)
	}
	return fmt.Sprintf("%s was seen by client %v%s", checker.ShowWrite(write), by.Process, Answer("at", by))
}

// HadBeen returns "client 3's write x = 19 had been acknowledged by n4 1.88 s earlier".
func HadBeen(write, later *history.Operation) string {
	return checker.ShowWrite(write) + " had been acknowledged" + checker.ShowPlace("by", write) + " " +
		Earlier(write, later)
}
