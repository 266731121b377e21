package run

import (
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"time"
)

type momentList struct {
	strings.Builder
	moments []Moment
}

func (l *momentList) Show(m Moment) { l.moments = append(l.moments, m) }

func TestRelay(t *testing.T) {
	first := Moment{Phase: Running, At: time.Second, Measured: time.Second, Rates: Rates{OK: 7}, Leaders: "n1 t2"}
	later, struck := first, first
	later.At += showEvery
	struck.Faults = []string{"pause n1"}
	var plain strings.Builder
	var live momentList
	pod := Relay(io.MultiWriter(receive(&plain), receive(&live)))
	pod.Show(first)
	pod.Show(later)
	fmt.Fprintln(pod, "an event")
	pod.Show(struck)
	if want := fmt.Sprintf("  1.0 s  %v   leader n1 t2\nan event\n", first.Rates); plain.String() != want {
		t.Errorf("without a terminal: %q, want %q", plain.String(), want)
	}
	if live.String() != "an event\n" || !reflect.DeepEqual(live.moments, []Moment{first, struck}) {
		t.Errorf("on a terminal: %q and %+v", live.String(), live.moments)
	}
}
