package hunt

import (
	"slices"
	"strings"
	"testing"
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
