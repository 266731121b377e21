package run

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"schism/history"
)

// The history of a run that failed is never judged valid later.
func TestBrokeOff(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	rec, err := history.Create(path, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	var j journal
	j.recorder.Store(rec)
	j.recordFailure(errors.New("the disk is on fire"))
	if err := rec.Close(); err != nil {
		t.Fatal(err)
	}
	h, err := history.Load(path)
	if err != nil || len(h.Incidents) != 1 || !strings.Contains(h.Incidents[0], "the disk is on fire") {
		t.Errorf("%+v, %v", h, err)
	}
}
