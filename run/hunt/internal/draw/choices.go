package draw

import (
	"math/rand/v2"
	"slices"
	"strings"

	"schism/internal/lazy"
)

// decks has the alternatives that are left for each choice of one text, by its offset. None comes
// again before all have come. A theme often has one run in a hunt, and three random rounds would
// miss a given one of three alternatives in 30% of those.
type decks map[int][]int

// decide replaces each choice $(a|b) by one of its alternatives, which may have choices too.
func (d decks) decide(text string, random *rand.Rand) string {
	for before := len(text); ; {
		open := strings.LastIndex(text[:before], "$(")
		if open < 0 {
			return text
		}
		before = open
		if inside, ok := parenthesized(text[open+1:]); ok && strings.Contains(inside, "|") {
			chosen := strings.TrimSpace(d.deal(open, strings.Split(inside, "|"), random))
			text = text[:open] + chosen + text[open+len("$()")+len(inside):]
		}
	}
}

// unsure matches comments, and the rest of each line from its first choice on.
var unsure = lazy.Regexp(`#.*|\$\(.*`)

// outsideChoices returns those of some fields that a text has with any choices.
func outsideChoices(text string, fields []string) []string {
	words := strings.FieldsFunc(unsure().ReplaceAllString(text, ""), func(r rune) bool {
		return strings.ContainsRune(" \n{[,", r)
	})
	return filter(fields, func(field string) bool { return slices.Contains(words, field+":") })
}

func (d decks) deal(place int, alternatives []string, random *rand.Rand) string {
	if len(d[place]) == 0 {
		d[place] = random.Perm(len(alternatives))
	}
	next := d[place][0]
	d[place] = d[place][1:]
	return alternatives[next%len(alternatives)] // an inner choice may change where this one ends
}

// parenthesized returns what stands in the parentheses that begin a text, if they close on its
// line.
func parenthesized(text string) (inside string, ok bool) {
	const longest = 1000 // else a file full of "$(" would take minutes
	depth := 0
	for i := 0; i < min(len(text), longest) && text[i] != '\n'; i++ {
		switch text[i] {
		case '(':
			depth++
		case ')':
			depth--
		}
		if depth == 0 {
			return text[1:i], true
		}
	}
	return "", false
}
