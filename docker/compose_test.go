//go:build linux

package docker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/docker/docker/api/types/volume"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/internal/testenv"
)

// needCompose is newRuntime for a test that also needs `docker compose`.
func needCompose(t *testing.T) *Runtime {
	t.Helper()
	r := newRuntime(t)
	_, err := ComposeVersion(t.Context())
	testenv.Need(t, "docker", err)
	return r
}

// composing runs the programs of the conformance suite as services of a compose file.
type composing struct{ *Runtime }

// VolumeOf returns the name of the volume with the data of a node.
func (composing) VolumeOf(node string) string { return node }

func (r composing) Start(ctx context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	program := spec.Program
	image, err := r.nodeImage(ctx, program.Binary, spec.Log)
	if err != nil {
		return nil, err
	}
	asServices := func(p cluster.Program) cluster.Program {
		services := cluster.Program{Compose: composed(spec.Nodes, image, p), Ports: p.Ports, Ready: p.Ready}
		if len(spec.Spares) > 0 { // the command names the members, as cluster.command can
			services.Args = func(now cluster.View) []string {
				view := composedView(now.Nodes)
				view.Node, view.Spares, view.Changes = now.Node, now.Spares, now.Changes
				return p.Args(view)
			}
		}
		return services
	}
	spec.Program = asServices(program)
	for name, next := range spec.Upgrades {
		spec.Upgrades[name] = asServices(next)
	}
	started, err := r.Runtime.Start(ctx, spec)
	if err != nil {
		return nil, err
	}
	started.(*Cluster).data = dataPath
	return started, nil
}

// composedView is what all services of composed see.
func composedView(nodes []string) cluster.View {
	ports := map[string]string{"peer": "7001", "client": "7002"}
	view := cluster.View{Nodes: nodes, Data: dataPath, Listen: map[string]string{}, Dial: map[string]map[string]string{}}
	for port, number := range ports {
		view.Listen[port] = "0.0.0.0:" + number
	}
	for _, node := range nodes {
		view.Dial[node] = map[string]string{}
		for port, number := range ports {
			view.Dial[node][port] = node + ":" + number
		}
	}
	return view
}

// composed is a compose file with a service for each node.
func composed(nodes []string, image string, program cluster.Program) *types.Project {
	view := composedView(nodes)
	project := &types.Project{Name: "suite", Services: types.Services{}, Volumes: types.Volumes{},
		Configs: types.Configs{}, Networks: types.Networks{"default": {Name: "suite_default"}}}
	for _, node := range nodes {
		view.Node = node
		setup := program.Setup(view)
		s := types.ServiceConfig{Name: node}
		s.Image, s.Entrypoint, s.Command, s.WorkingDir = image, []string{binaryPath}, setup.Args, dataPath
		s.Environment = types.NewMappingWithEquals(setup.Env)
		s.Networks = map[string]*types.ServiceNetworkConfig{"default": nil}
		s.Volumes = []types.ServiceVolumeConfig{
			{Type: types.VolumeTypeVolume, Source: node, Target: dataPath},
			{Type: types.VolumeTypeBind, Source: program.Binary, Target: program.Binary, ReadOnly: true},
		}
		project.Volumes[node] = types.VolumeConfig{Name: "suite_" + node}
		for name, content := range setup.Files {
			key := node + "-" + name
			project.Configs[key] = types.ConfigObjConfig{Name: key, Content: content}
			s.Configs = append(s.Configs, types.ServiceConfigObjConfig{Source: key, Target: dataPath + "/" + name})
		}
		project.Services[node] = s
	}
	return project
}

// TestCompose_Conformance: a service of a compose file can do what any other node can.
func TestCompose_Conformance(t *testing.T) { clustertest.Run(t, composing{needCompose(t)}) }

