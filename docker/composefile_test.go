//go:build linux

package docker

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/docker/docker/api/types/network"

	"schism/cluster"
)

const production = `name: shop
services:
  db1:
    image: db
    container_name: main
    hostname: db1.example
    extra_hosts: ["mail:192.0.2.1"]
    dns: 192.0.2.53
    links: ["db2:replica"]
    sysctls: {net.core.somaxconn: 1024, kernel.shmmax: 1}
    ports: ["5432:5432"]
    restart: always
    deploy: {restart_policy: {condition: any}}
    networks: {back: {ipv4_address: 10.9.0.5, aliases: [primary]}, front: }
  db2: {build: ., image: shop/db, networks: [back]}
  tool: {image: shop/db, networks: [front]}
  exporter: {image: exporter, network_mode: "service:db1", pid: "service:db1"}
  web: {build: ., container_name: web, ports: ["80:80"], networks: [front], volumes: ["theirs:/a", "ours:/b"]}
networks:
  back: {ipam: {config: [{subnet: 10.9.0.0/24}, {subnet: "2001:db8::/64"}]}, enable_ipv6: true}
  front: {external: true, name: shared}
volumes: {ours: , theirs: {external: true, name: production}}
`

func fittedCluster(t *testing.T) (*Cluster, *types.Project) {
	t.Helper()
	project, err := loader.LoadWithContext(t.Context(), types.ConfigDetails{WorkingDir: "/shop",
		ConfigFiles: []types.ConfigFile{{Filename: "compose.yml", Content: []byte(production)}}},
		func(o *loader.Options) { o.SetProjectName("shop", true) })
	if err != nil {
		t.Fatal(err)
	}
	spec := cluster.Spec{Run: "r1", Nodes: []string{"db1", "db2"}, Program: cluster.Program{Compose: project}}
	c := newCluster(&Runtime{label: labelRun}, spec)
	return c, c.fitted(project)
}

// TestFitted: nothing of the result touches what belongs to the user's own stack.
func TestFitted(t *testing.T) {
	c, fitted := fittedCluster(t)
	for name, s := range fitted.Services {
		if len(s.Ports) > 0 || s.ContainerName != "schism-r1-"+name || s.Labels[labelRun] != "r1" {
			t.Errorf("%s: ports %v, name %s, labels %v", name, s.Ports, s.ContainerName, s.Labels)
		}
		holder := "container:schism-r1-" + name + "-net"
		if name == "exporter" {
			holder = "container:schism-r1-db1-net"
		}
		if len(s.Networks) == 0 && s.NetworkMode != holder || name == "db1" && s.Pid != holder {
			t.Errorf("%s: network of %s, processes of %s", name, s.NetworkMode, s.Pid)
		}
	}
	db1, db2, web := fitted.Services["db1"], fitted.Services["db2"], fitted.Services["web"]
	if db1.Restart != "no" || db1.Deploy.RestartPolicy != nil {
		t.Errorf("db1 starts again by itself: %s, %v", db1.Restart, db1.Deploy.RestartPolicy)
	}
	if tool := fitted.Services["tool"]; tool.Image != db2.Image {
		t.Errorf("tool has the image %s, want that of db2, %s", tool.Image, db2.Image)
	}
	if db2.Image != web.Image || !strings.HasPrefix(web.Image, "schism/compose:") ||
		(db2.Build == nil) == (web.Build == nil) {
		t.Errorf("db2 and web build the same, but have the images %s, %s", db2.Image, web.Image)
	}
	if !slices.Contains(web.Networks["front"].Aliases, "web") {
		t.Errorf("web lost the name of its container: %v", web.Networks["front"].Aliases)
	}
	for key, want := range map[string]types.VolumeConfig{
		"theirs": {Name: "production", External: true}, "ours": {Name: "schism-r1-ours"},
	} {
		if got := fitted.Volumes[key]; got.Name != want.Name || got.External != want.External {
			t.Errorf("volume %s is %+v, want %+v", key, got, want)
		}
	}
	if got := fitted.Networks["front"].Name; got != "schism-r1-front" {
		t.Errorf("the run joins the network %s", got)
	}
	if original := c.spec.Program.Compose.Services["db1"]; original.ContainerName != "main" || len(original.Ports) != 1 {
		t.Errorf("the original was changed: %+v", original)
	}
}

