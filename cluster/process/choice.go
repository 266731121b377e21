package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"

	"schism/cluster"
	"schism/internal/lazy"
)

// The values of Runtime.Network, beside "".
const (
	Namespaces = "namespaces"
	Proxies    = "proxies"
)

// For returns the runtime with the network that a program needs, if Network is empty. Fixed ports
// and UDP need namespaces. A program that may rely on the network of the machine gets proxies.
func (r Runtime) For(p cluster.Program, nodes []string) Runtime {
	switch {
	case r.Network != "":
	case fixedPort(p) != 0:
		r.Network, r.Why = Namespaces, fmt.Sprint("the fixed port ", fixedPort(p))
	case udpPort(p) != "":
		r.Network, r.Why = Namespaces, "the UDP port "+udpPort(p)
	case r.Agent != "":
		if why := needsMachine(p, nodes); why != "" {
			r.Network, r.Why = Proxies, why+"; `network: namespaces` under cluster overrides this"
		}
	}
	return r
}

// fixedPort returns a port on which all nodes listen, or 0.
func fixedPort(p cluster.Program) (number int) {
	for _, port := range p.Ports {
		number = cmp.Or(number, port.Number)
	}
	return number
}

// udpPort returns the name of a port for UDP, or "".
func udpPort(p cluster.Program) string {
	if i := slices.IndexFunc(p.Ports, func(port cluster.Port) bool { return port.UDP }); i >= 0 {
		return p.Ports[i].Name
	}
	return ""
}

// addressLike matches an IPv4 address, the host of a URL, and a name with a port. The host is the
// first or second group, and the port the third.
var addressLike = lazy.Regexp(
	`(?i)(?:(\b\d{1,3}(?:\.\d{1,3}){3}\b|localhost|\b[a-z][\w-]*(?:\.[\w-]+)+:\d+)|://(?:[^\s/@]*@)?([\w.-]+))(?::(\d+))?`)

// needsMachine says why a program may work only if its nodes share the network of the machine; ""
// if nothing that they are given shows that.
func needsMachine(p cluster.Program, nodes []string) string {
	ports := []string{"", "0"} // that a node in a namespace can have at 127.0.0.1
	p.Ports = slices.Clone(p.Ports)
	for i := range p.Ports {
		p.Ports[i].Number = 61001 + i // no scenario has such numbers by itself
		ports = append(ports, strconv.Itoa(p.Ports[i].Number))
	}
	if len(p.Ports) == 0 {
		return "the program has no ports"
	}
	for _, v := range p.Sketch(nodes) {
		own, setup, given := netip.MustParseAddrPort(v.Listen[p.Ports[0].Name]).Addr(), p.Setup(v), false
		text := strings.Join(slices.Concat(setup.Args, setup.Env, slices.Sorted(maps.Values(setup.Files))), "\n")
		for _, m := range addressLike().FindAllStringSubmatch(text, -1) {
			host := m[1] + m[2]
			ip, _ := netip.ParseAddr(host) // a name is none of the following
			given = given || ip == own
			local := (ip.IsLoopback() || host == "localhost") && slices.Contains(ports, m[3])
			if !local && !ip.IsUnspecified() && !netip.PrefixFrom(own, 24).Contains(ip) {
				return fmt.Sprintf("%s is given %s, which is outside the cluster", v.Node, strings.Trim(host+":"+m[3], ":"))
			}
		}
		if !given {
			return v.Node + " is not given its own address"
		}
	}
	return ""
}

// whyProxies returns nil if the runtime should try namespaces.
func (r Runtime) whyProxies() error {
	switch {
	case r.Network == Proxies:
		return errors.New(cmp.Or(r.Why, "`network: proxies` asks for them"))
	case r.Agent == "":
		return errors.New("the runtime has no agent")
	}
	return nil
}

// trials has a func() error for each agent, which tries namespaces once.
var trials sync.Map

// noNamespaces returns why clusters get proxies. It finds that out with a network of two nodes.
func (r Runtime) noNamespaces() error {
	if why := r.whyProxies(); why != nil {
		return why
	}
	trial, _ := trials.LoadOrStore(r.Agent, sync.OnceValue(func() error {
		spec := cluster.Spec{Nodes: cluster.Names(2), Program: cluster.Program{Ports: []cluster.Port{{Name: "peer"}}},
			Report: func(cluster.Incident) {}, Log: func(string, ...any) {}}
		c := &running{spec: spec, ports: map[string]map[string]*reservation{}}
		err := c.reserve()
		if err == nil {
			err = c.separate(context.Background(), r.Agent)
		}
		return errors.Join(err, c.Close(context.Background()))
	}))
	return trial.(func() error)()
}

// DescribeNetwork says which network clusters get on this machine, and why. An error means that
// they need namespaces and cannot have them.
func (r Runtime) DescribeNetwork() (string, error) { return r.describe(r.noNamespaces()) }

func (r Runtime) describe(noNamespaces error) (string, error) {
	switch {
	case noNamespaces == nil:
		return "namespaces, an address for each node", nil
	case r.Network == Namespaces:
		return "", fmt.Errorf("%s needs a network namespace for each node: %w; or choose `runtime: docker`",
			cmp.Or(r.Why, "`loss` or `network: namespaces`"), noNamespaces)
	}
	return fmt.Sprintf("proxies on 127.0.0.1 (%v)", noNamespaces), nil
}
