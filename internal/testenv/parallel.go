package testenv

import (
	"flag"
	"runtime"
	"strconv"
)

// MostlyWaiting lets more tests run at a time than there are processors, unless -parallel says
// otherwise. It is for the TestMain of a package whose tests wait for real clusters.
func MostlyWaiting() {
	if err := flag.Set("test.parallel", strconv.Itoa(3*runtime.GOMAXPROCS(0))); err != nil {
		panic(err) // only outside of a test
	}
}
