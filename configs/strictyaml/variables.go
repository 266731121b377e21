package strictyaml

import (
	"os"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/internal/lazy"
	"schism/internal/secrets"
	"schism/internal/yamlnode"
)

// variable matches ${NAME}, and $${, which stands for ${.
var variable = lazy.Regexp(`\$\$\{|\$\{[A-Za-z_][A-Za-z0-9_]*\}`)

// Expand replaces each ${NAME} by the value of the environment variable, and $${ by ${. A scenario
// keeps its texts as they are written, and expands them only where it uses them, so that no value
// gets into a file. A variable that is not set stays as it is: CheckVariables has reported it.
func Expand(text string) string {
	if !strings.Contains(text, "${") {
		return text
	}
	return variable().ReplaceAllStringFunc(text, func(found string) string {
		name, ok := variableName(found)
		if !ok {
			return "${"
		}
		value, set := os.LookupEnv(name)
		if !set {
			return found
		}
		secrets.Add(value, found)
		return value
	})
}

func variableName(found string) (name string, ok bool) {
	name, ok = strings.CutPrefix(found, "${")
	return strings.TrimSuffix(name, "}"), ok
}

// Variables returns the names of the environment variables in a text, each once.
func Variables(text string) (names []string) {
	if !strings.Contains(text, "${") {
		return nil
	}
	for _, found := range variable().FindAllString(text, -1) {
		if name, ok := variableName(found); ok && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Mask replaces the values that Expand has inserted by ${NAME}, also if they are escaped or
// encoded. It is for messages, which may quote a command or the output of a program.
func Mask(text string) string { return secrets.Mask(text) }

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
	for key, value := range yamlnode.Fields(d.root) {
		if slices.Contains(fields, key.Value) {
			d.checkVariables(value)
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
	Expand(text) // for Mask: programs inherit a variable, and may print it before schism uses it
	for _, name := range Variables(text) {
		if _, set := os.LookupEnv(name); !set {
			d.Fail(n, "set it, or write $${"+name+"} for the text itself", "the environment variable %s is not set", name)
		}
	}
}
