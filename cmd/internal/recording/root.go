package recording

import (
	"archive/tar"
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/cavaliergopher/cpio"
	"github.com/docker/go-units"
)

// mostBytes limits the files of a machine, which it holds in its memory twice while it boots.
const mostBytes = 1 << 30

// root writes the file system of a machine, as the archive that Linux unpacks when it boots.
type root struct {
	out   *cpio.Writer
	has   map[string]bool
	links map[string]string // their targets
	size  int64
	err   error // the first one
}

func newRoot(out io.Writer) *root {
	return &root{out: cpio.NewWriter(out), has: map[string]bool{"/": true}, links: make(map[string]string)}
}

// resolve returns a path without the links that the machine has so far.
func (r *root) resolve(name string) string {
	const mostLinks = 40
	at, rest := "/", strings.Split(name, "/")
	for followed := 0; len(rest) > 0; {
		next := path.Join(at, rest[0])
		target, isLink := r.links[next]
		if rest = rest[1:]; !isLink || followed == mostLinks {
			at = next
			continue
		}
		if followed++; path.IsAbs(target) {
			at = "/"
		}
		rest = append(strings.Split(target, "/"), rest...)
	}
	return at
}

// put adds a file, a folder or a link, unless the machine has one with that name.
func (r *root) put(h cpio.Header, content io.Reader) {
	folder := r.resolve(path.Dir(h.Name))
	name := path.Join(folder, path.Base(h.Name))
	if r.err != nil || r.has[name] {
		return
	}
	r.put(cpio.Header{Name: folder, Mode: cpio.TypeDir | 0o755}, nil)
	if h.Linkname != "" {
		r.links[name], h.Size, content = h.Linkname, int64(len(h.Linkname)), strings.NewReader(h.Linkname)
	}
	if r.has[name], r.size = true, r.size+h.Size; r.size > mostBytes {
		r.err = fmt.Errorf("the files of the machine exceed %s at %s: name smaller folders, or a smaller image",
			units.BytesSize(mostBytes), name)
		return
	}
	h.Name = name[1:]
	if r.err = r.out.WriteHeader(&h); r.err == nil && content != nil {
		_, r.err = io.CopyN(r.out, content, h.Size)
	}
}

func (r *root) putText(name string, content []byte) {
	r.put(cpio.Header{Name: name, Mode: cpio.TypeReg | 0o644, Size: int64(len(content))}, bytes.NewReader(content))
}

func (r *root) putLink(name, target string) {
	r.put(cpio.Header{Name: name, Mode: cpio.TypeSymlink | 0o777, Linkname: target}, nil)
}

// putAs adds a file, a folder or a link of the host, without what it has or leads to.
func (r *root) putAs(name, from string) {
	info, err := os.Lstat(from)
	if err != nil {
		r.err = errors.Join(r.err, err)
		return
	}
	target, _ := os.Readlink(from) // only a link has one
	about, err := tar.FileInfoHeader(info, target)
	if err != nil {
		return // a socket
	}
	var content io.Reader
	if info.Mode().IsRegular() {
		file, err := os.Open(from)
		if err != nil {
			return // a child process could not read it either
		}
		defer file.Close()
		content = file
	}
	r.putEntry(name, about, content)
}

func (r *root) putEntry(name string, about *tar.Header, content io.Reader) {
	// Python compares the time of a source with that in its compiled form.
	h := cpio.Header{Name: name, Mode: cpio.FileMode(about.Mode & 0o7777), Uid: about.Uid, Guid: about.Gid,
		ModTime: time.Unix(max(0, about.ModTime.Unix()), 0)}
	switch about.Typeflag {
	case tar.TypeDir:
		h.Mode, content = h.Mode|cpio.TypeDir, nil
	case tar.TypeReg:
		h.Mode, h.Size = h.Mode|cpio.TypeReg, about.Size
	case tar.TypeSymlink:
		h.Mode, h.Linkname = h.Mode|cpio.TypeSymlink, about.Linkname
	case tar.TypeLink:
		h.Mode, h.Linkname = h.Mode|cpio.TypeSymlink, path.Join("/", about.Linkname)
	default:
		return
	}
	r.put(h, content)
}

// putImage adds the files of a container image, and returns its environment.
func (r *root) putImage(ctx context.Context, image string) (env []string, err error) {
	docker := func(ctx context.Context, out io.Writer, args ...string) error {
		var complaint strings.Builder
		cmd := exec.CommandContext(ctx, "docker", args...)
		cmd.Stdout, cmd.Stderr = out, &complaint
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("--image %s: docker %s: %w: %s", image, args[0], err, strings.TrimSpace(complaint.String()))
		}
		return nil
	}
	var created, variables strings.Builder
	if err := docker(ctx, &created, "create", "--entrypoint", "none", "--", image); err != nil {
		return nil, err
	}
	id := strings.TrimSpace(created.String())
	defer func() { err = errors.Join(err, docker(context.WithoutCancel(ctx), nil, "rm", "--volumes", id)) }()
	if err := docker(ctx, &variables, "inspect", "--format", `{{range .Config.Env}}{{println .}}{{end}}`, id); err != nil {
		return nil, err
	}
	exported, export := io.Pipe()
	defer exported.Close()
	go func() { export.CloseWithError(docker(ctx, export, "export", id)) }()
	for files := tar.NewReader(exported); r.err == nil; {
		about, err := files.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		if top, _, _ := strings.Cut(about.Name, "/"); top != "dev" && top != ".dockerenv" {
			r.putEntry("/"+path.Clean(about.Name), about, files)
		}
	}
	return strings.FieldsFunc(variables.String(), func(c rune) bool { return c == '\n' }), r.err
}

// unpackRoot writes the files of a machine into a folder, for a debugger. Its links stay inside.
func unpackRoot(archive, folder string) error {
	in, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer in.Close()
	into, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer into.Close()
	for files := cpio.NewReader(bufio.NewReader(in)); ; {
		h, err := files.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
		case h.Mode.IsDir():
			err = into.MkdirAll(h.Name, 0o755)
		case h.Linkname != "":
			from, to := path.Dir("/"+h.Name), h.Linkname
			if !path.IsAbs(to) {
				to = path.Join(from, to)
			}
			to, _ = filepath.Rel(from, to) // both are absolute
			err = into.Symlink(to, h.Name)
		default:
			var content []byte
			if content, err = io.ReadAll(files); err == nil {
				err = into.WriteFile(h.Name, content, fs.FileMode(0o644))
			}
		}
		if err != nil {
			return fmt.Errorf("unpack the files of the machine: %w", err)
		}
	}
}
