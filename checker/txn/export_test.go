package txn

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"schism/checker"
	"schism/history"
)

// CheckBorrowed tests the sentences and proofs that a check of linearizability takes from this
// package. They are those that number their transactions.
func CheckBorrowed(t *testing.T, borrower checker.Checker) {
	k := txnModels()[1]
	c := tryRandom(t, rounds(1600), func(r *rand.Rand, c *statistics) error {
		ops := k.history(newRandomStore(r, false), c)
		for _, a := range borrower.Check(t.Context(), &history.History{Operations: ops}).Anomalies {
			if !shortName.MatchString(a.Message) {
				continue
			}
			if err := k.checkAnomaly(ops, StrictSerializable.Level(), a, c); err != nil {
				return fmt.Errorf("%w\n%s", err, dump(ops))
			}
		}
		return nil
	})
	if len(c.names) == 0 {
		t.Error("no sentence came from this package")
	}
}
