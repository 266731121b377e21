package scenario

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/judge"
	"schism/nemesis"
)

// Every name that a result can contain is explained, and no two things of one group share a name.
func TestTopics(t *testing.T) {
	known := make(map[string]Topic)
	for _, topic := range Topics() {
		at := topic.Group + " " + topic.Name
		if _, twice := known[at]; twice || topic.Name == "" || topic.About == "" {
			t.Errorf("%+v: twice, or without a name or words", topic)
		}
		known[at] = topic
	}
	for _, name := range checker.AnomalyNames() {
		if known["anomalies "+name].More == "" {
			t.Errorf("the anomaly %s is not explained", name)
		}
	}
	for _, m := range judge.Models() {
		if more := known["models "+m.Name].More; !strings.HasPrefix(more, "Operations: ") {
			t.Errorf("the model %s has no operations: %q", m.Name, more)
		}
	}
	for _, l := range judge.IsolationLevels() {
		topic := known["isolation-levels "+string(l.Isolation)]
		if !strings.HasPrefix(topic.More, "Forbids: ") || strings.HasPrefix(topic.About, "and ") {
			t.Errorf("the isolation level %s is not explained on its own: %+v", l.Isolation, topic)
		}
	}
	if _, ok := known["selectors "+string(nemesis.RegionLeader)]; !ok {
		t.Error("the selector region-leader is not explained")
	}
	for _, v := range []checker.Verdict{checker.Valid, checker.Invalid, checker.Unknown, checker.Vacuous} {
		if _, ok := known["verdicts "+v.String()]; !ok {
			t.Errorf("the verdict %v is not explained", v)
		}
	}
	for _, topic := range known {
		if topic.Group == "anomalies" {
			if !slices.Contains(checker.AnomalyNames(), topic.Name) {
				t.Errorf("no checker finds %s", topic.Name)
			}
		}
	}
}
