package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// shownCommand matches a command in a block of code, in a workflow, or between backquotes.
var shownCommand = regexp.MustCompile("(?m)(?:^    (?:\\$ )?|(?:run|script): |`)schism ([a-z][^`\n]*)")

// The commands that the docs show exist, with all their flags.
func TestDocs_Commands(t *testing.T) {
	root := rootCommand()
	root.InitDefaultCompletionCmd()
	for _, page := range append(markdownPages(t), workflowFiles(t)...) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		shown := shownCommand.FindAllStringSubmatch(string(text), -1)
		if len(shown) == 0 && (strings.HasSuffix(page, "ci.md") || strings.HasSuffix(page, "suite.yml")) {
			t.Errorf("%s shows no command", page)
		}
		for _, s := range shown {
			cmd, args, err := root.Find(strings.Fields(s[1]))
			if err == nil {
				err = cmd.ParseFlags(args)
			}
			if err != nil {
				t.Errorf("%s: schism %s: %v", page, s[1], err)
			}
		}
	}
}

var (
	codeBlock   = regexp.MustCompile("(?s)```.*?```")
	link        = regexp.MustCompile(`\]\(([^):]+)\)`) // without a scheme
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// Each relative link leads to a file, and its anchor to a heading there.
func TestDocs_Links(t *testing.T) {
	for _, page := range markdownPages(t) {
		for _, l := range link.FindAllStringSubmatch(prose(t, page), -1) {
			file, anchor, _ := strings.Cut(l[1], "#")
			target := filepath.Join(filepath.Dir(page), cmp.Or(file, filepath.Base(page)))
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: link to %s: %v", page, l[1], err)
			} else if anchor != "" && !slices.Contains(anchors(prose(t, target)), anchor) {
				t.Errorf("%s: link to %s: no such heading", page, l[1])
			}
		}
	}
}

// The table in the README has a row for every other page.
func TestDocs_Index(t *testing.T) {
	const readme = "../../README.md"
	text := prose(t, readme)
	for _, page := range markdownPages(t) {
		if name := strings.TrimPrefix(page, "../../"); page != readme && !strings.Contains(text, "]("+name+") |") {
			t.Errorf("the table in the README lacks %s", name)
		}
	}
}

// markdownPages returns the pages in the root of the repository and in docs.
func markdownPages(t *testing.T) []string {
	root, _ := filepath.Glob("../../*.md") // Glob fails only for a malformed pattern
	docs, _ := filepath.Glob("../../docs/*.md")
	if len(root) == 0 || len(docs) == 0 {
		t.Fatalf("pages are missing: found %v and %v", root, docs)
	}
	return append(root, docs...)
}

// workflowFiles returns the workflows that docs/ci.md offers.
func workflowFiles(t *testing.T) []string {
	files, _ := filepath.Glob("../../docs/workflows/*.yml")
	if len(files) == 0 {
		t.Fatal("docs/workflows is empty")
	}
	return files
}

// prose returns a page without its fenced code.
func prose(t *testing.T, page string) string {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	return codeBlock.ReplaceAllString(string(text), "")
}

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(text string) (all []string) {
	for _, h := range heading.FindAllStringSubmatch(text, -1) {
		all = append(all, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-"))
	}
	return all
}
