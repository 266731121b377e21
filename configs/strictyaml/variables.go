package strictyaml

import (
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"schism/internal/lazy"
)

// variable matches ${NAME}, and $${, which stands for ${.
var variable = lazy.Regexp(`\$\$\{|\$\{[A-Za-z_][A-Za-z0-9_]*\}`)

// expanded has the values that Expand has inserted.
var expanded struct {
	sync.Mutex
	names map[string]string // value → ${NAME}
	mask  *strings.Replacer
}

// Expand replaces each ${NAME} by the value of the environment variable, and $${ by ${. A scenario
// keeps its texts as they are written, and expands them only where it uses them, so that no value
// gets into a file. A variable that is not set stays as it is: CheckVariables has reported it.
func Expand(text string) string {
	return variable().ReplaceAllStringFunc(text, func(found string) string {
		name, ok := variableName(found)
		if !ok {
			return "${"
		}
		value, set := os.LookupEnv(name)
		if !set {
			return found
		}
		remember(value, found)
		return value
	})
}

// remember makes Mask replace the value. A longer value comes first, because it may contain
// another.
func remember(value, name string) {
	expanded.Lock()
	defer expanded.Unlock()
	if len(value) < leastMasked || expanded.names[value] != "" {
		return
	}
	if expanded.names == nil {
		expanded.names = make(map[string]string)
	}
	expanded.names[value] = name
	quoted := strconv.Quote(value) // as error messages have it
	expanded.names[quoted[1:len(quoted)-1]] = name
	var pairs []string
	for _, v := range slices.SortedFunc(maps.Keys(expanded.names), func(a, b string) int { return len(b) - len(a) }) {
		pairs = append(pairs, v, expanded.names[v])
	}
	expanded.mask = strings.NewReplacer(pairs...)
}

func variableName(found string) (name string, ok bool) {
	name, ok = strings.CutPrefix(found, "${")
	return strings.TrimSuffix(name, "}"), ok
}

// leastMasked is the length of the shortest value that Mask replaces. Shorter ones appear in any
// text by chance.
const leastMasked = 4

// Mask replaces the values that Expand has inserted by ${NAME}. It is for messages, which may quote
// a command or the output of a program.
func Mask(text string) string {
	expanded.Lock()
	defer expanded.Unlock()
	if expanded.mask == nil {
		return text
	}
	return expanded.mask.Replace(text)
}

// CanMask reports whether all variables in a text are set. Mask then replaces their values.
func CanMask(text string) bool {
	return !slices.ContainsFunc(variable().FindAllString(text, -1), func(found string) bool {
		return Expand(found) == found
	})
}

// MaskError returns err with a masked text.
func MaskError(err error) error {
	if err == nil {
		return nil
	}
	return masked{err}
}

type masked struct{ error }

func (m masked) Error() string { return Mask(m.error.Error()) }

func (m masked) Unwrap() error { return m.error }

// CheckVariables reports environment variables that are not set, in the values of these fields of
// the document.
func (d *Document) CheckVariables(fields ...string) {
	if d.root == nil || d.root.Kind != yaml.MappingNode {
		return
	}
	for i := 0; i+1 < len(d.root.Content); i += 2 {
		for _, field := range fields {
			if d.root.Content[i].Value == field {
				d.checkVariables(d.root.Content[i+1])
			}
		}
	}
}

func (d *Document) checkVariables(n *yaml.Node) {
	if n.Kind == yaml.ScalarNode {
		d.CheckText(n, n.Value)
	}
	for i, child := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 { // no keys
			d.checkVariables(child)
		}
	}
}

// CheckText reports environment variables in a text that are not set. The text belongs to n.
func (d *Document) CheckText(n *yaml.Node, text string) {
	reported := make(map[string]bool)
	for _, found := range variable().FindAllString(text, -1) {
		name, ok := variableName(found)
		if _, set := os.LookupEnv(name); ok && !set && !reported[name] {
			reported[name] = true
			d.Fail(n, "set it, or write $${"+name+"} for the text itself", "the environment variable %s is not set", name)
		}
	}
}
