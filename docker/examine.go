package docker

import (
	"context"

	"github.com/containerd/errdefs"

	"schism/cluster"
	"schism/cluster/disk"
	"schism/cluster/wallclock"
)

// Feature is something that faults need in addition to an engine, and whether this machine has it.
type Feature struct {
	Name string
	Seen string // what was found; empty if Err is set
	Err  error
	// Without says what does not work without the feature, and Cure how to get it.
	Without, Cure string
}

// Examine tests whether this machine and its engine have what faults need. It changes nothing.
func Examine(ctx context.Context) []Feature {
	tool := Feature{
		Name:    "iptables",
		Without: "the containers use the one of the image " + debianImage + ", which the engine must then have",
		Cure:    "install iptables on this machine, or docker pull " + debianImage,
	}
	program, err := findIptables()
	if tool.Seen, tool.Err = program, err; err != nil {
		return []Feature{tool}
	}
	features := []Feature{tool}
	if r, err := New(Options{}); err == nil {
		if _, err := r.Available(ctx); err == nil { // without an engine, no fault needs rules
			features = append(features, r.examineKernel(ctx)...)
		}
	}
	fuse := Feature{Name: "FUSE", Seen: "works", Without: "disks cannot lose power, fill up or fail",
		Cure: "load the kernel module fuse; for the process runtime, also install fuse3, or run schism as root"}
	if fuse.Err = disk.Available(); fuse.Err != nil {
		fuse.Seen = ""
		if cluster.ContainerHere() != "" {
			fuse.Without = "this container cannot test whether disks can lose power, fill up or fail"
			fuse.Cure = "for this command, add --cap-add SYS_ADMIN --device /dev/fuse to `docker run`, and leave out -w"
		}
	}
	clocks := Feature{Name: "wall clocks", Seen: "can be changed", Without: "the fault wall-clock does not work",
		Cure: "use Linux on x86-64, and allow ptrace: set the sysctl kernel.yama.ptrace_scope to 0 or 1, " +
			"do not filter it with seccomp, and do not run schism in a debugger"}
	if clocks.Err = wallclock.Available(); clocks.Err != nil {
		clocks.Seen = ""
	}
	return append(features, fuse, clocks)
}

// Prepared says whether the engine has the image of a program, or what the first run does to get
// it. It builds and pulls nothing.
func (r *Runtime) Prepared(ctx context.Context, p cluster.Program) (state string, err error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	image, missing := p.Image, "the first run pulls its image "+p.Image
	if p.Build != nil {
		files, err := folder(p.Build)
		if err != nil {
			return "", err
		}
		if image, err = contentName(systemImages, files); err != nil {
			return "", err
		}
		missing = "the first run builds its image"
		if _, err := r.engine.ImageInspect(ctx, debianImage); errdefs.IsNotFound(err) {
			missing += " from " + debianImage + ", which needs a registry or docker/debian.sh"
		}
	}
	_, compiled := p.Module.Compiled(r.architecture(ctx))
	_, err = r.engine.ImageInspect(ctx, image)
	switch {
	case err == nil || compiled:
		return "ready", nil
	case errdefs.IsNotFound(err):
		return missing, nil
	}
	return "", err
}
