package inline

import (
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/internal/lazy"
)

// FindNode returns the node that the node n means by a text: a name, an address, a URL, a host, or
// what the template id gives for it. It returns "" if the text fits no node, or several.
func FindNode(n cluster.Node, text string, id templates.Text) (string, error) {
	asked, err := n.View()
	if err != nil {
		return "", err
	}
	var views []cluster.View
	for _, name := range asked.Nodes {
		v, err := n.Cluster.View(name)
		if err != nil {
			return "", err
		}
		own, err := id.Render(v)
		if err != nil {
			return "", fmt.Errorf("id: %w", err)
		}
		if id != "" && own == text {
			return name, nil
		}
		views = append(views, v)
	}
	host, port := hostAndPort(text)
	var byAddress, byHost []string
	for _, v := range views {
		// A name in DNS begins with that of the container or the pod.
		if label, _, _ := strings.Cut(host, "."); v.Node == text || v.Node == host || v.Node == label {
			return v.Node, nil
		}
		for _, address := range addressesOf(v, views, n.Cluster) {
			h, p := hostAndPort(address)
			if h == host && p == port {
				byAddress = append(byAddress, v.Node)
			}
			if h == host && (h != local || port == "") {
				byHost = append(byHost, v.Node)
			}
		}
	}
	for _, found := range [][]string{byAddress, byHost} {
		if len(slices.Compact(found)) == 1 {
			return found[0], nil
		}
	}
	return "", nil
}

// addressesOf returns where a node listens, and where schism and each node reach it. These differ
// if proxies or forwarded ports stand between them.
func addressesOf(node cluster.View, views []cluster.View, c cluster.Cluster) (all []string) {
	all = slices.Collect(maps.Values(node.Listen))
	for port := range node.Dial[node.Node] {
		all = append(all, c.Address(node.Node, port))
	}
	for _, v := range views {
		all = slices.AppendSeq(all, maps.Values(v.Dial[node.Node]))
	}
	return all
}

// local stands for all spellings of this machine. Only the port says which node is meant then.
const local = "127.0.0.1"

// withSuffix matches an address that goes on with the number of a replica, a role or another port.
var withSuffix = lazy.Regexp(`^([^:/]+:\d+)[:/]`)

func hostAndPort(text string) (host, port string) {
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		text = u.Host
	} else if parts := withSuffix().FindStringSubmatch(text); parts != nil {
		text = parts[1]
	}
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		return text, ""
	}
	if slices.Contains([]string{"", "localhost", "0.0.0.0", "::", "::1"}, host) {
		return local, port
	}
	return host, port
}

// checkID reports an id that fails for a node, or that is the same for two.
func (c *compiler) checkID(id *templates.Text, views []cluster.View) {
	seen := make(map[string]bool)
	for _, v := range views {
		text, err := id.Render(v)
		if err != nil {
			c.errorf(id, templates.Hint(err), "%v", err)
			return
		}
		if *id != "" && seen[text] {
			c.errorf(id, idHint, "the id of several nodes is %s", text)
			return
		}
		seen[text] = true
	}
}

const idHint = `say how the system names its nodes: id: "{{.Number}}" counts from 1, id: "{{.Index}}" from 0`
