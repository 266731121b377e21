package cli

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/internal/lazy"
	"schism/internal/pending"
)

// helpTime limits the wait for the help of a binary. One without flags may start to serve instead.
const helpTime = 5 * time.Second

// askHelp returns what a binary prints for --help, or else for -h. It runs in a temporary folder.
func askHelp(ctx context.Context, binary string, subcommand []string) (string, error) {
	dir, err := os.MkdirTemp("", "schism-init-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	ctx, done := pending.For(ctx, "the binary to print its help")
	defer done()
	ctx, cancel := context.WithTimeout(ctx, helpTime)
	defer cancel()
	var help string
	for _, flag := range []string{"--help", "-h"} {
		help, err = firstOutput(ctx, dir, binary, append(slices.Clone(subcommand), flag))
		if err != nil || ctx.Err() != nil || len(flagsIn(help)) > 0 || serverCommand(help) != "" {
			break
		}
	}
	return help, err
}

// firstOutput returns the beginning of all that a program prints, whatever its exit status. It ends
// the program and its children.
func firstOutput(ctx context.Context, dir, binary string, args []string) (string, error) {
	const most = 256 << 10
	in, out, err := os.Pipe()
	if err != nil {
		return "", err
	}
	defer in.Close()
	cmd := exec.Command(binary, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, out, out
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	err = cmd.Start()
	out.Close()
	if err != nil {
		return "", err
	}
	defer context.AfterFunc(ctx, func() { in.Close() })()
	var text bytes.Buffer
	_, _ = io.CopyN(&text, in, most)                    // what came until then is all that there is
	_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // they may have ended
	_ = cmd.Wait()
	return text.String(), nil
}

// helpFlag is a flag as a help text describes it.
type helpFlag struct {
	name  string // with its dashes
	glue  string // between the name and a value: a space or =
	value string // its type, placeholder or default; empty for a switch
	about string // the description, in one line
}

// flagLine matches the first line of a flag, as Go's flag, pflag, argparse, clap, gflags and most
// texts written by hand have it.
var flagLine = lazy.Regexp(`^\s*(?:-\w(?: [^\s,-]+)?, *)?(--?[a-zA-Z][\w.-]*)(?:([ =])([^\s,]\S*))?,?(.*)$`)

// escapes matches the escape sequences of a terminal.
var escapes = lazy.Regexp(`\x1b\[[0-9;]*m`)

// flagsIn returns the flags of a help text.
func flagsIn(help string) (all []helpFlag) {
	indent := -1 // of the flag whose description may go on
	for line := range strings.Lines(escapes().ReplaceAllString(help, "")) {
		line = strings.ReplaceAll(strings.TrimRight(line, " \r\n"), "\t", "    ")
		depth := len(line) - len(strings.TrimLeft(line, " "))
		switch m := flagLine().FindStringSubmatch(line); {
		case m != nil:
			all, indent = append(all, helpFlag{name: m[1], glue: m[2], value: m[3], about: m[4]}), depth
		case indent >= 0 && depth > indent:
			all[len(all)-1].about += line
		default:
			indent = -1
		}
	}
	for i := range all {
		all[i].about = strings.Join(strings.Fields(all[i].about), " ")
	}
	// A flag of one letter may be the short form of another one.
	slices.SortStableFunc(all, func(a, b helpFlag) int { return min(len(b.name), 3) - min(len(a.name), 3) })
	return all
}

// commandLine matches a subcommand with its description.
var commandLine = lazy.Regexp(`(?m)^[ \t]+([a-z][a-z-]*)(?:, \w+)*:?(?: \[.*\]| <.*>)?(?:\t| {2,}| - )[ \t]*(\S.*)$`)

// serverNames are the usual names of a subcommand that starts a node, the most likely one first.
var serverNames = []string{"server", "serve", "start", "run", "agent", "node", "daemon", "up", "standalone"}

// serverCommand returns the subcommand in a help text that probably starts a node, or "".
func serverCommand(help string) string {
	found := commandLine().FindAllStringSubmatch(escapes().ReplaceAllString(help, ""), -1)
	if !strings.Contains(strings.ToLower(help), "command") {
		return ""
	}
	for _, name := range serverNames {
		if slices.ContainsFunc(found, func(m []string) bool { return m[1] == name }) {
			return name
		}
	}
	var starts []string
	for _, m := range found {
		if startsNode().MatchString(m[2]) {
			starts = append(starts, m[1])
		}
	}
	if i := slices.Index(starts, "leader"); len(starts) > 0 { // it needs no other kind of node
		return starts[max(i, 0)]
	}
	return ""
}

var startsNode = lazy.Regexp(`(?i)^(start|run|launch|serve)s?\b`)

var (
	wordStart  = lazy.Regexp(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z]{2})`)
	wordInName = lazy.Regexp(`[a-z0-9]+`)
)

// letters has the names that flags of one letter would have, by their descriptions.
var letters = []struct{ name, says string }{
	{"join", `\bjoin`},
	{"bootstrap", `\bbootstrap`},
	{"peers", `\b(peers|members|nodes|servers|replicas)\b.*\b(comma|list|addresses)|` +
		`\b(comma|list|addresses)\b.*\b(peers?|members?|nodes|servers|replicas)\b|^\S* (the )?(other )?(peers|members)\b`},
	{"id", `^(id|name) |\b(node|server|member|replica|raft|unique)('s)? (id|identifier|name|number)\b|` +
		`\b(id|name) of (this|the) (node|server)`},
	{"dir", `^(dir|folder) |\b(data|storage|raft|database|state|working) (dir|directory|folder|path)\b|\bdirectory for\b`},
	{"", `\b(metrics|pprof|profil|debug|prometheus)`},
	{"addr", `\b(addr|address|host:port)\b`},
	{"port", `\bport\b`},
}

// words returns the name in lower case, with hyphens: -raftAddr becomes raft-addr, and -HTTPAddr
// http-addr.
func (f helpFlag) words() string {
	if len(f.name) == 2 {
		for _, l := range letters {
			if f.says(l.says) {
				return l.name
			}
		}
	}
	name := strings.ReplaceAll(f.name, "gRPC", "Grpc")
	name = strings.ToLower(wordStart().ReplaceAllString(name, "$1$3-$2$4"))
	return strings.Join(wordInName().FindAllString(name, -1), "-")
}

// is reports whether the words of the name match a pattern completely.
func (f helpFlag) is(pattern string) bool {
	return regexp.MustCompile(`^(` + pattern + `)$`).MatchString(f.words())
}

// says reports whether the value or the description has a match of a pattern, in any letter case.
func (f helpFlag) says(pattern string) bool {
	return regexp.MustCompile(`(?i)` + pattern).MatchString(f.value + " " + f.about)
}

// with returns the flag with a value.
func (f helpFlag) with(value string) string {
	if f.glue == "=" {
		return f.name + "=" + value
	}
	return f.name + " " + value
}
