package strictyaml

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/agext/levenshtein"
)

// Error is one mistake in a file.
type Error struct {
	File         string
	Line, Column int
	Message      string
	Hint         string // how to fix it, or ""
}

func (e *Error) Error() string {
	text := fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, e.Message)
	if e.Hint != "" {
		text += " (" + e.Hint + ")"
	}
	return text
}

// Errors are all mistakes in a file. They print on one line each.
type Errors []*Error

func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, err := range e {
		lines[i] = err.Error()
	}
	return strings.Join(lines, "\n")
}

func (e Errors) sorted() Errors {
	slices.SortStableFunc(e, func(a, b *Error) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return e
}

// Join returns the errors of several readings of a file, each of them once.
func Join(readings ...error) error {
	var all Errors
	for _, err := range readings {
		var some Errors
		errors.As(err, &some)
		for _, e := range some {
			if !slices.ContainsFunc(all, func(other *Error) bool { return *other == *e }) {
				all = append(all, e)
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all.sorted()
}

// longList is the length in bytes from which a list of all known names no longer helps.
const longList = 250

// DidYouMean returns a hint for an unknown name. If the known names are few, it is the nearest one,
// or all of them if none is near. If they are many, it is the three nearest, or only one for a
// clear typo.
func DidYouMean(name string, known []string) string {
	distances := make(map[string]int)
	var near []string
	for _, k := range known {
		if _, twice := distances[k]; !twice {
			distances[k], near = distance(strings.ToLower(name), strings.ToLower(k)), append(near, k)
		}
	}
	slices.SortStableFunc(near, func(a, b string) int { return cmp.Compare(distances[a], distances[b]) })
	all := strings.Join(slices.Sorted(slices.Values(near)), ", ")
	if len(all) >= longList && len(near) > 3 {
		if best := distances[near[0]]; best > typo || best == distances[near[1]] {
			return fmt.Sprintf("did you mean %s, %s or %s?", near[0], near[1], near[2])
		}
	} else if len(near) == 0 || distances[near[0]] > len(name)/2 {
		return "known: " + all
	}
	return "did you mean " + near[0] + "?"
}

// typo is the distance of two swapped letters.
const typo = 2

// distance counts the letters to change. A prefix or another part of a long name is near it.
func distance(name, known string) int {
	if len(name) > 2 && strings.HasPrefix(known, name) {
		return 0
	}
	d := levenshtein.Distance(name, known, nil)
	if len(name) > 3 && strings.Contains(known, name) {
		return min(d, typo)
	}
	return d
}
