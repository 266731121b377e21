package strictyaml

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestDecode_Strays(t *testing.T) {
	const tab = "a tab is not allowed here (write spaces: YAML has no tabs before the first word of a line)"
	for text, want := range map[string]string{
		"in:\n\ton: true\n\twords: [x]\n":           "2:1: invalid YAML: " + tab,
		"in:\n  on: true\n  \t\twords: [x]\n":       "3:3: invalid YAML: " + tab,
		"in:\n  words:\n  -\tx: 1\n":                "3:4: invalid YAML: " + tab,
		"name: |\n  if x {\n  \ty\n\t}\ncount: 1\n": "4:1: invalid YAML: " + tab,
		"in:\n  on:\u00a0true\n  words: [x]\n":      "2:6: invalid YAML: a no-break space is not allowed here (write",
		"in:\n  on： true\n  words: [x]\n":           "2:5: invalid YAML: a wide colon is not allowed here (write : and",
		"name: a\nin:\n  words:\n  – x\n  - y\n":    "4:3: invalid YAML: a long dash is not allowed here (write -)",
		"count: 1\nname: “a: b”\n":                  "2:7: invalid YAML: a typographic quote is not allowed here (write \")",
		"name: “a” and\u00a0b\nin: {on: true\n":     "1:1: invalid YAML: did not find expected ',' or '}'",
		"name: “a” b\nin: {words: [x, 'y]}\n":       "2:1: invalid YAML: found unexpected end of stream",
		"in:\n\u00a0\u00a0on: true\n":               `2:1: wrong name "\u00a0\u00a0on" (it begins with a no-break space: write an`,
		"in:\n  \u200bon: true\n":                   `2:3: wrong name "\u200bon" (it begins with an invisible character: del`,
		"count: “3”\n":                              `1:8: want a whole number, found "“3”" (it begins with a typographic quote: write ")`,
		"name: caf\xe9\n":                           "1:10: invalid YAML: this character is not UTF-8 (save the file as",
	} {
		var v outer
		if err := Decode("f.yaml", []byte(text), &v).Err(); err == nil || !strings.HasPrefix(err.Error(), "f.yaml:"+want) {
			t.Errorf("%q:\ngot  %v\nwant f.yaml:%s", text, err, want)
		}
	}
}

// What looks strange and is right stays as it is.
func TestDecode_NoStrays(t *testing.T) {
	const text = "name:\t“a”\u00a0– b： c\t# d\r\nin: {on: true,\r\n\twords: [x]}\r\n"
	little, big := []byte("\xff\xfe"), []byte("\xfe\xff")
	for _, unit := range utf16.Encode([]rune(text)) {
		little = binary.LittleEndian.AppendUint16(little, unit)
		big = binary.BigEndian.AppendUint16(big, unit)
	}
	for form, data := range map[string][]byte{
		"UTF-8": []byte(text), "UTF-8 with a mark": []byte("\xef\xbb\xbf" + text), "UTF-16LE": little, "UTF-16BE": big,
		"UTF-16LE without a mark": little[2:], "UTF-16BE without a mark": big[2:],
	} {
		var v outer
		err := Decode("f.yaml", data, &v).Err()
		if got := fmt.Sprint(v.Name, v.In.On, v.In.Words); err != nil || got != "“a”\u00a0– b： ctrue [x]" {
			t.Errorf("%s: %q, %v", form, got, err)
		}
	}
}
