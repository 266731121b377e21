package recording

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/cluster/process"
	"schism/cmd/internal/recording/guest"
	"schism/configs/strictyaml"
	"schism/internal/executable"
	"schism/scenario"
)

// inherited are the variables of the host that the machine gets beside those of the scenario.
var inherited = []string{"CLASSPATH", "HOME", "JAVA_HOME", "LD_LIBRARY_PATH", "NODE_PATH", "PYTHONPATH", "USER"}

// prepare writes the files that all machines for a scenario share into the recorder's folder.
func (r *Recorder) prepare(ctx context.Context, s *scenario.Scenario, o Options) error {
	kernel, err := FindKernel()
	if err != nil {
		return fmt.Errorf("%w; `schism doctor` prints the command that gets a kernel", err)
	}
	r.shared = map[string]string{kernelFile: kernel.Image, rootFile: filepath.Join(r.work, rootFile)}
	for _, name := range []string{firmwareFile, loaderFile} {
		if r.shared[name], err = findFirmware(ctx, name); err != nil {
			return err
		}
	}
	modules, err := kernel.load(ctx, modulesFor(s))
	if err != nil {
		return err
	}
	return create(r.shared[rootFile], func(file io.Writer) error {
		out := bufio.NewWriter(file)
		g := &gatherer{root: newRoot(out), ctx: ctx, seen: make(map[string]bool)}
		for i, m := range modules {
			g.putText(fmt.Sprintf("%s/%02d-%s", guest.Modules, i, m.name), m.code)
		}
		if err := r.fill(g, s, o); err != nil {
			return err
		}
		r.manifest.Taken = slices.Sorted(slices.Values(g.taken))
		return cmp.Or(g.err, ctx.Err(), g.out.Close(), out.Flush())
	})
}

func modulesFor(s *scenario.Scenario) []string {
	names := slices.Clone(socketModules)
	for _, one := range s.Combinations() {
		if one.Nemesis.OnDisk() {
			names = append(names, diskModules...)
		}
		if one.Fit(process.Runtime{Agent: guest.Program}).(process.Runtime).Network != process.Proxies {
			names = append(names, networkModules...)
		}
	}
	return names
}

// fill puts all files into the machine, and sets the environment of its job. The first file with a
// name stays, so an image comes before the host.
func (r *Recorder) fill(g *gatherer, s *scenario.Scenario, o Options) (err error) {
	job := &r.job
	g.putText("/etc/hosts", []byte("127.0.0.1 localhost\n::1 localhost\n"))
	var search []string
	if o.Image != "" {
		if job.Env, err = g.putImage(g.ctx, o.Image); err != nil {
			return err
		}
		for _, variable := range job.Env {
			if folders, ok := strings.CutPrefix(variable, "PATH="); ok {
				search = filepath.SplitList(folders)
			}
		}
		search = append(search, "/usr/bin", "/bin")
	}
	ofImage := maps.Clone(g.has)
	g.inImage = func(program string) bool {
		return path.IsAbs(program) && ofImage[g.resolve(program)] ||
			slices.ContainsFunc(search, func(folder string) bool { return ofImage[g.resolve(path.Join(folder, program))] })
	}
	r.ofImage = g.inImage
	g.putText("/etc/passwd",
		fmt.Appendf(nil, "root:x:0:0::/root:/bin/sh\nuser:x:%d:%d::/tmp:/bin/sh\n", job.UID, job.GID))
	g.putText("/etc/group", fmt.Appendf(nil, "root:x:0:\nuser:x:%d:\n", job.GID))
	g.putLink("/etc/mtab", "/proc/self/mounts") // else fusermount3 wants to write it
	g.file("/etc/ld.so.cache")
	g.file(job.Dir)
	g.file(os.Getenv("HOME"))
	g.putAs(guest.Program, o.Binary)
	g.program("/bin/sh")
	g.program("nsenter")
	if library, _ := executable.Stdbuf(); library != "" {
		g.program("stdbuf")
		g.file(library)
	}
	g.mounter()
	g.libraries(o.Binary)
	for _, one := range s.Combinations() {
		text, err := one.Encode()
		var document yaml.Node
		if err = cmp.Or(err, yaml.Unmarshal(text, &document)); err != nil {
			return err
		}
		g.scenario(document.Content[0], "", job.Dir)
		for _, file := range one.RequestFiles() {
			g.take(file)
		}
		r.manifest.Variables = append(r.manifest.Variables, strictyaml.Variables(string(text))...)
	}
	for _, name := range o.With {
		if err := g.with(name); err != nil {
			return err
		}
	}
	g.imports()
	slices.Sort(r.manifest.Variables)
	r.manifest.Variables = slices.Compact(r.manifest.Variables)
	job.Env = slices.DeleteFunc(job.Env, func(variable string) bool { return strings.HasPrefix(variable, "PATH=") })
	for _, name := range slices.Concat(r.manifest.Variables, inherited) {
		if value, set := os.LookupEnv(name); set && name != "PATH" {
			job.Env = append(job.Env, name+"="+value)
		}
	}
	search = slices.Concat([]string{guest.Bin}, search, []string{os.Getenv("PATH")})
	job.Env = append(job.Env, "PATH="+strings.Join(search, ":"))
	return nil
}
