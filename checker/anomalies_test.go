package checker

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

// The compiler cannot compare the constants with the names in anomalies.yaml.
func TestAnomalies_MatchTheConstants(t *testing.T) {
	source, err := os.ReadFile("anomalies.go")
	if err != nil {
		t.Fatal(err)
	}
	var constants []string
	for _, m := range regexp.MustCompile(`(?m)^\t[A-Z]\w* += "(.*)"$`).FindAllSubmatch(source, -1) {
		constants = append(constants, string(m[1]))
	}
	slices.Sort(constants)
	if names := AnomalyNames(); !slices.Equal(names, constants) {
		t.Errorf("anomalies.yaml has %v\nanomalies.go has   %v", names, constants)
	}
}
