package report

import (
	"bytes"
	_ "embed" // for the page's template
	"html/template"
	"sync"

	"schism/checker"
)

// frame is what all pages have in common.
type frame struct {
	Title, Run, Heading, Lede, Version string
	Skip                               string // what a reader without a mouse can go to
	Longest                            string
	Class                              string
	Glyph                              template.HTML
	Icon                               template.URL
	Facts                              []fact
	Live                               bool // the page asks its server for changes
}

//go:embed frame.html
var frameHTML string

// show gives the page the colour and the sign of a verdict.
func (f *frame) show(v checker.Verdict) { f.Class, f.Glyph, f.Icon = v.String(), glyph(v), icon(v) }

func (frame) Policy() string      { return policy(scriptJS) }
func (frame) Style() template.CSS { return template.CSS(styleCSS) }

// parsed has the templates by their texts. A hunt writes its page again after each run.
var parsed sync.Map

// framed returns a page that uses the templates of frame.html.
func framed(text string, page any) ([]byte, error) {
	t, known := parsed.Load(text)
	if !known {
		frame, err := template.New("frame").Parse(frameHTML + storyHTML)
		if err != nil {
			return nil, err
		}
		if t, err = frame.New("page").Parse(text); err != nil {
			return nil, err
		}
		parsed.Store(text, t)
	}
	var b bytes.Buffer
	err := t.(*template.Template).Execute(&b, page)
	return b.Bytes(), err
}
