package judge

import (
	"schism/history"
	"schism/internal/reasons"
)

// failures returns why the chosen operations did not succeed, node by node, to follow their number
// in a condition that is not met. It is empty if all succeeded.
func failures(h *history.History, chosen func(*history.Operation) bool) string {
	var count reasons.Count
	for i := range h.Operations {
		if o := &h.Operations[i]; o.Outcome != history.OK && o.Error != "" && chosen(o) {
			count.Add(o.Node, o.Key, o.Error)
		}
	}
	if text := count.ByNode(); text != "" {
		return "; " + text
	}
	return ""
}
