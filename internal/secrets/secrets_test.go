package secrets

import (
	"archive/tar"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/url"
	"strconv"
	"strings"
	"testing"
)

const password = `q&"ü/ \n%41'🔑<z`

func inJSON(text string) string {
	quoted, _ := json.Marshal(text)
	return string(quoted[1 : len(quoted)-1])
}

func TestMask_Spellings(t *testing.T) {
	Add(password, "${P}")
	for _, spelling := range []string{
		password, url.QueryEscape(password), url.PathEscape(password), strings.ToLower(url.QueryEscape(password)),
		url.QueryEscape(url.QueryEscape(password)), inJSON(password), inJSON(inJSON(password)),
		strings.Trim(strconv.QuoteToASCII(password), `"`), html.EscapeString(password), fmt.Sprintf("%x", password),
		`q&\"\u00fc\/ \\n%41'\ud83d\udd11<z`, `q&"\xc3\xbc/ \\n%41\'\xf0\x9f\x94\x91<z`,
	} {
		if got := Mask("a " + spelling + " b"); got != "a ${P} b" {
			t.Errorf("%s became %s", spelling, got)
		}
	}
	if other := password[:len(password)-1] + "y"; Mask(other) != other {
		t.Errorf("%s became %s", other, Mask(other))
	}
}

func TestMask_Base64(t *testing.T) {
	Add(password, "${P}")
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.RawURLEncoding} {
		for _, user := range []string{"", "a", "ab", "root:"} {
			encoded := encoding.EncodeToString([]byte(user + password))
			for _, text := range []string{encoded, url.QueryEscape(encoded), encoded[:16] + "\n" + encoded[16:]} {
				// What is left has the user, the padding, and some bits.
				before, _, _ := strings.Cut(Mask(text), "${P}")
				after := Mask(text)[strings.LastIndex(Mask(text), "}")+1:]
				if len(before) > (4*len(user)+2)/3 || len(strings.TrimRight(after, "=%3D")) > 1 {
					t.Errorf("%s became %s", text, Mask(text))
				}
			}
		}
	}
}

func TestMask_Lines(t *testing.T) {
	Add("first line\r\n  second line\nend\n", "${K}")
	for text, want := range map[string]string{
		"12:00 second line":                    "12:00 ${K}",
		`"first line\r\n  second line\nend\n"`: `"${K}"`,
		"the end":                              "the end",
	} {
		if got := Mask(text); got != want {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestArchive_AcrossBlocks(t *testing.T) {
	Add(password, "${P}")
	secret := url.QueryEscape(password)
	content := strings.Repeat(secret+"\x00", 3*blockSize/len(secret))
	var archive bytes.Buffer
	about := &tar.Header{Name: "of " + password, Size: int64(len(content))}
	masked, err := Archive(tar.NewWriter(&archive), about, strings.NewReader(content))
	if err != nil || !masked {
		t.Fatalf("masked %t: %v", masked, err)
	}
	in := tar.NewReader(&archive)
	about, err = in.Next()
	if err != nil || about.Name != "of ${P}" {
		t.Fatalf("%+v: %v", about, err)
	}
	got, _ := io.ReadAll(in)
	if string(got) != strings.ReplaceAll(content, secret, strings.Repeat("*", len(secret))) {
		t.Errorf("of %d bytes, these are left: %.200q", len(got), bytes.Trim(got, "*\x00"))
	}
}
