package docker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"

	"schism/cluster/mesh"
)

// kernelRules are rules like those that faults set, by the part of the kernel that they need.
var kernelRules = []struct{ name, without, match, target string }{
	{"filter rules", "links cannot be cut", "", "DROP"},
	{"xt_statistic", "the fault loss does not work", "-m statistic --mode random --probability 0.5", "DROP"},
	{"xt_hashlimit", "the fault rate-limit does not work",
		"-m hashlimit --hashlimit-above 1000b/s --hashlimit-burst 3000b --hashlimit-name schism-doctor", "DROP"},
	{"xt_NFQUEUE", "the faults delay, corrupt, disconnect and late-data do not work", "",
		"NFQUEUE --queue-num 1 --queue-bypass"},
}

// errRule means that iptables ran, and could not set a rule.
var errRule = errors.New("iptables fails")

// examineKernel sets rules where a run does: in a container of the engine. A namespace of this
// machine would not do, because users may have no rights in it, and the engine may run elsewhere.
func (r *Runtime) examineKernel(ctx context.Context) (features []Feature) {
	untested := func(err error) []Feature {
		return []Feature{{Name: "kernel", Err: fmt.Errorf("it cannot be tested: %w", err),
			Without: "a run may stop at a fault that does not work here", Cure: "try `schism run every-fault`"}}
	}
	name, err := r.iptablesImage(ctx)
	if err != nil {
		return untested(err)
	}
	defer func() {
		ctx, cancel := toTheEnd(ctx)
		defer cancel()
		_, _ = r.engine.ImageRemove(ctx, name, image.RemoveOptions{}) // else `schism clean` removes it
	}()
	var matches, target string
	for _, rule := range kernelRules {
		matches, target = matches+" "+rule.match, rule.target
	}
	together := r.tryRule(ctx, name, matches+" -j "+target) // usually, one container is enough
	for _, rule := range kernelRules {
		f := Feature{Name: "kernel: " + rule.name, Err: together, Without: rule.without,
			Cure: "load the kernel module of this name on the engine's machine, as root, with modprobe"}
		if errors.Is(together, errRule) {
			f.Err = r.tryRule(ctx, name, rule.match+" -j "+rule.target)
		}
		if f.Err == nil {
			f.Seen = "works"
		} else if !errors.Is(f.Err, errRule) {
			return untested(f.Err)
		}
		features = append(features, f)
	}
	return features
}

// iptablesImage makes an image with this machine's iptables. No other process uses its name.
func (r *Runtime) iptablesImage(ctx context.Context) (string, error) {
	if architecture := r.architecture(ctx); !native(architecture) {
		return "", fmt.Errorf("the iptables of this machine does not run on linux/%s", architecture)
	}
	files, err := hostIptables(ctx)
	if err != nil {
		return "", err
	}
	return r.ensureImage(ctx, "schism/doctor", append(files, file{path: "/stamp", data: []byte(rand.Text())}),
		func(string, ...any) {})
}

// tryRule sets a rule in a container without a network.
func (r *Runtime) tryRule(ctx context.Context, image, rule string) (err error) {
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	config := &container.Config{Image: image, Cmd: strings.Fields("/sbin/iptables -A INPUT " + rule)}
	host := &container.HostConfig{NetworkMode: "none", LogConfig: boundedLog,
		CapDrop: []string{"ALL"}, CapAdd: []string{"NET_ADMIN", "NET_RAW"}}
	created, err := r.engine.ContainerCreate(ctx, config, host, nil, nil, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.removeContainer(ctx, created.ID)) }()
	if err := r.engine.ContainerStart(ctx, created.ID, container.StartOptions{}); err != nil {
		return err
	}
	exits, errs := r.engine.ContainerWait(ctx, created.ID, container.WaitConditionNotRunning)
	select {
	case err := <-errs:
		return err
	case exit := <-exits:
		if exit.StatusCode == 0 {
			return nil
		}
	}
	var said mesh.Tail
	if err := r.copyLog(ctx, created.ID, false, &said, "all"); err != nil {
		return err
	}
	line, _, _ := strings.Cut(strings.TrimSpace(said.String()), "\n")
	return fmt.Errorf("%w with %s: %s", errRule, strings.TrimSpace(rule), line)
}
