package compose

import (
	"encoding/json"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/internal/lazy"
)

// member is what the settings of a service tell about it.
type member struct {
	system *System // nil: schism does not know it
	tool   bool    // it holds no data: a job, an arbiter, a proxy
	unsure bool    // it seems to be a tool, by its name or by what it waits for
	part   part    // of its system. A part is a tool until findLayout adds it to the nodes
	job    string  // see jobOf
	port   int     // for clients; 0: unknown
	// unusual says that the port is only one of those that the file names, and not that of the system.
	unusual bool
	// ports are all that the file names for it.
	ports []int
}

// examine asks the command first, then the image, the health check and the name of a service.
func examine(s types.ServiceConfig) member {
	image, line := s.Image, append(slices.Clone(s.Entrypoint), s.Command...)
	if s.Build != nil {
		from, starts := buildsFrom(s.Build)
		if system, tool := ofImage(image); system == nil && !tool {
			image = from
		}
		if len(line) == 0 {
			line = starts
		}
	}
	var m member
	m.system, m.tool = ofImage(image)
	if system, tool, ok := ofCommand(line); ok && tool {
		m.system, m.tool = system, true
	} else if ok {
		m.system, m.tool = system, false
	}
	if s.HealthCheck != nil && m.system == nil && !m.tool {
		m.system, _, _ = ofCommand(s.HealthCheck.Test)
	}
	if !m.tool {
		m.tool, m.unsure = hasRole(s)
	}
	m.part, m.job = partOf(s, m.system, image, line), jobOf(line)
	m.tool = m.tool || m.part != whole || len(line) == 0 && onlyClient(s)
	m.ports = clientPorts(s)
	served := m.system
	if m.part == front {
		served = served.atFront()
	}
	m.port, m.unusual = choosePort(served, m.ports, settings(s, line))
	return m
}

// ofCommand finds the system whose server or tool a command starts. ok is false if it starts
// something else, or nothing.
func ofCommand(line []string) (found *System, tool, ok bool) {
	other := false
	for _, program := range programs(line) {
		system, isTool := ofProgram(program)
		switch {
		case system != nil && !isTool:
			flagged := slices.ContainsFunc(strings.Fields(strings.Join(line, " ")), func(word string) bool {
				return strings.HasPrefix(word, "--") && hasWord(system.Tools, word)
			})
			return system, flagged, true
		case isTool && found == nil:
			found, tool, ok = system, true, true
		case !isTool:
			other = true
		}
	}
	return found, tool, ok && !other
}

var (
	quoted = lazy.Regexp(`'[^']*'|"(?:[^"\\]|\\.)*"`)
	parts  = lazy.Regexp(`&&|[;&|\n()]`)
)

const (
	shells = "ash bash sh CMD-SHELL"
	// wrappers start another program, or belong to the language of a shell.
	wrappers = "CMD docker-entrypoint.sh env exec gosu nohup su-exec sudo time timeout tini " +
		"do done else fi if then until while !"
)

// programs are those that a command line starts. A shell starts the first word of each part of its
// script.
func programs(line []string) (names []string) {
	for i, word := range line {
		name := path.Base(word)
		switch _, err := strconv.Atoi(name); {
		case hasWord(shells, name):
			script, _, _ := strings.Cut(strings.Join(line[i+1:], " "), "<<") // the rest is input for a program
			for _, part := range parts().Split(quoted().ReplaceAllString(script, "-"), -1) {
				names = append(names, programs(strings.Fields(part))...)
			}
			return names
		case !hasWord(wrappers, name) && !strings.HasPrefix(word, "-") && !strings.Contains(word, "=") && err != nil:
			return []string{name}
		}
	}
	return nil
}

// hasRole reports whether a setting of the service says that it holds no data, or only its name.
func hasRole(s types.ServiceConfig) (tool, named bool) {
	for _, value := range s.Environment {
		if value != nil && *value == "arbiter" {
			return true, false
		}
	}
	for _, role := range []string{"arbiter", "init", "sentinel", "setup"} {
		named = named || hasWords(s.Name, role) || hasWords(s.ContainerName, role)
	}
	return named, named
}

