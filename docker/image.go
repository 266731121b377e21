package docker

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"
	"golang.org/x/sync/semaphore"

	"schism/cluster"
	"schism/internal/executable"
	"schism/internal/pending"
)

// Where things are inside the images.
const (
	binaryPath = "/schism" // the node's binary, and in a holder the agent
	dataPath   = "/data"   // the node's volume, unless the program says where
)

// file is one entry of an image.
type file struct {
	path  string // inside the image, absolute
	from  string // on this machine, or in the folder; empty: data or link
	in    fs.FS  // the folder; nil: none
	data  []byte
	link  string // target of a symbolic link
	isDir bool
}

// withFolders adds the folders of the files. A rootless engine would make them so that only a
// privileged program can enter.
func withFolders(files []file) []file {
	all := slices.Clone(files)
	for _, f := range files {
		for folder := path.Dir(f.path); folder != "/"; folder = path.Dir(folder) {
			all = append(all, file{path: folder, isDir: true})
		}
	}
	return all
}

// writeTar writes the files in the order of their paths and without times or owners, so that the
// same content is the same tar. A path may be there twice, as programs share libraries: it is
// written once.
func writeTar(w io.Writer, files []file) error {
	files = withFolders(files)
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.path, b.path) })
	files = slices.CompactFunc(files, func(a, b file) bool { return a.path == b.path })
	out := tar.NewWriter(w)
	for _, f := range files {
		if err := f.write(out); err != nil {
			return fmt.Errorf("image entry %s: %w", f.path, err)
		}
	}
	return out.Close()
}

func (f file) write(out *tar.Writer) error {
	name := strings.TrimPrefix(path.Clean(f.path), "/")
	switch {
	case f.isDir:
		return out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: name + "/", Mode: 0o755})
	case f.link != "":
		return out.WriteHeader(&tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: f.link, Mode: 0o777})
	case f.from == "":
		if err := out.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(f.data))}); err != nil {
			return err
		}
		_, err := out.Write(f.data)
		return err
	}
	in, mode, err := f.open()
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	if mode == 0 {
		mode = int64(info.Mode().Perm())
	}
	if err := out.WriteHeader(&tar.Header{Name: name, Mode: mode, Size: info.Size()}); err != nil {
		return err
	}
	_, err = io.CopyN(out, in, info.Size())
	return err
}

// open returns the content. The mode is 0 if the file keeps its own.
func (f file) open() (in fs.File, mode int64, err error) {
	if f.in != nil {
		in, err = f.in.Open(f.from)
		return in, 0, err
	}
	in, err = os.Open(f.from)
	return in, 0o755, err
}

// folder returns the files in the folder of a Dockerfile, except those that its .dockerignore
// excludes, and schism's own runs. Symbolic links are replaced by the files that they point to.
func folder(in fs.FS) (files []file, err error) {
	ignored, err := dockerignore(in)
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(in, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if out, err := ignored.MatchesOrParentMatches(name); err != nil || out && name != "Dockerfile" {
			if err == nil && entry.IsDir() && !ignored.Exclusions() {
				return fs.SkipDir
			}
			return err
		}
		if entry.IsDir() && holdsRuns(in, name) {
			return fs.SkipDir
		}
		files = append(files, file{path: "/" + name, from: name, in: in, isDir: entry.IsDir()})
		return nil
	})
	return files, err
}

// holdsRuns reports whether a folder of a store has runs, suites or hunts. With `build: .`, each of
// them would change the image.
func holdsRuns(in fs.FS, folder string) bool {
	entries, _ := fs.ReadDir(in, folder) // the walk reports an error
	isLink := func(e fs.DirEntry) bool { return e.Name() == "latest" && e.Type() == fs.ModeSymlink }
	return slices.ContainsFunc(entries, isLink) && slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		_, err := time.Parse("20060102T150405.000Z", e.Name())
		return err == nil
	})
}

