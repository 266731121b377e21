package process

import (
	"os"
	"path/filepath"
	"slices"

	"schism/cluster"
	"schism/internal/noproxy"
)

// environment returns the variables of the node's processes. A later one replaces an earlier one,
// so a TMPDIR of the user stays: a folder below it could be too long for the path of a socket.
func (n *node) environment(setup cluster.Setup) []string {
	return slices.Concat([]string{"TMPDIR=" + n.temp()}, noproxy.Environ(n.view.Dial), setup.Env)
}

// temp returns the node's folder for temporary files. Some servers delete all such files of their
// kind when they start, and a killed node leaves its own behind.
func (n *node) temp() string { return filepath.Join(n.cluster.home.path, n.name+".tmp") }

func (n *node) makeTemp() error {
	if err := os.Mkdir(n.temp(), 0o700); err != nil {
		return err
	}
	return os.Chmod(n.temp(), os.ModeSticky|0o777) // a node may change its user
}
