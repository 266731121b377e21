package run

import (
	"fmt"
	"time"

	"schism/history"
)

// halt records that the clients and the faults end early, and why. The caller stops them.
func (r *run) halt(why string) {
	if r.halted.Swap(true) {
		return
	}
	r.log.Event("the run ends early, %s; next: heal, final reads, check", why)
	r.recordHalt(r.recorder.Load(), why)
}

func (r *run) recordHalt(rec *history.Recorder, why string) {
	_, err := rec.Record(history.Event{
		Process: history.Nemesis, Kind: history.Info, F: history.Halted, Value: history.Nil,
		Error: fmt.Sprintf("after %v of %v, %s", time.Duration(rec.Now()).Round(100*time.Millisecond),
			r.s.Workload.Duration, why),
	})
	if err != nil {
		r.log.Printf("! cannot record that the run ended early: %v", err)
	}
}