// onlyClient reports whether a service is there for the client program of its image.
func onlyClient(s types.ServiceConfig) bool {
	return len(s.Volumes)+len(s.Ports) == 0 && slices.ContainsFunc([]string{"PGHOST", "MYSQL_HOST", "CQLSH_HOST"},
		func(name string) bool { return s.Environment[name] != nil })
}

var instruction = lazy.Regexp(`(?mi)^\s*(ARG|FROM|ENTRYPOINT|CMD)\s+(.+)$`)

// buildsFrom reads from a Dockerfile which image it extends, and what it starts.
func buildsFrom(b *types.BuildConfig) (image string, starts []string) {
	text := b.DockerfileInline
	if text == "" {
		file := b.Dockerfile
		if !filepath.IsAbs(file) {
			file = filepath.Join(b.Context, file)
		}
		data, err := os.ReadFile(file)
		if err != nil {
			return "", nil // a context on the network, or a mistake that docker compose reports
		}
		text = string(data)
	}
	args := make(map[string]string)
	for _, found := range instruction().FindAllStringSubmatch(text, -1) {
		words := strings.Fields(found[2])
		switch strings.ToUpper(found[1]) {
		case "ARG":
			name, value, _ := strings.Cut(words[0], "=")
			if given := b.Args[name]; given != nil {
				value = *given
			}
			args[name] = strings.Trim(value, `"'`)
		case "FROM":
			flags := slices.IndexFunc(words, func(word string) bool { return !strings.HasPrefix(word, "--") })
			image, starts = os.Expand(words[max(flags, 0)], func(name string) string { return args[name] }), nil
		default:
			var list []string
			if json.Unmarshal([]byte(found[2]), &list) != nil {
				list = []string{"sh", "-c", found[2]}
			}
			starts = append(starts, list...)
		}
	}
	return image, starts
}

// settings returns the command and the variables of a service as one text. line is its command, if
// that comes from its Dockerfile.
func settings(s types.ServiceConfig, line []string) string {
	if line == nil {
		line = slices.Concat(s.Entrypoint, s.Command)
	}
	text := " " + strings.Join(line, " ")
	for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
		if value := s.Environment[name]; value != nil {
			text += " " + name + "=" + *value
		}
	}
	return text
}

const portValue = `(?:=|\s+)["']?(?:[^\s,]*:)?(\d{2,5})\b`

var (
	// portSettings find the port in a flag or variable that says where a server listens. Those that
	// name the protocol of clients come first.
	portSettings = []func() *regexp.Regexp{
		lazy.Regexp(`\s--(?:sql|kafka)-addr` + portValue),
		lazy.Regexp(`(?:\s--?(?:p|port|addr|listen-addr|(?:listen-)?client-urls)` +
			`|\s\w*(?:LISTENERS|LISTEN_CLIENT_URLS|PGPORT))` + portValue),
	}
	// otherListener matches a listener in a list that is not for clients on the network of the nodes.
	otherListener = lazy.Regexp(`(?i)(?:\w+://(?:localhost|127\.0\.0\.1)|controller://[^\s,:]*):\d+,\s*`)
)

// choosePort returns the port that the settings of the server name, else the usual one of the
// system, unless the file names only other ones.
func choosePort(system *System, named []int, settings string) (port int, unusual bool) {
	for _, setting := range portSettings {
		if found := setting().FindStringSubmatch(otherListener().ReplaceAllString(settings, "")); found != nil {
			port, _ := strconv.Atoi(found[1]) // it has only digits
			if system != nil || slices.Contains(named, port) {
				return port, false
			}
		}
	}
	left := slices.DeleteFunc(slices.Clone(named), func(port int) bool {
		return system != nil && slices.Contains(system.Ports[1:], port)
	})
	switch {
	case system != nil && (len(left) == 0 || slices.Contains(left, system.Ports[0])):
		return system.Ports[0], false
	case len(left) == 1 || system != nil:
		return left[0], system != nil
	}
	return 0, false
}
