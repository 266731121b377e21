package secrets

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode/utf16"
	"unicode/utf8"
)

// formsOf returns the texts that give a value away: the value, each of its lines, and its
// encodings.
func formsOf(value string) []string {
	inHex := hex.EncodeToString([]byte(value))
	forms := []string{value, inHex, strings.ToUpper(inHex)}
	for line := range strings.Lines(value) {
		forms = append(forms, strings.TrimSpace(line))
	}
	// Base64 encodes groups of three bytes, so the text before a value gives it one of three forms.
	// Their first and last characters also depend on that text. Programs break base64 into lines at
	// any place, so each piece of it counts.
	const piece = 8
	for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		for before := range 3 {
			encoded := encoding.EncodeToString(append(make([]byte, before), value...))
			encoded = encoded[(8*before+5)/6 : 8*(before+len(value))/6]
			for i := range max(1, len(encoded)-piece+1) {
				forms = append(forms, encoded[i:min(len(encoded), i+piece)])
			}
		}
	}
	return forms
}

// match returns the length of the longest spelling of form with which text begins, or 0. Encoders
// differ in which characters they escape, so each character may have any of its spellings.
func match(text, form string) int {
	plain := 0 // most calls end here, which is much faster
	for ; plain < len(form) && isPlain(rune(form[plain])); plain++ {
		if plain == len(text) || text[plain] != form[plain] {
			return 0
		}
	}
	var buffers [2][8]int
	ends, next := append(buffers[0][:0], plain), buffers[1][:0] // of the spellings of the characters so far
	for form = form[plain:]; form != "" && len(ends) > 0; {
		var all []string
		all, form = spellFirst(form)
		for _, end := range ends {
			for _, s := range all {
				if strings.HasPrefix(text[end:], s) && !slices.Contains(next, end+len(s)) {
					next = append(next, end+len(s))
				}
			}
		}
		ends, next = next, ends[:0]
	}
	if len(ends) == 0 {
		return 0
	}
	return slices.Max(ends)
}

// start returns the first two bytes of a text as a number.
func start(text string) uint16 { return uint16(text[0])<<8 | uint16(text[1]) }

// startsOf returns the starts of all spellings of a form.
func startsOf(form string) (starts []uint16) {
	firsts, rest := spellFirst(form)
	seconds, _ := spellFirst(rest + " ") // a form may be a single character of four bytes
	for _, first := range firsts {
		for _, second := range seconds {
			starts = append(starts, start(first+second))
		}
	}
	slices.Sort(starts)
	return slices.Compact(starts)
}

// These keep the results of spell.
var (
	ofASCII = sync.OnceValue(func() (all *[utf8.RuneSelf][]string) {
		all = new([utf8.RuneSelf][]string)
		for c := range all {
			all[c] = spell(string(rune(c)))
		}
		return all
	})
	ofOthers sync.Map
)

// spellFirst returns the spellings of the first character of a text, and the rest of the text.
func spellFirst(text string) (spellings []string, rest string) {
	if text[0] < utf8.RuneSelf {
		return ofASCII()[text[0]], text[1:]
	}
	_, size := utf8.DecodeRuneInString(text)
	all, ok := ofOthers.Load(text[:size])
	if !ok {
		all = spell(text[:size])
		ofOthers.Store(text[:size], all)
	}
	return all.([]string), text[size:]
}

// named are the escapes that do not have the number of their character.
var named = map[rune][]string{
	'\n': {`\n`}, '\r': {`\r`}, '\t': {`\t`}, '\b': {`\b`}, '\f': {`\f`}, '\a': {`\a`}, '\v': {`\v`},
	' ': {"+", "%2B"}, '"': {"&quot;", `""`, `\\\"`}, '\'': {"&apos;", `''`, `'\''`},
	'&': {"&amp;"}, '<': {"&lt;"}, '>': {"&gt;"},
}

// longestEscape limits the length of a spelling, for each byte of its character.
const longestEscape = 8

// spell returns the ways to write a character in URLs, JSON, HTML and the quotes of programming
// languages. A text may be escaped twice, such as JSON in a line of JSON.
func spell(character string) []string {
	r, _ := utf8.DecodeRuneInString(character)
	if isPlain(r) {
		return []string{character}
	}
	escapes := append([]string{`\` + character, fmt.Sprintf("&#%d;", r)}, named[r]...)
	for _, x := range []string{"x", "X"} {
		escapes = append(escapes, each("%%%02"+x, []byte(character)), each(`\x%02`+x, []byte(character)),
			each(`\u%04`+x, utf16.Encode([]rune{r})), fmt.Sprintf(`\x%02`+x, r), fmt.Sprintf(`\U%08`+x, r),
			fmt.Sprintf(`\u{%`+x+"}", r), fmt.Sprintf("&#x%"+x+";", r))
	}
	escapes = append(escapes, each(`\%03o`, []byte(character)))
	all, again := []string{character}, strings.NewReplacer(`\`, `\\`, "%", "%25")
	for _, escape := range escapes {
		all = append(all, escape, again.Replace(escape))
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(s string) bool { return len(s) > longestEscape*len(character) })
}

// isPlain reports whether all encoders leave a character as it is.
func isPlain(r rune) bool {
	return r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
}

// each formats the units of a character one after the other.
func each[T byte | uint16](format string, units []T) (text string) {
	for _, unit := range units {
		text += fmt.Sprintf(format, unit)
	}
	return text
}
