package report

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"html/template"
	"path"
	"strings"

	"schism/checker"
	"schism/history"
)

// command is a shell command with a description.
type command struct{ About, Line string }

func again(in Input) (all []command) {
	dir := checker.ShowPath(plain(cmp.Or(in.Dir, ".")))
	if in.Recorded {
		all = append(all, command{"Replay this run exactly.", "schism replay " + dir})
		if node := focusNode(in); node != "" {
			all = append(all, command{"Stop it before the operation that broke the promise, and attach gdb to its node. " +
				"Without --gdb, you get the nodes' data of that moment.",
				"schism replay " + dir + " --at proof --gdb " + checker.ShowPath(plain(node))})
		}
	}
	all = append(all, command{"Repeat the run. The seed fixes the operations and the faults, not the timing inside the " +
		"system, so it may take more than one try.",
		"schism run " + checker.ShowPath(plain(path.Join(in.Dir, "scenario.yaml")))})
	if in.Recordable && !in.Recorded && len(in.Result.Anomalies) > 0 {
		all = append(all, command{"Record a run with this anomaly. A recording replays exactly, also under a debugger.",
			"schism record " + dir})
	}
	return append(all, command{"Check this history again, without a cluster.", "schism check " + dir})
}

// focusNode returns the node of the first operation that broke a promise, or "".
func focusNode(in Input) string {
	if o := in.History.Operation(in.Result.Focus()); o != nil {
		return o.Node
	}
	return ""
}

// file is a file to open. Inside means that the page contains it.
type file struct {
	Name, About string
	Href        template.URL
	Inside      bool
}

// maxInside limits the size of a file that the page contains.
const maxInside = 256 << 10

func files(in Input, stories []story) []file {
	var all []file
	if in.Picture != "" {
		all = append(all, file{Name: plain(in.Picture), About: "the time of the proof, drawn by Porcupine",
			Href: beside(in.Picture)})
	}
	if p := proofLines(stories); len(p) > 0 && len(p) < maxInside {
		all = append(all, inside("proof.jsonl", "the operations of the proof", p))
	}
	if y := in.Scenario.YAML; y != "" && len(y) < maxInside {
		all = append(all, inside("scenario.yaml", "the scenario, with the seed", []byte(y)))
	}
	for _, f := range [][2]string{{"history.jsonl", "every operation, fault and role"},
		{"result.json", "the verdict, for scripts"}, {"schism.log", "the log of the controller"},
		{"nodes/", "the log of each node"}} {
		all = append(all, file{Name: f[0], About: f[1], Href: beside(f[0])})
	}
	return all
}

// beside is a link to a file in the same directory.
func beside(name string) template.URL {
	return template.URL("./" + strings.NewReplacer("%", "%25", "?", "%3F", "#", "%23", " ", "%20", `"`, "%22", "<", "%3C",
		">", "%3E", "'", "%27").Replace(name))
}

func inside(name, about string, data []byte) file {
	return file{name, about, template.URL("data:text/plain;charset=utf-8;base64," +
		base64.StdEncoding.EncodeToString(data)), true}
}

// proofLines returns the events of the proofs in the format of the history, one per line.
func proofLines(stories []story) []byte {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	for _, s := range stories {
		for _, o := range s.ops {
			for _, e := range eventsOf(o.Operation) {
				if enc.Encode(e) != nil {
					return nil
				}
			}
		}
	}
	return b.Bytes()
}

func eventsOf(o history.Operation) []history.Event {
	call := history.Event{Index: o.Call, Time: int64(o.CallTime), Process: o.Process, Kind: history.Invoke, F: o.F,
		Node: o.Node, Key: o.Key, Value: orNil(o.Input)}
	if o.Return < 0 {
		return []history.Event{call}
	}
	done := call
	done.Index, done.Time, done.Kind, done.Error, done.Found = o.Return, int64(o.ReturnTime), o.Outcome, o.Error,
		o.Found()
	if o.Outcome == history.OK {
		done.Value = orNil(o.Output)
	}
	return []history.Event{call, done}
}

func orNil(v history.Value) history.Value {
	if len(v) == 0 {
		return history.Nil
	}
	return v
}