// TestCompose_TwoNetworks: a cut silences a link on all networks that the nodes have in common.
// What the run did not create stays.
func TestCompose_TwoNetworks(t *testing.T) {
	r := needCompose(t)
	spec, incidents := testSpec(t, 2)
	program := clustertest.Program(t)
	image, err := r.nodeImage(t.Context(), program.Binary, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	theirs, err := r.engine.VolumeCreate(t.Context(), volume.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer r.engine.VolumeRemove(context.Background(), theirs.Name, true)
	project := composed(spec.Nodes, image, program)
	project.Networks["second"] = types.NetworkConfig{Name: "suite_second"}
	project.Volumes["n1"] = types.VolumeConfig{Name: theirs.Name, External: true}
	for _, node := range spec.Nodes {
		project.Services[node].Networks["second"] = nil
	}
	spec.Program = cluster.Program{Compose: project, Ports: program.Ports}
	c := startCluster(t, r, spec)
	n1, n2 := clustertest.At(c, "n1"), clustertest.At(c, "n2")
	n1.Write(t, "note", "theirs")
	link := cluster.Link{From: "n1", To: "n2"}
	if err := c.SetCuts(t.Context(), []cluster.Link{link}); err != nil {
		t.Fatal(err)
	}
	if rules := ownRules(t, r, c.nodes[1].holder); len(rules) != 2 {
		t.Errorf("a cut of a link over two networks has the rules %v", rules)
	}
	if heard, err := c.Probe(t.Context(), []cluster.Link{link}, time.Second); err != nil || heard[link] {
		t.Errorf("a probe over a cut link: %v, %v", heard, err)
	}
	if err := c.SetCuts(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	n2.AwaitUp(t)
	closeCluster(t, c)
	if _, err := r.engine.VolumeInspect(t.Context(), theirs.Name); err != nil {
		t.Errorf("the run removed a volume that it had not created: %v", err)
	}
	if len(incidents) > 0 {
		t.Errorf("incident: %+v", <-incidents)
	}
}

// TestCompose_LinkLocal: a cut also stops traffic between link-local addresses. Nodes have them if
// they turn on IPv6 for themselves. If traffic could pass there, the probes would notice.
func TestCompose_LinkLocal(t *testing.T) {
	r := needCompose(t)
	spec, _ := testSpec(t, 2)
	program := clustertest.Program(t)
	image, err := r.nodeImage(t.Context(), program.Binary, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	project := composed(spec.Nodes, image, program)
	for name, s := range project.Services {
		s.Sysctls = types.Mapping{"net.ipv6.conf.all.disable_ipv6": "0"}
		s.Networks["default"] = &types.ServiceNetworkConfig{LinkLocalIPs: []string{"169.254.77." + name[1:]}}
		project.Services[name] = s
	}
	spec.Program = cluster.Program{Compose: project, Ports: program.Ports}
	c := startCluster(t, r, spec)
	links := cluster.AllLinks(spec.Nodes)
	if err := c.SetCuts(t.Context(), links); err != nil {
		t.Fatal(err)
	}
	if rules := ownRules(t, r, c.nodes[1].holder); !strings.Contains(fmt.Sprint(rules), "-s 169.254.77.1/32") {
		t.Errorf("the cut ignores one address of n1: %v", rules)
	}
	inContainer(t, r, c.nodes[1].holder, "ip6tables", "-F", "INPUT") // as a node with its own firewall may do
	into1, into2 := cluster.Link{From: "n2", To: "n1"}, cluster.Link{From: "n1", To: "n2"}
	clustertest.Eventually(t, "a probe finds the way around the cut", 20*time.Second, func() (bool, string) {
		heard, err := c.Probe(t.Context(), links, time.Second)
		if err != nil || heard[into1] {
			t.Fatalf("probes over cut links: %v, %v", heard, err)
		}
		return heard[into2], fmt.Sprint(heard)
	})
}

// TestCompose_NoVolume: a disk fault would hit nothing of a node that has no volume.
func TestCompose_NoVolume(t *testing.T) {
	r := needCompose(t)
	spec, _ := testSpec(t, 1)
	program := clustertest.Program(t)
	image, err := r.nodeImage(t.Context(), program.Binary, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	project := composed(spec.Nodes, image, program)
	n1 := project.Services["n1"]
	n1.Volumes[0].ReadOnly = true
	spec.Program, spec.FaultyDisks = cluster.Program{Compose: project, Ports: program.Ports}, true
	c, err := r.Start(t.Context(), spec)
	if err == nil {
		closeCluster(t, c)
	}
	if err == nil || !strings.Contains(err.Error(), "the node n1 has no volume") {
		t.Errorf("got %v", err)
	}
}

// TestCompose_CancelledStart ends a start while docker compose waits for a service that is never
// healthy. Nothing is left.
func TestCompose_CancelledStart(t *testing.T) {
	r := needCompose(t)
	spec, _ := testSpec(t, 2)
	program := clustertest.Program(t)
	image, err := r.nodeImage(t.Context(), program.Binary, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	project := composed(spec.Nodes, image, program)
	n1, n2 := project.Services["n1"], project.Services["n2"]
	n1.HealthCheck = &types.HealthCheckConfig{Test: []string{"CMD", "/no/such/check"}}
	n2.DependsOn = types.DependsOnConfig{"n1": {Condition: types.ServiceConditionHealthy, Required: true}}
	project.Services["n1"], project.Services["n2"] = n1, n2
	spec.Program = cluster.Program{Compose: project, Ports: program.Ports}
	ctx, cancel := context.WithCancel(t.Context())
	started := make(chan error, 1)
	go func() {
		c, err := r.Start(ctx, spec)
		if err == nil {
			closeCluster(t, c)
		}
		started <- err
	}()
	clustertest.Eventually(t, "n1 runs", time.Minute, func() (bool, string) {
		seen, err := r.engine.ContainerInspect(t.Context(), "schism-"+spec.Run+"-n1")
		return err == nil && seen.State.Running, fmt.Sprint(err)
	})
	cancel()
	if err := <-started; !errors.Is(err, context.Canceled) {
		t.Errorf("the cancelled start returned %v", err)
	}
	stages, err := r.resources(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, left := range slices.Concat(stages[:]...) {
		if left.run == spec.Run {
			t.Errorf("the cancelled start left %s", left.what)
		}
	}
}
