package evidence

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/executable"
	"schism/internal/lazy"
)

// Tested returns what the nodes run. It leaves out what it cannot learn: no run fails for that.
func Tested(ctx context.Context, c cluster.Cluster, p cluster.Program, dir history.RunDir) (all []history.Tested) {
	for _, node := range c.Nodes() {
		t := Runs(ctx, c, node, p, dir, 0)
		switch i := slices.IndexFunc(all, func(o history.Tested) bool { return o.Name == t.Name && o.Digest == t.Digest }); {
		case i >= 0:
			all[i].Nodes, all[i].Version = append(all[i].Nodes, node), cmp.Or(all[i].Version, t.Version)
		case t.Name != "" || t.System != "":
			all = append(all, t)
		}
	}
	return all
}

// Runs returns what one node runs. Its log begins at an offset.
func Runs(
	ctx context.Context, c cluster.Cluster, node string, p cluster.Program, dir history.RunDir, offset int64,
) history.Tested {
	t := history.Tested{Nodes: []string{node}}
	if images, ok := c.(cluster.Imager); ok && p.Binary == "" {
		image, _ := images.Image(ctx, node)
		t.Name, t.Digest, t.Version = image.Name, image.Digest, image.Version
	} else if p.Binary != "" {
		t.Name = filepath.Base(p.Binary)
		t.Digest, _ = executable.Digest(p.Binary)
		if built, err := buildinfo.ReadFile(p.Binary); err == nil && built.Main.Version != "(devel)" {
			t.Version = built.Main.Version // Go derives it from the commit
		}
	}
	log := dir.NodeLog(node)
	if logs, ok := c.(cluster.Logs); ok { // it may serve several runs, and log elsewhere
		log = logs.LogFile(node)
	}
	t.Version = cmp.Or(p.Version, loggedVersion(log, offset), t.Version)
	t.System, t.Name, t.Version = strictyaml.Mask(p.System), strictyaml.Mask(t.Name), strictyaml.Mask(t.Version)
	return t
}

// A program reports its version as "etcd-version":"3.5.21", or as "starting PostgreSQL 15.4".
var (
	version = lazy.Regexp(`(?i)(?:((?:\w+[ ._-])?version)\W{1,4}|starting ([\w-]+) )v?(\d+\.\d+(?:[.+-]?\w+)*)`)
	// ofOthers matches the versions of things that the program only uses.
	ofOthers = lazy.Regexp(`(?i)^(go|java|jvm|python|rustc|os|kernel|linux|tls|ssl|openssl|http|protocol|api|` +
		`config|format|schema|min|max|client)[ ._-]`)
)

// loggedVersion returns the version that a node has logged at its start, with the word before it.
// It is not safe to ask an unknown binary for --version: that may start a server.
func loggedVersion(path string, offset int64) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	start, _ := io.ReadAll(io.NewSectionReader(file, offset, 64<<10))
	for _, m := range version().FindAllStringSubmatch(string(start), -1) {
		if !ofOthers().MatchString(m[1]) && !isAddress(m[3]) {
			return m[1] + m[2] + " " + m[3]
		}
	}
	return ""
}

func isAddress(number string) bool {
	return strings.Count(number, ".") == 3 && strings.Trim(number, "0123456789.") == ""
}
