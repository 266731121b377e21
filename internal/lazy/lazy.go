// Package lazy puts off work that would otherwise slow down every start of schism.
package lazy

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp is regexp.MustCompile for a variable of a package: it compiles the pattern at its first
// use. Under `go test` it compiles at once, so that a wrong pattern fails the tests of its package.
func Regexp(pattern string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "-test.") { // not in a helper that a test starts
		compiled()
	}
	return compiled
}
