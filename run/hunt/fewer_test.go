package hunt

import (
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// Faults go first, in halves. Their waits and ends go with them, and the faults inside them take
// over their nodes.
func TestFewerFaults(t *testing.T) {
	now, err := compact([]byte(`
name: found
workload: {duration: 1m}
nemesis:
  - at: 1s
    sequence:
      - {pause: one, for: 1s}
      - {wait: 1s}
      - partition: [leader, rest]
        name: b1
        meanwhile:
          - {until: leader changed, within: 5s}
          - {kill: nodes of b1, meanwhile: [{end: b1}]}
      - {wait: 2s}
      - {power-loss: all, for: 1s}
      - {wait: 3s}
`))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for c := range apply(now, fewerFaults) {
		var left []string
		for _, p := range c.s.Nemesis.Plan(1, c.s.Workload.Duration) {
			step, _, _ := strings.Cut(p.What.String(), ",")
			left = append(left, strings.NewReplacer("wait ", "", ":", "", "[", "").Replace(step))
		}
		got = append(got, strings.Join(left, ", "))
	}
	const second = "partition leader, until leader changed, kill nodes of b1, end b1"
	want := []string{
		"",
		"2s, power-loss all, 3s",
		"1s, " + second + ", 2s, power-loss all, 3s",
		"pause one, 3s",
		"pause one, 2s, power-loss all, 3s",
		"pause one, 1s, " + second + ", 3s",
		"pause one, 1s, kill leader, 2s, power-loss all, 3s",
		"pause one, 1s, partition leader, until leader changed, 2s, power-loss all, 3s",
		"pause one, 1s, " + second + ", 2s, kill all, 3s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestNarrow(t *testing.T) {
	f := &Finding{Rejected: []Attempt{{What: atOnce + "a; b; c"}, {What: atOnce + "a; d"}}}
	f.narrow(Attempt{What: "a"})
	for what, want := range map[string]bool{atOnce + "b; c": true, "b": false, "d": true, atOnce + "d; e": true} {
		if slices.ContainsFunc(f.Rejected, Attempt{What: what}.includes) != want {
			t.Errorf("%q is known to fail: %t", what, !want)
		}
	}
}

func TestDropIdleSteps(t *testing.T) {
	const back = "{wait: 1s}, {until: recovered, within: 4s}, "
	read := func(steps string) *small {
		s, err := compact([]byte("name: a\nworkload: {duration: 1m}\nnemesis: [{at: 1s, sequence: [" + steps + "]}]"))
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	doc := read("{kill: n1, name: a, meanwhile: [{wait: 2s}, {end: a}]}, " + back + back + "{restart: n2}, " + back).doc()
	dropIdleSteps(doc)
	text, _ := yaml.Marshal(doc)
	want := read("{kill: n1, meanwhile: [{wait: 2s}]}, " + back + "{restart: n2}, " + back)
	if got, err := compact(text); err != nil || string(got.text) != string(want.text) {
		t.Errorf("%v, got\n%s", err, text)
	}
}
