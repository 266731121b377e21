package evidence

import (
	"cmp"
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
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
		b := readBinary(p.Binary)
		t.Name, t.Digest, t.Version = filepath.Base(p.Binary), b.digest, b.version
	}
	t.Version = cmp.Or(p.Version, loggedVersion(dir.NodeLog(node), offset), t.Version)
	t.System, t.Name, t.Version = strictyaml.Mask(p.System), strictyaml.Mask(t.Name), strictyaml.Mask(t.Version)
	return t
}

type binary struct{ digest, version string }

// binaries has what readBinary returned, by path, size and time. A hunt has hundreds of runs.
var binaries sync.Map

func readBinary(path string) (b binary) {
	file, err := os.Open(path)
	if err != nil {
		return b
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return b
	}
	key := fmt.Sprint(path, info.Size(), info.ModTime())
	if known, ok := binaries.Load(key); ok {
		return known.(binary)
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return b
	}
	b.digest = fmt.Sprintf("sha256:%x", sum.Sum(nil))
	if built, err := buildinfo.Read(file); err == nil && built.Main.Version != "(devel)" {
		b.version = built.Main.Version // Go derives it from the commit
	}
	binaries.Store(key, b)
	return b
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
