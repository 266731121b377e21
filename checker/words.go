package checker

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"schism/history"
)

// ShowValue returns a value as it appears in messages: nil if it was never written, and long ones
// cut.
func ShowValue(v history.Value) string {
	const most = 40
	if history.IsNil(v) {
		return "nil"
	}
	return cut(history.Text(v), most)
}

// ShowApart returns two different values as they appear in messages. Of long values it shows the
// part where they differ.
func ShowApart(a, b history.Value) (string, string) {
	const before, most = 12, 40
	first, second := history.Text(a), history.Text(b)
	at := 0
	for at < len(first) && at < len(second) && first[at] == second[at] {
		at++
	}
	from := max(0, at-before)
	if from == 0 || max(len(first), len(second)) <= most {
		return ShowValue(a), ShowValue(b)
	}
	show := func(text string) string {
		return "…" + cut(strings.ToValidUTF8(text[from:], ""), most)
	}
	return show(first), show(second)
}

// ShowAround returns the parts of a list that matter: the first places of the marked elements, and
// the last elements. It is "[…,17,…,17,…,40,41]".
func ShowAround(list []string, last int, marked ...string) string {
	const mostMarked = 3
	var parts []string
	found := 0
	for i, element := range list {
		matters := found < mostMarked && slices.Contains(marked, element)
		if matters {
			found++
		}
		if matters || i >= len(list)-last {
			parts = append(parts, element)
		} else if len(parts) == 0 || parts[len(parts)-1] != "…" {
			parts = append(parts, "…")
		}
	}
	return "[" + strings.Join(parts, ",") + "]"
}

// ShowKey returns a key as it appears in messages: long ones cut, the empty one in quotes.
func ShowKey(key string) string {
	const most = 40
	if key == "" {
		return `""`
	}
	return cut(key, most)
}

// cut returns text from a history in one line, and cut to most bytes.
func cut(text string, most int) string {
	if len(text) > most {
		return history.PlainLine(strings.ToValidUTF8(text[:most], "")) + "…"
	}
	return history.PlainLine(text)
}

// ShowPath returns a path that can be pasted into a shell.
func ShowPath(path string) string {
	if strings.HasPrefix(path, "-") {
		path = "./" + path // otherwise it would be a flag
	}
	return ShowWord(path)
}

