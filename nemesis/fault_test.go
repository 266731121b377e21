package nemesis

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"schism/configs/strictyaml"
)

// streams is the method Lacks of a runtime without packets.
func streams(fault string) error {
	if fault == "loss" {
		return errors.New("streams lose nothing")
	}
	return nil
}

func TestSchedule_Lacking(t *testing.T) {
	for text, want := range map[string]string{
		"loss: {of: 30%, links: n1->n2}":                         "loss: {of: 30%, links: n1->n2}: streams lose nothing",
		"kill: n1, meanwhile: [{loss: {of: 5%, links: n2->n3}}]": "loss: {of: 5%, links: n2->n3}: streams lose nothing",
		"kill: n1": "",
	} {
		s, err := parse(t, "nemesis: [{at: 1s, sequence: [{"+text+"}]}]")
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if err := s.Lacking(streams); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

// Traits name kinds that exist, and no kind includes itself.
func TestKinds_Traits(t *testing.T) {
	for _, k := range Kinds() {
		for _, name := range []string{k.Traits.Like, k.Traits.Includes} {
			if _, ok := Find(name); name != "" && (!ok || name == k.Name) {
				t.Fatalf("the traits of %s name %s", k.Name, name)
			}
		}
	}
	for name, want := range map[string]string{
		"kill": "kill", "pause": "partition", "full-disk": "kill broken-disk",
		"torn-power-loss": "kill power-loss torn-power-loss",
	} {
		if k, _ := Find(name); strings.Join(k.Effects(), " ") != want {
			t.Errorf("%s has the effects %v, want %s", name, k.Effects(), want)
		}
	}
}

func TestSchedule_Rename(t *testing.T) {
	const steps = `[{sequence: [
  {kill: one, name: X, meanwhile: [{until: {log: up, at: nodes of X}, within: 1s, end: X}, {cut: nodes of X->n1}]},
  {ask: {f: read, key: a, at: nodes of X, name: Y, background: true}}, {until: answered Y, within: 1s}]}]`
	read := func(text string) (s Schedule) {
		if err := strictyaml.Decode("", []byte(text), &s).Err(); err != nil {
			t.Fatal(err)
		}
		return s
	}
	got, want := read(steps), read(strings.NewReplacer("X", "down", "Y", "read").Replace(steps))
	got.Rename("X", "down")
	got.Rename("Y", "read")
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got.Plan(1, time.Minute), want.Plan(1, time.Minute))
	}
}
