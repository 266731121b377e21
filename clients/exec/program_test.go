package exec_test

import (
	"os"
	"testing"

	"schism/internal/testenv"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == asController {
		control(os.Args[2])
	}
	testenv.MostlyWaiting()
	testenv.PlainPython()
	os.Exit(m.Run())
}

// program returns the path of a client program that misbehaves or makes mistakes on request.
func program(t *testing.T) string { return testenv.Build(t, "schism/clients/exec/testdata/program") }

const (
	asClient    = "misbehave" // the program's first argument; the second says how
	noStore     = "none"      // the address at which it answers without a store
	misbehaveAt = 5           // it misbehaves at every fifth operation
)
