package judge

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
)

// effects counts the effects that the scenario expects, in the order of the names.
func (e Expect) effects(h *history.History) []checker.Effect {
	var all []checker.Effect
	for _, name := range slices.Sorted(maps.Keys(e.Effects)) {
		all = append(all, effectOf(h, name, e.Effects[name]))
	}
	return all
}

func effectOf(h *history.History, name string, want checker.Times) checker.Effect {
	e := checker.Effect{Name: name, Want: want}
	op := named(h, name)
	if op == nil {
		e.Message = fmt.Sprintf("%s was never called.", name)
		return e
	}
	e.Key = op.Key
	end := nodes.EndOf(h)
	if !end.Majority {
		e.Message = fmt.Sprintf("No majority of the nodes reported its final state, so the effects of %s "+
			"cannot be counted.", name)
		return e
	}
	e.Seen = make(map[string]int)
	by := make(map[int][]string)
	for _, s := range end.States {
		n, err := occurrences(s.State[op.Key], op.Input)
		if err != nil {
			e.Message = fmt.Sprintf("The final value of %s on %s is not a list: %v.", checker.ShowKey(op.Key), s.Node, err)
			return e
		}
		e.Seen[s.Node] = n
		by[n] = append(by[n], s.Node)
	}
	var words []string
	e.Holds = len(by) == 1
	for n, nodes := range by {
		e.Holds = e.Holds && want.Allows(n)
		words = append(words, fmt.Sprintf("%s at %s", effectWords(n), checker.ShowList(nodes)))
	}
	slices.Sort(words)
	e.Message = fmt.Sprintf("In the final lists, the append of %s to %s appears %s; expected: %s.",
		checker.ShowValue(op.Input), checker.ShowKey(op.Key), checker.ShowList(words), want)
	return e
}

func effectWords(n int) string {
	switch n {
	case 0:
		return "never"
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return fmt.Sprintf("%d times", n)
}

// named returns the last operation with a name.
func named(h *history.History, name string) *history.Operation {
	for i := len(h.Operations) - 1; i >= 0; i-- {
		if h.Operations[i].Name() == name {
			return &h.Operations[i]
		}
	}
	return nil
}

func occurrences(list, token history.Value) (n int, err error) {
	var elements []history.Value
	if len(list) > 0 {
		err = json.Unmarshal(list, &elements)
	}
	for _, element := range elements {
		if history.Text(element) == history.Text(token) {
			n++
		}
	}
	return n, err
}