// ShowWord quotes text so that a shell treats it as one word.
func ShowWord(text string) string {
	const safe = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-./:,+@="
	unsafe := func(r rune) bool { return !strings.ContainsRune(safe, r) }
	if text != "" && !strings.ContainsFunc(text, unsafe) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// ShowCount returns "1 key" or "5 keys".
func ShowCount(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// OnKeys returns the Extent of an Anomaly: "on 1 key of 5".
func OnKeys(n, of int) string { return fmt.Sprintf("on %s of %d", ShowCount(n, "key"), of) }

// ShowTime returns a time since the start of the run: "20.381 s".
func ShowTime(t time.Duration) string { return fmt.Sprintf("%.3f s", t.Seconds()) }

// ShowSpan returns a duration with three significant digits: "1.88 s", "340 ms", "210 µs".
func ShowSpan(d time.Duration) string {
	unit, name := time.Second, "s"
	switch {
	case d < 0:
		return "−" + ShowSpan(-d)
	case d < time.Millisecond:
		unit, name = time.Microsecond, "µs"
	case d < time.Second:
		unit, name = time.Millisecond, "ms"
	}
	n := float64(d) / float64(unit)
	digits := 2
	if n > 0 {
		digits = min(2, max(0, 2-int(math.Floor(math.Log10(n)))))
	}
	text := fmt.Sprintf("%.*f", digits, n)
	if strings.Contains(text, ".") {
		text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	}
	return text + " " + name
}

// ShowGap returns the time between two events: "1.88 s earlier". The order of the events is
// certain, but the clocks of several machines may contradict it. Then it returns only the word.
func ShowGap(d time.Duration, word string) string {
	if d < 0 {
		return word
	}
	return ShowSpan(d) + " " + word
}

// ShowRefused returns "client 3's write x = 19 had been refused by n4". by is an operation that saw
// the written value. If the refusal came after it: "was refused by n4 1.88 s later".
func ShowRefused(write, by *history.Operation) string {
	place := ShowPlace("by", write)
	switch {
	case write.Return < by.Return:
		return fmt.Sprintf("%s had been refused%s", ShowWrite(write), place)
	case write.Call < by.Return:
		return fmt.Sprintf("%s was refused%s %s", ShowWrite(write), place, ShowGap(write.ReturnTime-by.ReturnTime, "later"))
	}
	return fmt.Sprintf("%s began %s and was refused%s", ShowWrite(write), ShowGap(write.CallTime-by.ReturnTime, "later"),
		place)
}

// ClearGap is a time between two operations that convinces any reader of their order. A longer one
// only gives more room to events that do not matter.
const ClearGap = time.Second

// Clearest returns the first element that is as wide as ClearGap, or half as wide as the widest: an
// early one makes a short story, a wide one a clear one. If clocks contradict the order of the
// events, all widths may be negative.
func Clearest[T any](all []T, wide func(T) time.Duration) T {
	widest := wide(slices.MaxFunc(all, func(a, b T) int { return cmp.Compare(wide(a), wide(b)) }))
	enough := min(widest, widest/2, ClearGap)
	return all[slices.IndexFunc(all, func(one T) bool { return wide(one) >= enough })]
}

// ShowList returns "a, b and c".
func ShowList(parts []string) string {
	parts = slices.DeleteFunc(slices.Clone(parts), func(s string) bool { return s == "" })
	if len(parts) < 2 {
		return strings.Join(parts, "")
	}
	return strings.Join(parts[:len(parts)-1], ", ") + " and " + parts[len(parts)-1]
}

// ShowUndecided lists the undecided keys, with the reason for the first one. others describes the
// other keys.
func ShowUndecided(keys []KeyCheck, others string) string {
	var unknown []string
	why := ""
	for _, k := range keys {
		if k.Verdict == Unknown {
			unknown = append(unknown, ShowKey(k.Key))
			if why == "" {
				why = k.Message
			}
		}
	}
	text := fmt.Sprintf("%d of %d keys could not be decided: %s.", len(unknown), len(keys), ShowKeys(unknown))
	if len(keys) == 1 {
		text = fmt.Sprintf("The key %s could not be decided.", unknown[0])
	}
	if why != "" && len(unknown) > 1 {
		why = "for " + unknown[0] + ", " + why
	}
	if why != "" {
		text += " Why: " + strings.TrimSuffix(why, ".") + "."
	}
	if len(unknown) < len(keys) {
		text += " " + others + "."
	}
	return text
}

// ShowWrite returns the request of an operation: "client 3's write x = 19".
func ShowWrite(o *history.Operation) string {
	request := showRequest(o.F, o.Key, o.Input, "of ")
	if o.F == history.Txn {
		steps := ShowTxn(o.Input, false)
		if o.Outcome == history.OK && !history.IsNil(o.Output) {
			steps = ShowTxn(o.Output, true)
		}
		request = "transaction (" + steps + ")"
	}
	return fmt.Sprintf("client %v's %s", o.Process, request)
}

// ShowAsked returns the request of an operation as an instruction: "append 5 to x".
func ShowAsked(f, key string, input history.Value) string {
	if f == history.Txn {
		return "transaction: " + ShowTxn(input, false)
	}
	return showRequest(f, key, input, "")
}

// showRequest returns "append 5 to x", or "append of 5 to x" if of is "of ".
func showRequest(f, key string, input history.Value, of string) string {
	if f == history.Transfer {
		return showTransfer(input)
	}
	return history.Words(f, ShowKey(key), input, of, ShowValue)
}

// ShowTxn returns the steps of a transaction: "read x, write y = 2". If it was answered, the reads
// have their values.
func ShowTxn(v history.Value, answered bool) string {
	all, err := history.SplitTxn(v)
	if err != nil {
		return ShowValue(v)
	}
	words := make([]string, len(all))
	for i, a := range all {
		words[i] = a.Kind.Words(ShowKey(a.Register), ShowValue(a.Value))
		if a.Kind == history.Reads && answered {
			words[i] += " = " + showHeld(a.Value)
		}
	}
	return strings.Join(words, ", ")
}

// showHeld returns a value that was read. Of a long list it shows the end, where it grows.
func showHeld(v history.Value) string {
	const most = 40
	text := history.Text(v)
	if len(text) <= most || text[0] != '[' {
		return ShowValue(v)
	}
	tail := text[len(text)-most:]
	if at := strings.IndexByte(tail, ','); at >= 0 {
		tail = tail[at:]
	}
	return "[…" + strings.ToValidUTF8(tail, "")
}

func showTransfer(v history.Value) string {
	t, err := history.SplitTransfer(v)
	if err != nil {
		return "transfer of " + ShowValue(v)
	}
	return fmt.Sprintf("transfer of %d from %s to %s", t.Amount, ShowKey(t.From), ShowKey(t.To))
}

// ShowPlace returns the node of an operation after a preposition. It is empty if the node is
// unknown.
func ShowPlace(preposition string, o *history.Operation) string {
	if o.Node == "" {
		return ""
	}
	return " " + preposition + " " + o.Node
}
