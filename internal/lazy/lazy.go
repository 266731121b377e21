// Package lazy puts off work that would otherwise slow down every start of schism.
package lazy

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp is regexp.MustCompile for a variable of a package: it compiles the pattern at its first
// use. A test binary compiles it at once, so that a wrong pattern fails every test of its package.
func Regexp(pattern string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	if len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test") {
		compiled()
	}
	return compiled
}
