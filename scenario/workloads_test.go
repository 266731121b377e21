package scenario

import (
	"slices"
	"strings"
	"testing"
)

func TestClient_Workloads(t *testing.T) {
	const text = "name: some\nclient: {exec: client, workloads: [multi-register, single-appends]}\n"
	s, err := Parse("some.yaml", []byte(text))
	if err != nil || s.Workload.Name != "multi-register" {
		t.Fatalf("%v, want the workload multi-register", err)
	}
	for set, want := range map[string]string{
		"workload.name=single-appends":    "",
		"workload.name=list-append":       "does not support the workload list-append",
		"workload.name=register":          "does not support the workload register",
		"client.workloads=[predicate]":    "",
		"client.workloads=[regster]":      `unknown workload "regster"`,
		"client.operations=[read, write]": "operations lacks some that the workload multi-register needs",
	} {
		_, err := Parse("some.yaml", []byte(text), set)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", set, err, want)
		}
	}
}

// Checks that lack the default workload choose another one. A brief file still names it.
func TestWorkloadOfChecks(t *testing.T) {
	for text, want := range map[string][]string{
		"checks: [sessions]":           {"register"},
		"checks: [eventual, liveness]": {"counter", "set"},
		"checks: [isolation]":          {"list-append"},
		"checks: [eventual]\nclient: {exec: client, workloads: [register, set]}": {"set"},
		"checks: [eventual]\nworkload: {name: register}":                         nil,
		"checks: [eventual, isolation]":                                          nil,
	} {
		s, err := Parse("some.yaml", []byte("name: some\n"+text))
		if want == nil && (err == nil || !strings.Contains(err.Error(), "does not support the model cas-register")) {
			t.Errorf("%s: the error is %v", text, err)
		} else if want == nil {
			continue
		} else if err != nil || !slices.Contains(want, s.Workload.Name) {
			t.Fatalf("%s: %v, want one of the workloads %v", text, err, want)
		}
		brief, err := s.Brief()
		named := strings.Contains(string(brief), "name: "+s.Workload.Name)
		if err != nil || named == (want[0] == "register") {
			t.Errorf("%s: the brief file is\n%s\nand the error %v", text, brief, err)
		}
	}
}
