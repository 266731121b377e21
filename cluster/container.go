package cluster

import (
	"os"
	"strings"

	"schism/internal/lazy"
)

// containerID is a folder of the engine, as in /var/lib/docker/containers/ID/hostname.
var containerID = lazy.Regexp(`/([0-9a-f]{64})/`)

// containerOf returns the container that owns the network of a process, by the process's
// /proc/self/mountinfo. It returns "" outside of containers. The engine mounts /etc/hostname from a
// folder that has the container's id.
func containerOf(mountinfo string) string {
	for line := range strings.Lines(mountinfo) {
		fields := strings.Fields(line)
		if len(fields) < 5 || fields[4] != "/etc/hostname" {
			continue
		}
		if id := containerID().FindStringSubmatch(fields[3]); id != nil {
			return id[1]
		}
	}
	return ""
}

// ContainerHere returns the id of the container of this process, of any engine, or "".
func ContainerHere() string {
	mountinfo, _ := os.ReadFile("/proc/self/mountinfo") // only Linux has the file, and containers
	return containerOf(string(mountinfo))
}
