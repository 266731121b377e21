package txn_test

import (
	"testing"

	"schism/checker"
	"schism/checker/objects"
	"schism/checker/txn"
)

func TestSentences_OfMultiRegister(t *testing.T) {
	txn.CheckBorrowed(t, objects.MultiRegister(checker.Limits{}))
}
