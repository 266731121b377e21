// Package plain makes text from files and nodes safe to show. history.Plain explains why.
package plain

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Text spells out all that cannot be seen, except the characters in keep.
func Text(text, keep string) string {
	var b strings.Builder
	before := rune(0)
	for len(text) > 0 {
		c, size := utf8.DecodeRuneInString(text)
		switch {
		case c == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, text[0])
		case visible(c, before) || strings.ContainsRune(keep, c):
			b.WriteString(text[:size])
		default:
			for _, unit := range utf16.AppendRune(nil, c) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		}
		before, text = c, text[size:]
	}
	return b.String()
}

// visible reports whether c can be shown after the character before it. Joiners are a part of many
// emoji and of some scripts; after a Latin letter they would only hide.
func visible(c, before rune) bool {
	const nonJoiner, joiner = '\u200c', '\u200d'
	if c == nonJoiner || c == joiner {
		return before >= utf8.RuneSelf
	}
	return !unicode.In(c, unicode.C, unicode.Zl, unicode.Zp)
}
