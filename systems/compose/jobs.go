package compose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/internal/lazy"
)

// arbiters finds the members of a MongoDB replica set that only vote, where a command sets it up.
var arbiters = lazy.Regexp(`\{[^{}]*arbiterOnly[^{}]*\}|addArb\([^)]*\)`)

func findArbiters(project *types.Project, members map[string]member) {
	var text strings.Builder
	for _, s := range project.Services {
		for _, line := range [][]string{s.Entrypoint, s.Command} {
			fmt.Fprintln(&text, strings.Join(line, " "))
		}
		if s.HealthCheck != nil {
			fmt.Fprintln(&text, strings.Join(s.HealthCheck.Test, " "))
		}
	}
	for _, found := range arbiters().FindAllString(text.String(), -1) {
		host := strings.FieldsFunc(found, func(r rune) bool { return strings.ContainsRune(` "':,(){}\`, r) })
		for name, m := range members {
			if slices.Contains(host, name) || slices.Contains(host, project.Services[name].ContainerName) {
				m.tool, m.unsure = true, false
				members[name] = m
			}
		}
	}
}

// findJobs finds services that wait for all servers of their kind and then run something else, such
// as a script that joins the servers, or a test client. A service that is not started again is a
// job, too, if the servers are.
func findJobs(project *types.Project, members map[string]member) {
	restarts := func(s types.ServiceConfig) bool {
		return s.Restart == types.RestartPolicyAlways || s.Restart == types.RestartPolicyUnlessStopped
	}
	var jobs []string
	for name, m := range members {
		s := project.Services[name]
		if _, tool, ok := ofCommand(s.Command); ok && !tool {
			continue // it starts a server that schism knows
		}
		servers, awaited, started, others := 0, 0, 0, true
		for peer, other := range members {
			p := project.Services[peer]
			if peer == name || other.tool || kindOf(p, other, project) != kindOf(s, m, project) {
				continue
			}
			servers++
			if _, waits := s.DependsOn[peer]; waits {
				awaited++
			}
			if restarts(p) {
				started++
			}
			others = others && !runAlike(p, s)
		}
		idle := len(m.ports) == 0 && others &&
			!slices.ContainsFunc(s.Volumes, func(v types.ServiceVolumeConfig) bool { return !v.ReadOnly })
		if servers > 1 && awaited == servers && (idle || started == servers && !restarts(s)) {
			jobs = append(jobs, name)
		}
	}
	for _, name := range jobs {
		m := members[name]
		m.unsure = m.unsure || !m.tool
		m.tool = true
		members[name] = m
	}
}

// runAlike reports whether two services start the same programs from any version of one image.
func runAlike(a, b types.ServiceConfig) bool {
	return imageName(a.Image) == imageName(b.Image) && slices.Equal(programs(a.Entrypoint), programs(b.Entrypoint)) &&
		slices.Equal(programs(a.Command), programs(b.Command))
}

// mixedImages says which node may be no server: it has another image than one of the others, no
// port, and a command that schism does not know. Empty: there is none.
func mixedImages(project *types.Project, nodes []string, members map[string]member) string {
	for _, name := range nodes {
		s := project.Services[name]
		other := slices.IndexFunc(nodes, func(peer string) bool {
			return imageName(project.Services[peer].Image) != imageName(s.Image)
		})
		line := slices.Concat(s.Entrypoint, s.Command)
		_, _, known := ofCommand(line)
		if other >= 0 && len(members[name].ports) == 0 && len(programs(line)) > 0 && !known {
			return fmt.Sprintf("%s has another image than %s, and may be no server", name, nodes[other])
		}
	}
	return ""
}
