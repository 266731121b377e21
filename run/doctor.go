package run

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"

	"schism/cluster"
	"schism/docker"
	"schism/scenario"
)

// Finding is the result of one check of Examine.
type Finding struct {
	Name string
	Seen string // describes what is there
	Err  error  // why it cannot be used; nil if it can
	// Without says what does not work without it, and Cure says how to fix it. Err may say how to fix
	// it instead.
	Without, Cure string
}

// Diagnosis lists what works on this machine and what does not.
type Diagnosis struct {
	Findings []Finding
	Usable   []string // names of the runtimes that can run a cluster now
}

// Examine checks this machine. It starts no cluster, and leaves nothing behind.
func Examine(ctx context.Context) (*Diagnosis, error) {
	binary, err := ownBinary()
	if err != nil {
		return nil, err
	}
	d := new(Diagnosis)
	for _, kind := range scenario.Runtimes() {
		d.runtime(ctx, kind, binary)
	}
	for _, kind := range scenario.Systems() {
		d.Findings = append(d.Findings, d.system(ctx, kind, binary))
	}
	for _, f := range docker.Examine(ctx) {
		d.Findings = append(d.Findings, Finding(f))
	}
	compose := Finding{Name: "docker compose", Without: "a scenario cannot name a compose file"}
	compose.Seen, compose.Err = docker.ComposeVersion(ctx)
	d.Findings = append(d.Findings, compose, examineTool(ctx, Finding{
		Name: "Chromium", Without: "tests of the HTML report are skipped; runs do not need it",
		Cure: "install chromium",
	}, "--version", "chromium", "chromium-browser", "google-chrome", "chrome"))
	return d, nil
}

func (d *Diagnosis) runtime(ctx context.Context, kind scenario.RuntimeKind, binary string) {
	f := Finding{Name: "runtime " + kind.Name, Without: "no scenario can use --runtime " + kind.Name}
	r, err := kind.New(binary)
	if err == nil {
		f.Seen, err = usable(ctx, r)
	}
	if _, away := r.(cluster.Remote); away && err == nil {
		err = docker.CheckStatic(binary)
	}
	if err == nil {
		usual := scenario.Defaults()
		err = enoughFiles(r, usual.Cluster.Nodes, usual.Workload.Clients)
	}
	if err == nil && f.Seen == "" {
		f.Seen, err = freePorts()
		f.Cure = "stop programs that use many ports"
	}
	f.Err = err
	if err == nil {
		d.Usable = append(d.Usable, kind.Name)
	}
	d.Findings = append(d.Findings, f)
	if n, several := r.(networked); several {
		f := Finding{Name: "network " + kind.Name, Without: "child processes have no fixed ports, and lose no packets"}
		f.Seen, f.Err = n.DescribeNetwork()
		if f.Err == nil && r.Lacks("loss") != nil {
			f.Err = errors.New("only " + f.Seen)
		}
		d.Findings = append(d.Findings, f)
	}
}

// system says whether a system can run, without getting its image.
func (d *Diagnosis) system(ctx context.Context, kind scenario.SystemKind, binary string) Finding {
	f := Finding{Name: "system " + kind.Name, Without: "no scenario can name the system " + kind.Name}
	program := kind.New().Program(binary)
	if !program.InContainer() && len(d.Usable) > 0 {
		f.Seen = "ready"
		return f
	}
	f.Err, f.Cure = errors.New("it needs the runtime docker"), "see the runtime docker"
	if slices.Contains(d.Usable, "docker") {
		var r *docker.Runtime
		r, f.Err = docker.New(docker.Options{})
		if f.Err == nil {
			f.Seen, f.Err = r.Prepared(ctx, program)
		}
	}
	return f
}

// freePorts opens as many ports as a cluster of five nodes needs: two per node, and one for the
// proxy of each of the twenty links.
func freePorts() (seen string, err error) {
	const ports = 5*2 + 20
	var open []net.Listener
	for range ports {
		var l net.Listener
		if l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			break
		}
		open = append(open, l)
	}
	for _, l := range open {
		err = errors.Join(err, l.Close())
	}
	if err != nil {
		return "", fmt.Errorf("only %d of %d ports on 127.0.0.1 are free: %w", len(open), ports, err)
	}
	return fmt.Sprintf("%d free ports on 127.0.0.1", ports), nil
}

// examineTool asks the first installed program for its version.
func examineTool(ctx context.Context, f Finding, question string, programs ...string) Finding {
	for _, program := range programs {
		var out []byte
		out, f.Err = exec.CommandContext(ctx, program, question).Output()
		if f.Err == nil {
			f.Seen = strings.TrimSpace(string(out))
		}
		if !errors.Is(f.Err, exec.ErrNotFound) {
			break
		}
	}
	return f
}
