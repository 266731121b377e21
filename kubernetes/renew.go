package kubernetes

import (
	"context"
	"errors"
	"strings"

	"schism/cluster"
	"schism/cluster/netagent"
)

// ErrForeignPods is why pods that schism did not start have no upgrades and no changes of members.
var ErrForeignPods = errors.New("schism adds, removes and upgrades only pods that it has started from an image, a " +
	"binary or a system")

// CheckUpgrade returns why the pods of a program cannot run another one.
func CheckUpgrade(from, to cluster.Program) error {
	if from.Image != to.Image || from.Binary != to.Binary || from.Module != to.Module {
		return errors.New("an upgrade of pods can change only their settings: use the docker or process runtime")
	}
	return nil
}

// Renew implements cluster.Renewer.
func (c *Cluster) Renew(ctx context.Context, name string, r cluster.Renewal) error {
	return c.at(name, func(n *node) error {
		n.mu.Lock()
		defer n.mu.Unlock()
		switch p, own := n.program.(*ownProgram); {
		case !own:
			return ErrForeignPods
		case !p.current.over():
			return errors.New("cannot change it while it runs")
		default:
			return p.renew(ctx, r)
		}
	})
}

func (p *ownProgram) renew(ctx context.Context, r cluster.Renewal) (err error) {
	c := p.cluster
	next := compiled(c.spec.Renewed(r))
	files := r.Files(p.runs.Swap(&next).Setup(p.view()), next.Setup(p.view()))
	if r.Wipe {
		_, err = c.run(ctx, c.namespace, p.pod, p.container, strings.NewReader(""),
			[]string{"sh", "-c", `rm -rf "$0"/* "$0"/.[!.]* "$0"/..?*`, c.data()})
	}
	if err == nil {
		err = p.place(ctx, files)
	}
	if err == nil && c.spec.FaultyDisks && (r.Wipe || len(files) > 0) {
		_, err = p.Agent.Ask(ctx, netagent.Request{Do: netagent.SaveDisk})
	}
	return err
}
