package run

import (
	"context"
	"strings"
	"testing"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/scenario"
	"schism/workload"
)

// oneValue is a user's client of a store with a single register.
type oneValue struct {
	heard
	numbers bool // it stores 0 in the place of a string
	trims   bool // so no cas finds a padded value
	splits  bool // it answers a long request twice
	extra   bool // such an answer is waiting
	value   history.Value
}

func (*oneValue) StoresPadding()                      {}
func (*oneValue) MayRejectPadding()                   {}
func (o *oneValue) Dial(cluster.Node) workload.Client { return o }

func (o *oneValue) Do(_ context.Context, op workload.Op) workload.Answer {
	if o.extra {
		o.extra = false
		return workload.Answer{Kind: history.Fail, Error: "unknown command"}
	}
	o.extra = o.splits && op.Size > 4096
	if op.F == history.CAS && o.trims {
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch}
	}
	if op.F == history.Write {
		if o.value = op.Quoted().Value; o.numbers && o.value[0] == '"' {
			o.value = history.Int(0)
		}
	}
	return workload.Answer{Kind: history.OK, Value: o.value}
}

// The system must not be blamed for a client that knows only numbers.
func TestTryPadding(t *testing.T) {
	for name, c := range map[string]struct {
		client         oneValue
		exact, largest int
		size           int
		err            string
	}{
		"it stores strings":       {oneValue{}, 0, 1000, 1000, ""},
		"mixed sizes stay small":  {oneValue{numbers: true}, 0, 1000, 0, ""},
		"long requests are split": {oneValue{splits: true}, 0, 1000, 0, ""},
		"it trims strings":        {oneValue{trims: true}, 0, 1000, 0, ""},
		"an exact size is needed": {oneValue{numbers: true}, 1000, 0, 1000, "it wrote 2, and read 0"},
	} {
		virtually(t, name, func(t *testing.T) {
			s, driver := scenario.Defaults(), &c.client
			s.Client.Options, s.Workload.ValueSize, s.Workload.LargestValue = driver, c.exact, c.largest
			log, err := openLog(t.TempDir()+"/log", nil)
			if err != nil {
				t.Fatal(err)
			}
			defer log.Close()
			r := &clientPool{base: &base{s: s, log: log, bounds: usualBounds()}, session: clients.Alone(driver)}
			err = r.tryPadding(t.Context())
			if r.size != c.size || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("the size is %d and the error %v, want %d and %q", r.size, err, c.size, c.err)
			}
		})
	}
}