// dockerignore reads which files a build does not need.
func dockerignore(in fs.FS) (*patternmatcher.PatternMatcher, error) {
	var patterns []string
	file, err := in.Open(".dockerignore")
	if err == nil {
		defer file.Close()
		patterns, err = ignorefile.ReadAll(file)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return patternmatcher.New(patterns)
}

// contentName names the image that has exactly these files.
func contentName(repository string, files []file) (string, error) {
	digest := sha256.New()
	err := writeTar(digest, files)
	return repository + ":" + hex.EncodeToString(digest.Sum(nil))[:12], err
}

// ensureImage returns the name of an image with the files in it, made now if the engine has none of
// that content. With a Dockerfile among the files it is built, else the files are all of it.
func (r *Runtime) ensureImage(
	ctx context.Context, repository string, files []file, log func(string, ...any),
) (string, error) {
	name, err := contentName(repository, files)
	if err != nil {
		return "", err
	}
	unlock, err := lockImage(ctx, name)
	if err != nil {
		return "", fmt.Errorf("cannot build image %s: %w", name, err)
	}
	defer unlock()
	_, err = r.engine.ImageInspect(ctx, name)
	if err == nil {
		return name, nil
	}
	if !errdefs.IsNotFound(err) {
		return "", fmt.Errorf("cannot look for image %s: %w", name, err)
	}
	ctx, done := pending.For(ctx, "the build of the image "+name)
	defer done()
	began := time.Now()
	reader, writer := io.Pipe()
	go func() { writer.CloseWithError(writeTar(writer, files)) }()
	defer reader.Close()
	makeIt := r.importImage
	if slices.ContainsFunc(files, func(f file) bool { return f.path == "/Dockerfile" }) {
		makeIt = r.buildImage
	}
	if err := makeIt(ctx, name, reader); err != nil {
		return "", fmt.Errorf("cannot build image %s: %w", name, err)
	}
	log("image %s built in %.1f s", name, time.Since(began).Seconds())
	return name, nil
}

var imageLocks sync.Map // a semaphore for each name

// lockImage lets one run at a time build an image. Runs side by side mostly need the same image,
// and the engine would install its packages for each of them.
func lockImage(ctx context.Context, name string) (unlock func(), err error) {
	entry, _ := imageLocks.LoadOrStore(name, semaphore.NewWeighted(1))
	lock := entry.(*semaphore.Weighted)
	if !lock.TryAcquire(1) {
		ctx, done := pending.For(ctx, "the build of the image "+name)
		defer done()
		err = lock.Acquire(ctx, 1)
	}
	return func() { lock.Release(1) }, err
}

// imageOf finds the image of a program, or makes one for a binary.
func (r *Runtime) imageOf(ctx context.Context, p cluster.Program, log func(string, ...any)) (string, error) {
	switch {
	case p.Binary != "":
		tools, err := toolFiles(ctx, p.Tools)
		if err != nil {
			return "", err
		}
		if library := executable.LineLibrary(p.Binary); library != "" {
			tools = append(tools, file{path: library, from: library})
		}
		return r.nodeImage(ctx, p.Binary, log, tools...)
	case p.Build != nil:
		files, err := folder(p.Build)
		if err != nil {
			return "", fmt.Errorf("cannot read the folder of the Dockerfile: %w", err)
		}
		return r.ensureImage(ctx, systemImages, files, log)
	case p.Module != cluster.Module{}:
		return r.moduleImage(ctx, p.Image, p.Module, log)
	}
	return p.Image, r.pullIfMissing(ctx, p.Image, log)
}

// chooseImages finds the images of the nodes and of their upgrades, and where their data lie.
func (c *Cluster) chooseImages(ctx context.Context) (err error) {
	c.images, c.data = make(map[string]string), dataPath
	for name, program := range c.spec.Programs() {
		if c.images[name], err = c.runtime.imageOf(ctx, program, c.spec.Log); err != nil {
			return err
		}
	}
	program := c.spec.Program
	if program.Binary != "" {
		return nil
	}
	seen, err := c.runtime.engine.ImageInspect(ctx, c.images[""])
	if err != nil {
		return fmt.Errorf("cannot inspect image %s: %w", c.images[""], err)
	}
	if program.Data != "" {
		c.data = program.Data
	} else if seen.Config != nil && len(seen.Config.Volumes) == 1 {
		for c.data = range seen.Config.Volumes {
		}
	}
	return nil
}

const systemImages = "schism/system" // those built from a Dockerfile

// ExposedPorts returns the TCP ports that an image declares, in ascending order. There are none if
// the engine does not have the image, or if there is no engine.
func (r *Runtime) ExposedPorts(ctx context.Context, image string) []int {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	seen, err := r.engine.ImageInspect(ctx, image)
	if err != nil || seen.Config == nil {
		return nil
	}
	var ports []int
	for port := range seen.Config.ExposedPorts {
		if number, protocol, _ := strings.Cut(string(port), "/"); protocol != "udp" {
			if n, err := strconv.Atoi(number); err == nil {
				ports = append(ports, n)
			}
		}
	}
	slices.Sort(ports)
	return ports
}

// moduleImage returns the image itself if the engine has it or can pull it, else one with the
// compiled program. A program that an earlier run has compiled saves the attempt to pull.
func (r *Runtime) moduleImage(
	ctx context.Context, image string, m cluster.Module, log func(string, ...any),
) (string, error) {
	architecture := r.architecture(ctx)
	binary, compiled := m.Compiled(architecture)
	if _, err := r.engine.ImageInspect(ctx, image); err == nil || !compiled {
		pullErr := r.pullIfMissing(ctx, image, log)
		if pullErr == nil {
			return image, nil
		}
		log("%v", pullErr)
		if binary, err = m.Compile(ctx, architecture, log); err != nil {
			return "", errors.Join(pullErr, err)
		}
	}
	return r.nodeImage(ctx, binary, log, file{path: "/usr/local/bin/" + m.Command, link: binaryPath})
}

// nodeImage holds the program with its shared libraries, and nothing else but more.
func (r *Runtime) nodeImage(
	ctx context.Context, binary string, log func(string, ...any), more ...file,
) (string, error) {
	binary, err := r.forEngine(ctx, binary, log)
	if err != nil {
		return "", err
	}
	files, err := programFiles(ctx, binary)
	if err != nil {
		return "", err
	}
	return r.ensureImage(ctx, "schism/node", append(append(files, more...),
		file{path: dataPath, isDir: true},
		file{path: "/tmp", isDir: true},
	), log)
}

// holderImage holds the agent and iptables: this machine's own, since no registry can be counted
// on, or else Debian's.
func (r *Runtime) holderImage(ctx context.Context, log func(string, ...any)) (string, error) {
	binary, err := r.forEngine(ctx, r.options.AgentBinary, log)
	if err != nil {
		return "", err
	}
	agent, err := programFiles(ctx, binary)
	if err != nil {
		return "", err
	}
	iptables, err := hostIptables(ctx)
	if err == nil && binary == r.options.AgentBinary {
		return r.ensureImage(ctx, "schism/holder", append(iptables, agent...), log)
	}
	name, debianErr := r.ensureImage(ctx, "schism/holder", debianHolder(binary), log)
	if debianErr != nil {
		return "", fmt.Errorf("the containers need iptables, but there is none: %w; "+
			"install iptables on this machine, or run docker pull %s",
			errors.Join(err, debianErr), debianImage)
	}
	return name, nil
}

const debianImage = "debian:bookworm-slim"

// debianHolder leaves out the agent's libraries: they would replace those that Debian's iptables
// needs, and Debian's serve the agent as well.
func debianHolder(agent string) []file {
	dockerfile := "FROM " + debianImage + "\n" +
		"RUN apt-get update && apt-get install -y --no-install-recommends iptables && rm -rf /var/lib/apt/lists/*\n" +
		"COPY schism " + binaryPath + "\n"
	return []file{{path: "/Dockerfile", data: []byte(dockerfile)}, {path: "/schism", from: agent}}
}
