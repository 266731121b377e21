package hunt

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	"schism/nemesis"
)

// drawnShapes returns what a shape writes with many seeds. Each must be a schedule that schism
// takes.
func drawnShapes(t *testing.T, write shape, without []string, set ...string) (all []string) {
	t.Helper()
	s := surveyed(t, store, set...)
	calm, err := s.parse(0)
	if err != nil {
		t.Fatal(err)
	}
	kinds := slices.DeleteFunc(slices.Concat(s.kinds, s.ofDisks), func(k nemesis.Kind) bool {
		return slices.Contains(without, k.Name)
	})
	for seed := range uint64(30) {
		d := &draft{space: s, random: rand.New(rand.NewPCG(1, seed)), calm: calm}
		w := d.writer(kinds)
		steps := write(w.newEpisode(w.selector()))
		if steps == "" {
			continue
		}
		one, err := d.with("[" + w.inOrder([]string{steps}) + "]")
		if err != nil {
			t.Fatalf("%v\n%s", err, steps)
		}
		if slices.ContainsFunc(faults(one), func(kind string) bool { return slices.Contains(without, kind) }) {
			t.Errorf("without %v: %s", without, steps)
		}
		all = append(all, steps)
	}
	return all
}

func TestShapes(t *testing.T) {
	set := []string{"cluster.options.clock-error=0.25", "workload.retry=same-identity", "workload.name=append",
		"workload.timeout=500ms"}
	for want, write := range map[string]shape{
		`^\{clock: \{at: leader, rate: 0.75.*partition: .nodes of b1.*one-way.*transfer`:  (*episode).overstay,
		`one-follower.*after: rename, at: nodes of a1.*end: a1\}, \{\S+ nodes of a1`:      (*episode).comeback,
		`^\{delay: .*one-follower.*transfer: nodes of a1`:                                 (*episode).lateHeir,
		`^\{slow-disk: \{at: followers.*power-loss: nodes of a1.*partition: .nodes of a1`: (*episode).blackout,
		`^\{slow-disk: \{at: followers.*leader changed`:                                   (*episode).slowSuccessor,
		`^\{delay: .*all->all.*leader changed.*end: a2.*leader changed.*end: a3`:          (*episode).succession,
		`^\{cut: leader<->one-follower.*partition: \[leader, rest\].*kill: one-follower`:  (*episode).rival,
		`^\{partition: .leader.*load: 5/s.*partition: .leader.*end: a1`:                   (*episode).longerLog,
		`torn-power-loss: all`: (*episode).blackout,
		`^\{one-way: .from: rest, to: leader.*kill: nodes of a1`:                 (*episode).unanswered,
		`leader, random.2.*leader, random.1`:                                     (*episode).twoSides,
		`^\{delay: .*all->all.*kill: one`:                                        (*episode).contest,
		`^\{cut: clients->leader.*transfer: one-follower.*transfer: nodes of a1`: (*episode).lateClients,
	} {
		if all := drawnShapes(t, write, nil, set...); !slices.ContainsFunc(all, regexp.MustCompile(want).MatchString) {
			t.Errorf("none matches %s:\n%q", want, all)
		}
		for _, without := range [][]string{{"kill", "clock"}, {"power-loss", "transfer", "one-way"}, {"delay", "cut"}} {
			drawnShapes(t, write, without, set...)
		}
	}
	promoted := regexp.MustCompile(`nodes of a1, rest\], one-follower.*until: written.*kill: leader`)
	if all := drawnShapes(t, (*episode).comeback, []string{"transfer"}, "cluster.nodes=3"); !slices.ContainsFunc(all,
		promoted.MatchString) {
		t.Errorf("without a transfer, no victim has to lead:\n%q", all)
	}
	if all := drawnShapes(t, (*episode).lateClients, nil); len(all) > 0 {
		t.Errorf("clients that never retry get %q", all)
	}
}

// Any 41 episodes in a row have each shape.
func TestNextLot(t *testing.T) {
	for seed := range uint64(100) {
		h, from := &hunt{state: &State{Seed: seed}}, 0
		var lots []int
		for range 41 {
			lots = append(lots, h.nextLot())
		}
		for i, s := range shapes {
			if !slices.ContainsFunc(lots, func(lot int) bool { return from <= lot && lot < from+s.percent }) {
				t.Errorf("seed %d leaves out shape %d", seed, i)
			}
			from += s.percent
		}
	}
}
