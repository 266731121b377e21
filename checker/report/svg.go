package report

import (
	"fmt"
	"html/template"
	"strconv"
	"strings"
)

// canvas writes SVG. It escapes every text and attribute. It rounds lengths to a tenth of a unit,
// so that the same drawing gives the same bytes.
type canvas struct{ b strings.Builder }

// open writes a start tag. attrs alternate between names and values. Numbers are rounded, and other
// values are escaped.
func (c *canvas) open(tag string, attrs ...any) {
	c.b.WriteString("<" + tag)
	for i := 0; i+1 < len(attrs); i += 2 {
		fmt.Fprintf(&c.b, ` %s="%s"`, attrs[i], attribute(attrs[i+1]))
	}
	c.b.WriteString(">")
}

func (c *canvas) close(tag string) { c.b.WriteString("</" + tag + ">") }

// leaf writes an element without children.
func (c *canvas) leaf(tag string, attrs ...any) { c.text(tag, "", attrs...) }

// text writes an element that contains only a text.
func (c *canvas) text(tag, text string, attrs ...any) {
	c.open(tag, attrs...)
	c.b.WriteString(template.HTMLEscapeString(text))
	c.close(tag)
}

// figure opens the svg element of a drawing, with its title and description for screen readers.
func (c *canvas) figure(st style, height float64, role, id, title, description string) {
	c.open("svg", "class", "fig "+st.id, "viewBox", fmt.Sprintf("0 0 %s %s", num(st.width), num(height)),
		"role", role, "aria-labelledby", id+"-t "+id+"-d")
	c.text("title", title, "id", id+"-t")
	c.text("desc", description, "id", id+"-d")
}

func (c *canvas) html() template.HTML { return template.HTML(c.b.String()) }

func attribute(v any) string {
	if length, is := v.(float64); is {
		return num(length)
	}
	return template.HTMLEscapeString(fmt.Sprint(v))
}

// num formats v with at most one decimal.
func num(v float64) string {
	s := strconv.FormatFloat(v, 'f', 1, 64)
	s = strings.TrimSuffix(s, ".0")
	if s == "-0" {
		return "0"
	}
	return s
}

func (c *canvas) rect(class string, r rect) {
	c.leaf("rect", "class", class, "x", r.x, "y", r.y, "width", max(0, r.w), "height", max(0, r.h))
}

func (c *canvas) path(class string, p *pen) { c.leaf("path", "class", class, "d", p.b.String()) }

// label writes a text at its position.
func (c *canvas) label(l label) {
	if l.text == "" && l.rest == "" {
		return
	}
	class := l.class
	if l.bold {
		class += " bold"
	}
	c.open("text", "class", class, "x", l.x, "y", l.y, "font-size", l.size)
	c.b.WriteString(template.HTMLEscapeString(l.text))
	if l.rest != "" {
		c.text("tspan", l.rest, "class", "rest")
	}
	c.close("text")
}

// pen builds the data of an SVG path.
type pen struct{ b strings.Builder }

func (p *pen) step(cmd string, at ...float64) *pen {
	p.b.WriteString(cmd)
	for i, v := range at {
		if i > 0 {
			p.b.WriteByte(' ')
		}
		p.b.WriteString(num(v))
	}
	return p
}

// through adds a line from the first point through all others.
func (p *pen) through(points [][2]float64) *pen {
	p.step("M", points[0][:]...)
	for _, at := range points[1:] {
		p.step("L", at[:]...)
	}
	return p
}

// moveTo begins a path at a point.
func moveTo(x, y float64) *pen { return new(pen).step("M", x, y) }
