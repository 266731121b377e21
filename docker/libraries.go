package docker

import (
	"context"
	"fmt"
	"path/filepath"

	"schism/internal/executable"
)

// programFiles returns the files of an image that runs a program of this machine as binaryPath.
// These are the program and its shared libraries.
func programFiles(ctx context.Context, program string) ([]file, error) {
	libraries, err := sharedLibraries(ctx, program)
	if err != nil {
		return nil, fmt.Errorf("%s cannot run in a container: %w; use the process runtime", program, err)
	}
	return append(libraries, file{path: binaryPath, from: program}), nil
}

// sharedLibraries returns the shared libraries of a program and its extensions, and their loader.
// In the image they have the same paths as here. A static program needs none.
func sharedLibraries(ctx context.Context, program string, extensions ...string) ([]file, error) {
	loader, err := executable.Loader(program)
	if err != nil {
		return nil, fmt.Errorf("it cannot be read as a Linux executable: %w", err)
	}
	if loader == "" {
		return nil, nil
	}
	libraries := []file{{path: loader, from: loader}}
	// An extension may need more libraries than the program: libxt_statistic needs libm.
	for _, object := range append([]string{program}, extensions...) {
		paths, err := executable.Libraries(ctx, loader, object)
		if err != nil {
			return nil, err
		}
		for _, library := range paths {
			libraries = append(libraries, file{path: filepath.Clean(library), from: library})
		}
	}
	return libraries, nil
}
