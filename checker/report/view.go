package report

import (
	"fmt"
	"html/template"
	"slices"

	"schism/checker"
	"schism/checker/judge"
)

// storyView is the data of a story for the template.
type storyView struct {
	Index      int
	ID         string
	Kind       string // "Stale read of x"; shown if there are several
	Sub        string
	Wide, Slim template.HTML
	Steps      []stepView
	Matrix     template.HTML
	MatrixAt   string
	MatrixText string
	Reason     string // a likely cause, not proven
}

type stepView struct {
	N     int
	At    string
	Nanos int64
	Text  []fragment
	Focus bool
}

// storyData is the data of a story for the script. It contains every text that the script shows.
type storyData struct {
	ID    string      `json:"id"`
	Wide  [][]float64 `json:"wide"` // the axis: from, to (ns), x0, x1
	Slim  [][]float64 `json:"slim"`
	From  int64       `json:"from"`
	To    int64       `json:"to"`
	Focus int64       `json:"focus"` // initial position of the cursor
	Links []linkState `json:"links"`
}

func (c timeline) view(s story, i int) (storyView, storyData) {
	id := fmt.Sprintf("story%d", i+1)
	focus := c.turningPoint(s)
	big, small := c.layout(s, wide()), c.layout(s, slim())
	description := c.describe(s)
	links := c.links(focus)
	v := storyView{
		Index: i, ID: id, Sub: c.subtitle(s), Kind: upper(kindWords(s.anomaly.Name)) + ofKey(s),
		Wide: big.draw(id+"w", description), Slim: small.draw(id+"s", description),
		Matrix: c.matrix(links, id), MatrixAt: instant(focus), MatrixText: links.Text,
		Reason: c.reason(s),
	}
	for i, st := range s.steps {
		v.Steps = append(v.Steps, stepView{i + 1, st.when(), int64(st.at), st.text, st.focus})
	}
	d := storyData{ID: id, Wide: axisData(big.axis), Slim: axisData(small.axis), From: int64(s.window.from),
		To: int64(s.window.to), Focus: int64(focus), Links: c.linkStates(s.window)}
	return v, d
}

func axisData(a axis) [][]float64 {
	var out [][]float64
	for _, p := range a.pieces {
		out = append(out, []float64{float64(p.from), float64(p.to), p.x0, p.x1})
	}
	return out
}

func ofKey(s story) string {
	if s.anomaly.Key == "" {
		return ""
	}
	return " of " + name(s.anomaly.Key)
}

func (c timeline) subtitle(s story) string {
	on := "Operations"
	if s.anomaly.Key != "" {
		on += " on " + name(s.anomaly.Key)
	}
	text := fmt.Sprintf("%s from %s to %s. The drawing shows %s of the proof", on, instant(s.window.from),
		instant(s.window.to), count(len(s.ops), "operation", "operations"))
	if n := len(s.all); n > len(s.ops) {
		text += fmt.Sprintf(", which has %d", n)
	}
	text += "."
	if slices.ContainsFunc(s.lanes, func(l lane) bool { return len(l.ticks) > 0 }) {
		text += " Small ticks are other operations of the same clients."
	}
	if len(s.folds) > 0 {
		text += " Quiet times are left out where the drawing is torn."
	}
	return text
}

// describe summarizes the drawing in one sentence for screen readers.
func (c timeline) describe(s story) string {
	return fmt.Sprintf("%d operations in %d rows between %s and %s, %s, and the roles of %d nodes. The list of steps "+
		"below has the same content.",
		len(s.ops), len(s.lanes), instant(s.window.from), instant(s.window.to), count(len(s.faults), "fault", "faults"),
		len(c.net.nodes))
}

// reason is the place that an engineer would examine first. The history does not prove it, and the
// page says so.
func (c timeline) reason(s story) string {
	focus := focusOf(s.ops)
	if len(s.anomaly.Suspects) > 0 {
		return "A client, a proxy or a node sent a write again because its answer was late, and the system applied " +
			"it again. Look at how requests are repeated, and how the system recognizes a duplicate."
	}
	switch s.anomaly.Name {
	case checker.StaleRead:
		switch r := roleOf(c.strips, focus.Node, focus.CallTime); {
		case r.role == roleLeader && r.alone:
			return fmt.Sprintf("%s answered from its own state without first asking a majority whether it still leads. Look "+
				"at how a leader serves reads (read index, lease).", name(focus.Node))
		case r.role == roleFollower:
			return fmt.Sprintf("%s was last seen as a follower, and answered from its own state, which may lag behind. "+
				"Look at how reads reach the leader.", name(focus.Node))
		}
	case checker.LostWrite:
		rival, ok := rivalIn(s.ops)
		if ok && rival.weight() > 0 && rival.Node != "" && c.net.anyCut(rival.CallTime) &&
			!c.net.majority(rival.Node, rival.CallTime) && !c.net.majority(rival.Node, rival.ReturnTime) {
			return fmt.Sprintf("%s acknowledged the write while it was cut off from a majority. Look at how many nodes "+
				"must have a write before its acknowledgement.", name(rival.Node))
		}
		if ok && len(judge.ForgetfulFaults(c.h, rival.CallTime, focus.CallTime)) > 0 {
			return "The write was acknowledged before it was safe on a majority of disks, or a restart did not bring it " +
				"back. Look at what happens between append, fsync and acknowledgement."
		}
	}
	return ""
}

// matrix draws every link: rows send, columns receive. Every cell contains both forms, so the
// script only switches classes.
func (c timeline) matrix(l linkState, id string) template.HTML {
	const cell, gap, left, top = 26.0, 5.0, 44.0, 24.0
	n := len(c.net.nodes)
	side := float64(n)*(cell+gap) - gap
	cut := make(map[[2]int]bool)
	for _, x := range l.Cut {
		cut[x] = true
	}
	v := &canvas{}
	v.open("svg", "class", "matrix", "viewBox", fmt.Sprintf("0 0 %s %s", num(left+side+8), num(top+side+2)), "width",
		left+side+8, "role", "img", "aria-labelledby", id+"-m")
	v.text("title", "Links between nodes: rows send, columns receive; a cross is a cut link", "id", id+"-m")
	for i, node := range c.net.nodes {
		at := float64(i) * (cell + gap)
		v.label(label{x: 0, y: top + at + cell/2 + 4, size: 12, text: fit(name(node), 12, left-6, false), class: "row"})
		head := label{y: 14, size: 12, text: fit(name(node), 12, cell+gap-2, false), class: "row"}
		head.x = left + at + (cell-head.width())/2
		v.label(head)
		for j := range c.net.nodes {
			x, y := left+float64(j)*(cell+gap), top+at
			if i == j {
				v.leaf("circle", "class", "self", "cx", x+cell/2, "cy", y+cell/2, "r", 2)
				continue
			}
			class := "link"
			if cut[[2]int{i, j}] {
				class += " cut"
			}
			v.open("g", "class", class, "data-link", fmt.Sprintf("%d-%d", i, j))
			v.text("title", fmt.Sprintf("%s to %s", name(node), name(c.net.nodes[j])))
			v.leaf("rect", "x", x, "y", y, "width", cell, "height", cell, "rx", 3)
			v.path("", moveTo(x+8, y+8).step("l", cell-16, cell-16).step("m", 0, -(cell-16)).step("l", -(cell-16), cell-16))
			v.close("g")
		}
	}
	v.close("svg")
	return v.html()
}
