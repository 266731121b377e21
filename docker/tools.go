package docker

import (
	"context"
	"fmt"
	"path"

	"schism/internal/executable"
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
	interpreters, err := executable.Shebang(program)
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
