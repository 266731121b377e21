package process

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// StrayFiles returns the files outside the cluster's folders that a node has open for writing.
// Child processes share the machine's files, so a forgotten setting joins the data of all clusters.
func (c *running) StrayFiles(node string) (files []string) {
	own := []string{"/dev", "/proc", "/sys"}
	for _, folder := range []string{c.home.path, c.spec.Dir} {
		if folder, err := filepath.EvalSymlinks(folder); err == nil {
			own = append(own, folder)
		}
	}
	_ = c.eachPID(node, func(pid int) { // a list that lacks some files is still right
		links, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, link := range links {
			file, _ := os.Readlink(link)
			private := strings.HasSuffix(file, " (deleted)") || strings.Contains(filepath.Base(file), strconv.Itoa(pid)) ||
				slices.ContainsFunc(own, func(folder string) bool { return strings.HasPrefix(file, folder+"/") })
			if filepath.IsAbs(file) && !private && writesFile(link) {
				files = append(files, file)
			}
		}
	})
	slices.Sort(files)
	return slices.Compact(files)
}

// writesFile reports whether an entry of /proc/PID/fd is a regular file that is open for writing.
func writesFile(link string) bool {
	access, err := os.Lstat(link)
	if err != nil || access.Mode()&0o200 == 0 {
		return false
	}
	file, err := os.Stat(link)
	return err == nil && file.Mode().IsRegular()
}
