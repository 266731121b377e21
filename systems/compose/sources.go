package compose

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/compose-spec/compose-go/v2/types"
)

// Sources returns the files and folders of this machine from which the services are built, or which
// they read. Folders to which they write are not among them.
func (p *Project) Sources() (paths []string, err error) {
	project, err := load(context.Background(), p.File, p.Nodes)
	if err != nil {
		return nil, fmt.Errorf("the compose file cannot be used: %w", err)
	}
	for _, s := range project.Services {
		if b := s.Build; b != nil && filepath.IsAbs(b.Context) { // else it is a URL
			paths = append(paths, b.Context)
			if b.Dockerfile != "" && !filepath.IsAbs(b.Dockerfile) {
				paths = append(paths, filepath.Join(b.Context, b.Dockerfile))
			}
		}
		for _, v := range s.Volumes {
			if v.Type == types.VolumeTypeBind && (v.ReadOnly || p.copied(s, v)) {
				paths = append(paths, v.Source)
			}
		}
	}
	for _, config := range project.Configs {
		paths = append(paths, config.File)
	}
	for _, secret := range project.Secrets {
		paths = append(paths, secret.File)
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool { return path == "" }), nil
}
