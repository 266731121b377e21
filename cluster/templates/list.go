package templates

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"schism/internal/lazy"
)

// placeholder matches {peer}, and also ${VARIABLE}, which is not one.
var placeholder = lazy.Regexp(`\$?\{[\w.-]+\}`)

// list is a function of templates. It writes the format once for each node, with commas or the
// separator between them: {{list .Nodes "{name}=http://{peer}"}}.
func list(nodes []Peer, format string, separator ...string) (string, error) {
	if !placeholder().MatchString(format) {
		return "", fmt.Errorf(`the format %q of list is the same for each node: write "{name}" or "{PORT}" in it`, format)
	}
	var failed error
	items := make([]string, len(nodes))
	for i, node := range nodes {
		items[i] = placeholder().ReplaceAllStringFunc(format, func(word string) string {
			if word[0] == '$' {
				return word
			}
			value, err := node.value(word)
			failed = cmp.Or(failed, err)
			return value
		})
	}
	if len(separator) > 1 {
		return "", errors.New("list takes nodes, a format and at most one separator")
	}
	return strings.Join(items, append(separator, ",")[0]), failed
}

// value returns what a placeholder stands for.
func (p Peer) value(word string) (string, error) {
	values := map[string]string{
		"{name}": p.Name, "{number}": strconv.Itoa(p.Number), "{index}": strconv.Itoa(p.Index), "{host}": p.Host(),
		"{added}": strconv.Itoa(p.Added),
	}
	for port, address := range p.addresses {
		values["{"+port+"}"] = address
		values["{"+port+".port}"] = address[strings.LastIndexByte(address, ':')+1:]
	}
	value, ok := values[word]
	if !ok {
		return "", fmt.Errorf("list has no %s, only %s", word, strings.Join(slices.Sorted(maps.Keys(values)), " "))
	}
	return value, nil
}
