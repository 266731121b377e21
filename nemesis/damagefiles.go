package nemesis

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/internal/nodeset"
)

// DamageFiles changes files of stopped nodes for good: a disk that decays, or a file that was only
// half copied.
type DamageFiles struct {
	At    Group              `yaml:"at"`
	Files string             `yaml:"files"`
	How   cluster.DiskAction `yaml:"how"`
}

// FileDamages returns what can happen to the files.
func FileDamages() []string { return []string{string(cluster.FlipBits), string(cluster.Truncate)} }

func (f *DamageFiles) Kind() string              { return "damage-files" }
func (f *DamageFiles) String() string            { return "damage-files: " + inOneLine(f) }
func (f *DamageFiles) MarshalYAML() (any, error) { return flowFields(*f) }

// Check reports missing fields and an invalid pattern.
func (f *DamageFiles) Check(nodes []string, d *strictyaml.Document) {
	if _, err := path.Match(f.Files, "x"); len(f.At) == 0 || f.Files == "" || err != nil {
		d.Errorf(`write damage-files: {at: n1, files: "*.log", how: flip-bit}`, []any{f},
			"damage-files needs at, and a pattern for the names of files")
		return
	}
	if how := string(f.How); !slices.Contains(FileDamages(), how) {
		d.Errorf(strictyaml.DidYouMean(how, FileDamages()), []any{&f.How, f}, "unknown damage %q", how)
	}
	f.At.check(nodes, d)
}

// OnDisk marks a fault that needs disks that can fail.
func (f *DamageFiles) OnDisk() {}

// Aim chooses the nodes, and the seed for the places in the files.
func (f *DamageFiles) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	change := cluster.DiskChange{Do: f.How, Files: f.Files, Seed: pick.random.Uint64()}
	return aimChange(ctx, pick, f.At, change)
}

// RestoreDisk returns stopped nodes to the copies that CopyDisk has made, as a wrong backup does.
type RestoreDisk struct{ OfNodes }

// OnDisk marks a fault that needs disks that can fail.
func (r *RestoreDisk) OnDisk() {}

// Aim chooses the nodes.
func (r *RestoreDisk) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	return aimChange(ctx, pick, r.Nodes, cluster.DiskChange{Do: cluster.RestoreCopy})
}

func aimChange(ctx context.Context, pick *Picker, g Group, change cluster.DiskChange) (Strike, error) {
	chosen, err := pick.victims(ctx, g)
	return &changeDisks{lastingDamage{victims: chosen}, change, make([]string, len(chosen.nodes))}, err
}

// changeDisks is the strike of faults that change files for good.
type changeDisks struct {
	lastingDamage
	change cluster.DiskChange
	did    []string // by position in nodes; "": nothing
}

// Apply changes the disks.
func (c *changeDisks) Apply(ctx context.Context, e *Env) error {
	return c.strike(ctx, e, func(i int, node string) (r Record, err error) {
		c.did[i], err = e.Cluster.ChangeDisk(ctx, node, c.change)
		return Record{}, err
	})
}

// Bites says what has changed. ChangeDisk has read it back, and the nodes are down since then.
func (c *changeDisks) Bites(context.Context, *Env) (bool, string, error) {
	var words []string
	for i, node := range c.nodes {
		if c.did[i] == "" {
			return false, "nothing has changed on the disk of " + node, nil
		}
		words = append(words, fmt.Sprintf("%s: %s", node, c.did[i]))
	}
	return true, strings.Join(words, "; "), nil
}

// CopyDisk keeps copies of the disks of nodes, for RestoreDisk. The nodes go on.
type CopyDisk struct{ OfNodes }

// OnDisk marks a fault that needs disks that can fail.
func (c *CopyDisk) OnDisk() {}

// Aim chooses the nodes.
func (c *CopyDisk) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, c.Nodes)
	return &copyDisks{victims: chosen}, err
}

// copyDisks is the strike of CopyDisk. It does no harm.
type copyDisks struct {
	victims
	nothingToUndo
	copied bool
}

func (c *copyDisks) Before(context.Context, *Env) error { return nil }

func (c *copyDisks) Apply(ctx context.Context, e *Env) error {
	err := nodeset.Each(c.nodes, func(node string) error { return e.Cluster.CopyDisk(ctx, node) })
	c.copied = err == nil
	return err
}

func (c *copyDisks) Bites(context.Context, *Env) (bool, string, error) {
	return c.copied, "copied what was fsynced", nil
}
