package run

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"time"

	"schism/configs/strictyaml"
)

// momentMark begins a line that holds a Moment as JSON.
const momentMark = "schism: moment "

// Relay returns the Viewer of a run in a pod. It writes moments as lines between the events, so
// that the log of the pod carries the live view to the user's machine.
func Relay(log io.Writer) Viewer { return &relay{Writer: log} }

type relay struct {
	io.Writer
	last Moment
}

// Show skips a moment in which only the time has changed, because clusters limit the size of logs.
func (r *relay) Show(m Moment) {
	for i, fault := range m.Faults {
		m.Faults[i] = strictyaml.Mask(fault)
	}
	r.last.At = m.At
	if reflect.DeepEqual(r.last, m) {
		return
	}
	r.last = m
	text, _ := json.Marshal(m) // it has only texts and numbers
	fmt.Fprintf(r, "%s%s\n", momentMark, text)
}

// receiver shows the lines of a relay as a run on this machine would: a Viewer gets the moments,
// and any other writer a line per second.
type receiver struct {
	progress io.Writer
	measured time.Duration // of the last line
}

func receive(progress io.Writer) io.Writer {
	if progress == nil {
		return io.Discard
	}
	return &receiver{progress: progress}
}

// Write takes one line.
func (r *receiver) Write(line []byte) (int, error) {
	var m Moment
	if text, marked := bytes.CutPrefix(line, []byte(momentMark)); !marked || json.Unmarshal(text, &m) != nil {
		return r.progress.Write(line)
	}
	if v, ok := r.progress.(Viewer); ok {
		v.Show(m)
	} else if m.Measured != r.measured {
		r.measured = m.Measured
		fmt.Fprintf(r.progress, "%5.1f s  %s\n", m.Measured.Seconds(), m.line())
	}
	return len(line), nil
}
