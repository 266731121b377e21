package report

import (
	"fmt"
	"strings"

	"schism/checker"
	"schism/internal/lazy"
)

// Markdown describes the worst anomaly of a run for a bug tracker: the finding, its proof, and what
// was tested.
func Markdown(in Input) string {
	var b strings.Builder
	if len(in.Result.Anomalies) > 0 {
		writeFinding(&b, in)
	} else {
		fmt.Fprintf(&b, "## %s in %s\n\n", heading(in.Result), escape(systemWords(in)))
		for _, note := range in.Result.Notes {
			fmt.Fprintf(&b, "%s\n\n", escape(note.Text))
		}
		for _, why := range in.Result.Why {
			fmt.Fprintf(&b, "%s\n\n", escape(upper(sentence(why))))
		}
	}
	b.WriteString("### Versions\n\n")
	for _, t := range in.History.Tested() {
		fmt.Fprintf(&b, "- %s\n", escape(t.String()))
	}
	fmt.Fprintf(&b, "- schism %s, runtime %s\n", escape(in.Result.Versions.Schism), escape(in.Scenario.Runtime))
	return b.String()
}

func writeFinding(b *strings.Builder, in Input) {
	a, c := in.Result.Anomalies[0], newTimeline(in.History, nodesOf(in))
	fmt.Fprintf(b, "## %s in %s\n\n%s\n\n**Proven:** %s\n\n", upper(kindWords(a.Name)), escape(systemWords(in)),
		escape(c.capital(messageOf(a))), escape(sentence(a.Reason())))
	if s, ok := c.storyOf(a); ok {
		for i, st := range s.steps {
			var text string
			for _, f := range st.text {
				text += f.Text
			}
			fmt.Fprintf(b, "%d. At %s: %s\n", i+1, st.when(), escape(text))
		}
		b.WriteString("\n")
	}
	if others := in.Result.Found(); len(others) > 1 {
		fmt.Fprintf(b, "All anomalies of this run: %s.\n\n", escape(list(others)))
	}
	if caveat := checker.Caveat(in.Result.Anomalies); caveat != "" {
		fmt.Fprintf(b, "Note: %s\n\n", escape(caveat))
	}
}

// special matches what Markdown takes for markup, and what a tracker turns into a link to a person,
// an issue or a site.
var special = lazy.Regexp("[\\\\`*_<>\\[\\]|~&$]|[@#]|://|www\\.")

// escape makes text stay text in one line of Markdown.
func escape(text string) string {
	return special().ReplaceAllStringFunc(strings.Join(strings.Fields(plain(text)), " "), func(found string) string {
		if len(found) > 1 || found == "@" || found == "#" {
			return found[:1] + "<!---->" + found[1:] // trackers link these even after a backslash
		}
		return `\` + found
	})
}
