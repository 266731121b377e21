package cli

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"

	"schism/internal/lazy"
	"schism/internal/pending"
)

// helpTime limits the wait for the help of a binary. One without flags may start to serve instead.
const helpTime = 5 * time.Second

// askHelp returns what a binary prints for --help, or else for -h. It runs in a temporary folder.
func askHelp(ctx context.Context, binary string) (string, error) {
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
		if help, err = firstOutput(ctx, dir, binary, flag); err != nil || ctx.Err() != nil || len(flagsIn(help)) > 0 {
			break
		}
	}
	return help, err
}

// firstOutput returns the beginning of all that a program prints, whatever its exit status. It ends
// the program and its children.
func firstOutput(ctx context.Context, dir, binary, flag string) (string, error) {
	const most = 256 << 10
	in, out, err := os.Pipe()
	if err != nil {
		return "", err
	}
	defer in.Close()
	cmd := exec.Command(binary, flag)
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
	return all
}

var wordInName = lazy.Regexp(`[A-Z]?[a-z0-9]+|[A-Z]+`)

// words returns the name in lower case, with hyphens: -raftAddr becomes raft-addr.
func (f helpFlag) words() string {
	return strings.ToLower(strings.Join(wordInName().FindAllString(f.name, -1), "-"))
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
