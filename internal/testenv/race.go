package testenv

import (
	"runtime/debug"
	"slices"
	"testing"
)

// Race reports whether the test runs with the race detector.
func Race() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// Unraced skips a test that does not suit the race detector. The step unraced of .ci/run has it.
func Unraced(t testing.TB, why string) {
	t.Helper()
	if Race() {
		t.Skip("the race detector " + why)
	}
}
