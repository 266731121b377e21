package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// program is a Go package with the versions of its modules, or else a program on the PATH.
type program struct {
	Package, Tags, Path string
	Modules             []string
}

var errMissing = errors.New("this machine lacks")

// prepare copies the system's folder, and links its programs into the copy.
func (s *system) prepare(ctx context.Context, into string) error {
	for name, version := range s.Debian {
		has, _ := exec.Command("dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", name).Output()
		if !strings.HasPrefix(string(has), "installed "+version) {
			return fmt.Errorf("%w the Debian package %s %s", errMissing, name, version)
		}
	}
	if err := errors.Join(os.RemoveAll(into), os.CopyFS(into, os.DirFS(s.dir))); err != nil {
		return err
	}
	if s.Findings != "" {
		if err := os.CopyFS(into, os.DirFS(filepath.Join(s.dir, s.Findings))); err != nil {
			return err
		}
	}
	for name, p := range s.Programs {
		path, err := p.provide(ctx, name, into)
		if err == nil {
			err = os.Symlink(path, filepath.Join(into, name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// provide returns the path of the program. It builds one that is not in the cache.
func (p program) provide(ctx context.Context, name, dir string) (string, error) {
	if p.Path != "" {
		path, err := exec.LookPath(name)
		if err != nil {
			return "", fmt.Errorf("%w the program %s on the PATH: %s", errMissing, name, p.Path)
		}
		return path, nil
	}
	source, key := "", fmt.Sprint(p)
	if strings.HasPrefix(p.Package, "./") {
		source, p.Package = filepath.Join(dir, p.Package), "."
		key += digest(source)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	path := filepath.Join(cache, "schism", "yardstick", fmt.Sprintf("%x", sha256.Sum256([]byte(key)))[:16], name)
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	fmt.Fprintln(os.Stderr, "building", name)
	module, err := os.MkdirTemp("", "yardstick")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(module)
	if source != "" {
		err = os.CopyFS(module, os.DirFS(source))
	}
	if err = errors.Join(err, os.WriteFile(filepath.Join(module, "go.mod"), []byte(p.goMod()), 0o644)); err != nil {
		return "", err
	}
	err = goTool(ctx, module, "build", "-mod=mod", "-trimpath", "-tags", p.Tags, "-o", path+".new", p.Package)
	if err != nil {
		return "", err
	}
	return path, os.Rename(path+".new", path)
}

// goMod replaces each module with its version, so that no other module can ask for a later one.
func (p program) goMod() string {
	text := "module yardstick\ngo 1.27.0\n"
	for _, module := range p.Modules {
		module = strings.Replace(module, "@", " ", 1)
		old, instead, replaced := strings.Cut(module, "=")
		if !replaced {
			old, instead = strings.Fields(module)[0], module
			text += "require " + module + "\n"
		}
		text += "replace " + old + " => " + instead + "\n"
	}
	return text
}

func goTool(ctx context.Context, dir string, args ...string) error {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

// digest changes with the content of a file, or of the files below a folder.
func digest(root string) string {
	sum := sha256.New()
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path) // a later step reports an unreadable file
		_, err := sum.Write(text)
		return err
	})
	return fmt.Sprintf("%x", sum.Sum(nil)[:8])
}
