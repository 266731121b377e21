package run

import (
	"schism/history"
	"schism/nemesis"
	"schism/run/internal/census"
)

// takeCensus counts the lines and the calls of the nodes while the faults run, until end is called.
func (r *run) takeCensus(faults *nemesis.Nemesis) (end func()) {
	taker := census.Take(r.cluster, r.s.Nemesis.OnDisk(), r.watch.Leaders)
	faults.Recorder = censusRecorder{faults.Recorder, taker}
	return func() {
		if err := taker.End(r.dir); err != nil {
			r.log.Quiet("cannot save the census: %v", err) // no verdict depends on it
		}
	}
}

type censusRecorder struct {
	nemesis.Recorder
	taker *census.Taker
}

// Record records e, and passes it on to the census.
func (c censusRecorder) Record(e history.Event) (history.Event, error) {
	e, err := c.Recorder.Record(e)
	c.taker.Note(e)
	return e, err
}
