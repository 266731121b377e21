package docker

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"strings"
)

// toolPath is where the image of a binary has a tool. The folder is on the PATH.
func toolPath(tool string) string { return "/usr/local/bin/" + path.Base(tool) }

// toolFiles returns what an image needs to run these programs of this machine.
func toolFiles(ctx context.Context, tools []string) (all []file, err error) {
	for _, tool := range tools {
		files, err := withNeeds(ctx, tool, toolPath(tool))
		if err != nil {
			return nil, fmt.Errorf("%s cannot run in a container: %w; use the process runtime", tool, err)
		}
		all = append(all, files...)
	}
	return all, nil
}

// withNeeds returns a program with its shared libraries, or a script with its interpreter.
func withNeeds(ctx context.Context, program, inside string) ([]file, error) {
	files := []file{{path: inside, from: program}}
	interpreters, err := shebang(program)
	if err != nil {
		return nil, err
	}
	if len(interpreters) == 0 {
		libraries, err := sharedLibraries(ctx, program)
		return append(files, libraries...), err
	}
	for _, interpreter := range interpreters {
		libraries, err := sharedLibraries(ctx, interpreter)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", interpreter, err)
		}
		files = append(append(files, libraries...), file{path: interpreter, from: interpreter})
	}
	return files, nil
}

// shebang returns the programs that the first line of a script names: one, or env and another.
func shebang(program string) ([]string, error) {
	in, err := os.Open(program)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	first, _ := bufio.NewReader(in).ReadSlice('\n') // a binary may have no line
	line, script := strings.CutPrefix(string(first), "#!")
	switch words := strings.Fields(line); {
	case !script || len(words) == 0:
		return nil, nil
	case len(words) > 1 && path.Base(words[0]) == "env":
		found, err := exec.LookPath(words[len(words)-1])
		return []string{words[0], found}, err
	default:
		return words[:1], nil
	}
}