// TestComposeHolder: the holder has the names and addresses that the container had.
func TestComposeHolder(t *testing.T) {
	c, fitted := fittedCluster(t)
	h := c.composeHolder(c.nodes[0])
	if h.hostname != "db1.example" || !slices.Equal(h.host.ExtraHosts, []string{"mail:192.0.2.1"}) ||
		!slices.Equal(h.host.DNS, []string{"192.0.2.53"}) || h.host.Sysctls["net.core.somaxconn"] != "1024" ||
		len(h.host.Sysctls) != 1 {
		t.Errorf("the holder is %+v", h)
	}
	if got := fitted.Services["db1"].Sysctls; len(got) != 1 || got["kernel.shmmax"] != "1" {
		t.Errorf("the node keeps the kernel parameters %v", got)
	}
	if len(h.networks) != 2 || h.networks[0].network != "schism-r1-back" {
		t.Fatalf("the holder's networks are %+v", h.networks)
	}
	back := h.networks[0].settings
	if back.IPAMConfig.IPv4Address != "10.9.0.5" || !slices.Equal(back.Links, []string{"db2:replica"}) {
		t.Errorf("the holder has the address %s and the links %v", back.IPAMConfig.IPv4Address, back.Links)
	}
	for _, alias := range []string{"db1", "main", "primary"} {
		if !slices.Contains(back.Aliases, alias) {
			t.Errorf("the holder is not called %s: %v", alias, back.Aliases)
		}
	}
	if options := composeNetwork(c.spec.Program.Compose.Networks["back"]); len(options.IPAM.Config) != 1 {
		t.Errorf("the network keeps a subnet of IPv6: %+v", options.IPAM)
	}
}

func TestForwarders(t *testing.T) {
	c, _ := fittedCluster(t)
	if got := c.forwarders(); len(got) > 0 {
		t.Errorf("%v could pass on traffic, but reach only one node", got)
	}
	c.spec.Program.Compose.Services["tool"].Networks["back"] = nil
	if got := c.forwarders(); !slices.Equal(got, []string{"tool"}) {
		t.Errorf("%v could pass on traffic from node to node, want tool", got)
	}
}

// TestCreateNetwork_NoIPv6: engines can have IPv6 on by default, or by an option of the driver.
// Only an explicit no turns it off.
func TestCreateNetwork_NoIPv6(t *testing.T) {
	var asked network.CreateRequest
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if strings.HasSuffix(r.URL.Path, "/networks/create") {
			_ = json.NewDecoder(r.Body).Decode(&asked)
			w.WriteHeader(http.StatusCreated)
		}
		_, _ = io.WriteString(w, `{"Id":"1"}`)
	}))
	defer engine.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+engine.Listener.Addr().String())
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	options := composeNetwork(types.NetworkConfig{DriverOpts: types.Options{"com.docker.network.enable_ipv6": "true"}})
	if err := newCluster(r, cluster.Spec{Run: "r1"}).createNetwork(t.Context(), "r1", options); err != nil {
		t.Fatal(err)
	}
	if asked.EnableIPv6 == nil || *asked.EnableIPv6 {
		t.Errorf("the engine may give the network IPv6: %+v", asked)
	}
}

// AppArmor lets an agent with the usual profile signal only processes that have the same one.
func TestComposeHolder_AppArmor(t *testing.T) {
	for _, c := range []struct {
		privileged bool
		option     string
		unconfined bool
	}{
		{false, "seccomp=unconfined", false},
		{true, "seccomp=unconfined", true},
		{false, "apparmor:unconfined", true},
		{false, "apparmor=database", true},
	} {
		n, requests := scriptedNode(t, map[string]string{"create": "500 enough"})
		var service types.ServiceConfig
		service.Privileged, service.SecurityOpt = c.privileged, []string{c.option}
		service.Networks = map[string]*types.ServiceNetworkConfig{"default": nil}
		n.cluster.spec.FaultyDisks = false
		n.cluster.spec.Program.Compose = &types.Project{Services: types.Services{"n1": service}}
		_ = n.cluster.startHolder(t.Context(), n, "holder", n.cluster.composeHolder(n))
		if strings.Contains(requests(), "apparmor=unconfined") != c.unconfined {
			t.Errorf("want unconfined: %t, got %s", c.unconfined, requests())
		}
	}
}
