package cluster

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
)

// ErrNoProgram means that a node lacks the program of a command. Another attempt would not help.
var ErrNoProgram = errors.New("the node cannot run this program")

// Calls reports whether the command begins with the program's own binary, by its path or its name.
func (p Program) Calls(command []string) bool {
	return p.Binary != "" && p.Tool(command) == "" && names(command[0], p.Binary)
}

// Tool returns the one of Tools with which the command begins, or "".
func (p Program) Tool(command []string) string {
	for _, tool := range p.Tools {
		if names(command[0], tool) && command[0] != filepath.Base(p.Binary) {
			return tool
		}
	}
	return ""
}

// names reports whether the first word of a command means the program at this absolute path.
func names(word, program string) bool {
	return word == program || !filepath.IsAbs(word) && filepath.Base(word) == filepath.Base(program)
}

// checkTools returns an error for tools that do not exist, or that commands cannot distinguish.
func (p Program) checkTools() error {
	var errs []error
	byName := make(map[string]string)
	for _, tool := range p.Tools {
		if _, err := exec.LookPath(tool); err != nil {
			errs = append(errs, fmt.Errorf("cannot run a command on the nodes: %w", err))
		}
		name := filepath.Base(tool)
		if other := byName[name]; other != "" && other != tool {
			errs = append(errs, fmt.Errorf("the programs %s and %s have the same name: rename one", other, tool))
		}
		byName[name] = tool
	}
	return errors.Join(errs...)
}
