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
// as a script that joins the servers. A service that is not started again is a job, too, if the
// servers are.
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
			others = others && !slices.Equal(programs(p.Command), programs(s.Command))
		}
		idle := len(m.ports) == 0 && len(s.Volumes) == 0 && others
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
