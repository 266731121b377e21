package scenario

import (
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
