package compose

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/internal/lazy"
)

// part is the job of a service that does only a part of what its system does.
type part int

const (
	whole part = iota
	front      // it serves clients, and holds no data
	back       // it holds data of its own, and serves no clients
)

var roleVariable = lazy.Regexp(`(?i)(roles?|mode)$`)

// partOf looks for the words of a system's parts in the image, the command and the variables.
func partOf(s types.ServiceConfig, system *System, image string, line []string) part {
	if system == nil {
		return whole
	}
	words := append(programs(line), imageName(image))
	for word := range strings.FieldsSeq(strings.Join(line, " ")) {
		if flag, ok := strings.CutPrefix(word, "--"); ok {
			words = append(words, flag)
		}
	}
	for name, value := range s.Environment {
		if value != nil && roleVariable().MatchString(name) {
			words = append(words, strings.Trim(*value, "[] "))
		}
	}
	among := func(list string) bool {
		return slices.ContainsFunc(strings.Fields(list), func(word string) bool { return slices.Contains(words, word) })
	}
	switch {
	case among(system.fronts):
		return front
	case among(system.backs):
		return back
	}
	return whole
}

var replicaSet = lazy.Regexp(`(?:--replSet|REPLICA_SET_NAME)[= ]["']?([\w-]+)`)

// findLayout adds the parts of the system to the nodes.
func (f *Found) findLayout(project *types.Project, members map[string]member) {
	parts := make(map[part][]string)
	for _, name := range project.ServiceNames() {
		if m := members[name]; m.system == f.System && !slices.Contains(f.Nodes, name) {
			parts[m.part] = append(parts[m.part], name)
		}
	}
	switch {
	case len(parts[front]) > 0:
		f.ClientsAt, f.System = parts[front], f.System.atFront()
	case len(parts[back]) > 0 && f.System.fronts == "": // else clients may need these services, too
		f.ClientsAt = f.Nodes
	default:
		return
	}
	for _, names := range [][]string{parts[back], f.Nodes} {
		sets := make(map[string][]string)
		for _, name := range names {
			set := fmt.Sprint(replicaSet().FindStringSubmatch(settings(project.Services[name], nil)))
			sets[set] = append(sets[set], name)
		}
		for _, set := range slices.Sorted(maps.Keys(sets)) {
			f.DataAt = append(f.DataAt, sets[set])
		}
	}
	f.Nodes = slices.Concat(parts[front], parts[back], f.Nodes)
}

var plainWord = lazy.Regexp(`^[a-z]+$`)

// jobOf returns the last word in front of the flags of a command, such as bookie in "bin/pulsar
// bookie". It is empty if that is only the server of a known system.
func jobOf(line []string) (job string) {
	script := parts().Split(strings.TrimRight(strings.Join(line, " "), "; \n"), -1)
	for word := range strings.FieldsSeq(script[len(script)-1]) {
		name := path.Base(word)
		switch system, _ := ofProgram(name); {
		case system != nil || hasWord(shells+" "+wrappers+" -c", name):
		case plainWord().MatchString(name):
			job = name
		default:
			return job
		}
	}
	return job
}

// mixedJobs says why the nodes may not all serve clients and hold data; empty: they seem alike.
func mixedJobs(nodes []string, members map[string]member) string {
	var jobs []string
	for _, name := range nodes {
		if job := members[name].job; job != "" && !slices.Contains(jobs, job) {
			jobs = append(jobs, job)
		}
	}
	if len(jobs) < 2 {
		return ""
	}
	return "they have different jobs: " + strings.Join(jobs, ", ") + ". Say with clients-at and data-at what each is for"
}
