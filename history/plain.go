package history

import "schism/internal/plain"

// Plain makes text from files safe to show on a terminal or a page. It spells out control
// characters, and marks that cannot be seen or that change the direction of the text around them:
// U+202E makes "x = 12" read "21 = x". Line ends and tabs stay. JSON keeps its meaning.
func Plain(text string) string { return plain.Text(text, "\n\t") }

// PlainLine is Plain for a part of a line, such as a name: it spells out line ends and tabs too.
func PlainLine(text string) string { return plain.Text(text, "") }
