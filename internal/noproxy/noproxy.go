// Package noproxy keeps programs from sending their requests for the nodes to a web proxy. Many
// HTTP libraries use the proxy of the environment for each host that no_proxy does not list, even
// for the addresses of this machine.
package noproxy

import (
	"cmp"
	"net"
	"os"
	"slices"
	"strings"
)

// Environ returns schism's environment. If that names a proxy, no_proxy also lists the hosts of the
// addresses, which are by node and by port.
func Environ(addresses map[string]map[string]string) []string {
	all := os.Environ()
	if !slices.ContainsFunc(all, namesProxy) {
		return all
	}
	hosts := []string{"localhost", "127.0.0.1"}
	for _, ports := range addresses {
		for _, address := range ports {
			if host, _, err := net.SplitHostPort(address); err == nil {
				hosts = append(hosts, host)
			}
		}
	}
	slices.Sort(hosts)
	added := strings.Join(slices.Compact(hosts), ",")
	// Programs differ in which of the two they prefer. A star only means "all hosts" if it is alone.
	for _, names := range [][2]string{{"no_proxy", "NO_PROXY"}, {"NO_PROXY", "no_proxy"}} {
		if listed := cmp.Or(os.Getenv(names[0]), os.Getenv(names[1])); listed != "*" {
			all = append(all, names[0]+"="+strings.TrimPrefix(listed+","+added, ","))
		}
	}
	return all
}

func namesProxy(variable string) bool {
	name, value, _ := strings.Cut(strings.ToLower(variable), "=")
	return value != "" && name != "no_proxy" && strings.HasSuffix(name, "_proxy")
}
