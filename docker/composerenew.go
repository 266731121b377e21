package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/cluster"
)

// setService gives a node the service of its program. Its volumes stay.
func (n *node) setService(setup cluster.Setup) {
	c := n.cluster
	c.projecting.Lock()
	defer c.projecting.Unlock()
	runs := n.runs.Load()
	from := c.fitted(runs.Compose)
	s := from.Services[n.name]
	if runs.upgrade != "" {
		c.project.Configs = adopt(c.project.Configs, from.Configs, s.Configs, "/", runs.upgrade)
		c.project.Secrets = adopt(c.project.Secrets, from.Secrets, s.Secrets, "/run/secrets/", runs.upgrade)
	}
	s.Volumes = c.project.Services[n.name].Volumes
	if len(setup.Args) > 0 {
		s.Command = setup.Args
	}
	if s.Environment == nil {
		s.Environment = types.MappingWithEquals{}
	}
	for _, variable := range setup.Env {
		name, value, _ := strings.Cut(variable, "=")
		s.Environment[name] = &value
	}
	c.project.Services[n.name], n.made = s, setup
}

// adopt adds the configs or secrets that a service of an upgrade uses to those of the run. They get
// other names, because the other nodes still use the old ones. folder is their usual place.
func adopt[F any, U types.ServiceConfigObjConfig | types.ServiceSecretConfig](
	all, from map[string]F, uses []U, folder, upgrade string,
) map[string]F {
	with := make(map[string]F)
	maps.Copy(with, all)
	for i := range uses {
		use := types.FileReferenceConfig(uses[i])
		name := fmt.Sprintf("%s-%x", use.Source, upgrade)
		with[name] = from[use.Source]
		use.Source, use.Target = name, cmp.Or(use.Target, folder+use.Source)
		uses[i] = U(use)
	}
	return with
}

// recreateService makes a new container for the node, unless its service is unchanged. It has the
// volumes of the old one.
func (n *node) recreateService(ctx context.Context, setup cluster.Setup) error {
	n.setService(setup)
	if err := n.cluster.compose(ctx, "up", "--no-start", "--no-deps", "--no-build", n.name); err != nil {
		return err
	}
	n.unstarted = true
	return n.findContainer(ctx)
}

// startService is for the first start of a container: docker compose writes configs and secrets
// only then.
func (n *node) startService(ctx context.Context) error {
	n.unstarted = false
	return n.cluster.compose(ctx, "up", "--detach", "--no-deps", "--no-build", "--no-recreate", n.name)
}

// wipeService gives a node without a container empty volumes. Those that the user has allowed, and
// those of several services, are not its data.
func (n *node) wipeService(ctx context.Context, setup cluster.Setup) (err error) {
	c := n.cluster
	if c.spec.FaultyDisks {
		err = n.wipeDisk(ctx, "*/*")
	}
	for _, name := range n.ownVolumes() {
		err = errors.Join(err, n.removeVolume(ctx, &name))
	}
	if err == nil {
		err = n.recreateService(ctx, setup)
	}
	if err == nil {
		err = c.copyFilesTo(ctx, c.spec.Program.Compose.Services[n.name])
	}
	return err
}

// ownVolumes returns the names of the volumes that docker compose has made for this node alone.
func (n *node) ownVolumes() (names []string) {
	c := n.cluster
	c.projecting.Lock()
	defer c.projecting.Unlock()
	for key, volume := range c.project.Volumes {
		var users []string
		for _, s := range c.project.Services {
			if slices.ContainsFunc(s.Volumes, func(v types.ServiceVolumeConfig) bool { return v.Source == key }) {
				users = append(users, s.Name)
			}
		}
		if !bool(volume.External) && len(volume.DriverOpts) == 0 && slices.Equal(users, []string{n.name}) {
			names = append(names, volume.Name)
		}
	}
	return names
}
