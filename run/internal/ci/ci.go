// Package ci writes results as CI servers read them: JUnit XML and Markdown.
package ci

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"

	"schism/history"
)

// The elements of JUnit XML that CI servers read.
type (
	// Suite is the whole file.
	Suite struct {
		XMLName  xml.Name `xml:"testsuite"`
		Name     string   `xml:"name,attr"`
		Tests    int      `xml:"tests,attr"`
		Failures int      `xml:"failures,attr"`
		Errors   int      `xml:"errors,attr"`
		Skipped  int      `xml:"skipped,attr"`
		Time     string   `xml:"time,attr"` // seconds
		Stamp    string   `xml:"timestamp,attr"`
		Cases    []Case   `xml:"testcase"`
	}
	// Case is one test.
	Case struct {
		Name    string    `xml:"name,attr"`
		Class   string    `xml:"classname,attr"`
		File    string    `xml:"file,attr"`
		Time    string    `xml:"time,attr"`
		Failure *Failure  `xml:"failure,omitempty"`
		Error   *Failure  `xml:"error,omitempty"`
		Skipped *struct{} `xml:"skipped,omitempty"`
		Output  string    `xml:"system-out,omitempty"`
	}
	// Failure says why a test has failed.
	Failure struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"` // the verdict
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes the cases as one suite.
func WriteJUnit(w io.Writer, cases []Case, began time.Time, took time.Duration) error {
	all := Suite{Name: "schism", Tests: len(cases), Stamp: began.UTC().Format("2006-01-02T15:04:05"),
		Time: Seconds(took), Cases: cases}
	for _, c := range cases {
		switch {
		case c.Error != nil:
			all.Errors++
		case c.Failure != nil:
			all.Failures++
		case c.Skipped != nil:
			all.Skipped++
		}
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	if err != nil {
		return fmt.Errorf("write the JUnit XML: %w", err)
	}
	return nil
}

// Seconds returns the time of a Case.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }

// Markdown writes text so that Markdown shows it as it is, in one line.
func Markdown(text string) string {
	return markdownEscapes.Replace(history.PlainLine(text))
}

var markdownEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "|", "&#124;", "\\", "&#92;",
	"`", "&#96;", "*", "&#42;", "_", "&#95;", "[", "&#91;", "]", "&#93;", "~", "&#126;", "$", "&#36;")
