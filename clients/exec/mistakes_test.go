package exec_test

import (
	"strings"
	"testing"

	"schism/workload"
)

// mistakes are those that programs make, with a workload that shows each and what a checkup says.
// In a run, all but the last look like bugs of the database.
var mistakes = map[string]struct{ workload, want string }{
	"null equals nothing":          {"register", "never written, so a cas from null finds what it expects"},
	"no row, no lock":              {"mutex", "is new, and so it is free"},
	"cas from null always inserts": {"register", "not null"},
	"a mismatch that writes":       {"register", "was the last that succeeded"},
	"0 for null":                   {"register", "never written, so its value is null"},
	"text for numbers":             {"register", "send the number"},
	"updates only what exists":     {"counter", "1 was added twice"},
	"anyone releases":              {"mutex", "holds the lock"},
	"an error for null":            {"register", "this must be ok: k"},
}

// A checkup finds the mistake, and nothing else.
func TestCheckup_FindsMistakes(t *testing.T) {
	for mistake, c := range mistakes {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			kind, _ := workload.Find(c.workload)
			wrong, output := checkup(t, kind, program(t), "mistake", mistake)
			if wrong == 0 || !strings.Contains(output, c.want) {
				t.Errorf("%d mistakes, and not %q, in\n%s", wrong, c.want, output)
			}
			if wrong, output = checkup(t, kind, program(t), "mistake", "none"); wrong != 0 {
				t.Errorf("%d mistakes of a correct program in\n%s", wrong, output)
			}
		})
	}
}
