package pack

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/docker/go-units"
	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"

	"schism/history"
)

// needed are the files of this machine that a scenario needs, with their places in a pack.
type needed struct {
	scenario []byte            // with paths in the pack
	files    map[string]string // name in the pack → path
	moved    map[string]string // path of a file or folder → name in the pack
	without  *patternmatcher.PatternMatcher
	with     map[string]bool // the real paths that --with names, and whether each is in the pack
	size     int64
	warnings []string
	err      error // the first one
}

// These limit what a scenario brings. A folder may turn out to be a whole home directory.
const mostBytes, mostFiles = 500_000_000, 10_000

func newNeeded(o Options) (*needed, error) {
	patterns, err := patternmatcher.New(o.Without)
	if err != nil {
		return nil, fmt.Errorf("--without: %w", err)
	}
	n := &needed{files: make(map[string]string), moved: make(map[string]string), with: make(map[string]bool),
		without: patterns}
	for _, name := range o.With {
		file, _ := filepath.Abs(name)
		real, _ := filepath.EvalSymlinks(file) // add reports what it cannot read
		n.with[cmp.Or(real, file)] = false
	}
	return n, nil
}

func (n *needed) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(n.warnings, text) {
		n.warnings = append(n.warnings, text)
	}
}

// place puts a file or a folder into a folder of the pack, and returns its name there.
func (n *needed) place(from, folder string) string {
	if name, ok := n.moved[from]; ok {
		return name
	}
	name := path.Join(folder, filepath.Base(from))
	for i := 2; slices.Contains(slices.Collect(maps.Values(n.moved)), name); i++ {
		name = path.Join(folder, fmt.Sprint(i), filepath.Base(from))
	}
	n.moved[from] = name
	n.add(from, name)
	return name
}

// placeTogether puts files that name each other by relative paths below a folder of the pack. The
// scenario names the first ones. The others are only a guess, so they must not be private. It
// returns where base is then.
func (n *needed) placeTogether(base string, named, guessed []string, folder string) string {
	files, ignored := slices.Clone(named), make(map[string]map[string]bool)
	for _, file := range guessed {
		in := filepath.Dir(file)
		if ignored[in] == nil {
			ignored[in] = gitIgnores(in)
		}
		if !slices.Contains(files, file) && !n.leavesOut(file, filepath.Base(file), ignored[in]) {
			files = append(files, file)
		}
	}
	top := base
	inPack := func(file string) (string, bool) {
		inside, err := filepath.Rel(top, file)
		return path.Join(folder, filepath.ToSlash(inside)), err == nil && filepath.IsLocal(inside)
	}
	for _, file := range files {
		for _, inside := inPack(file); !inside && top != filepath.Dir(top); _, inside = inPack(file) {
			top = filepath.Dir(top)
		}
	}
	n.moved[top] = folder
	slices.Sort(files)
	for _, file := range slices.Backward(files) { // a file that is named comes before the search of its folder
		name, _ := inPack(file)
		n.add(file, name)
	}
	name, _ := inPack(base)
	below := func(file string) bool { return strings.HasPrefix(file, name+"/") }
	if !slices.ContainsFunc(slices.Collect(maps.Keys(n.files)), below) {
		n.files[name+"/.keep"] = os.DevNull // the folder must be there
	}
	return name
}

// add adds a file, or the files below a folder that are not private.
func (n *needed) add(from, name string) {
	if n.err != nil {
		return
	}
	real, err := filepath.EvalSymlinks(from)
	if left, _ := n.without.MatchesOrParentMatches(name); left {
		n.warn("%s is left out, as you asked: the recipient needs one to run the scenario", name)
		return
	}
	if err != nil {
		n.err = fmt.Errorf("the scenario needs a file that cannot be read: %w; put it back, or add --without %s", err, name)
		return
	}
	ignored, byGit := dockerignore(real), gitIgnores(real)
	n.err = filepath.WalkDir(real, func(file string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		inside, _ := filepath.Rel(real, file)
		name := path.Join(name, filepath.ToSlash(inside))
		left, _ := n.without.MatchesOrParentMatches(name)
		switch {
		case file != real && e.IsDir() && (left || isGenerated(file)):
			return fs.SkipDir
		case file != real && e.IsDir() && !ignored(inside) && n.leavesOut(file, name, byGit):
			return fs.SkipDir
		case left || e.IsDir() || file != real && ignored(inside):
			return nil
		case !e.Type().IsRegular():
			n.warn("%s is a link or a special file, so it is not in the pack", name)
			return nil
		case file != real && n.files[name] == "" && n.leavesOut(file, name, byGit):
			return nil
		}
		info, err := e.Info()
		if err != nil || n.files[name] != "" {
			return err
		}
		if n.files[name], n.size = file, n.size+info.Size(); n.size > mostBytes || len(n.files) > mostFiles {
			return fmt.Errorf("the scenario needs more than %s or %d files, such as %s: leave some out with --without",
				units.HumanSize(mostBytes), mostFiles, name)
		}
		return nil
	})
}

// isGenerated reports whether a folder is a repository, what a package manager or a compiler made,
// or a store of runs.
func isGenerated(folder string) bool {
	runs, _ := filepath.Glob(filepath.Join(folder, "*", "*", "schism.log"))
	hunts, _ := filepath.Glob(filepath.Join(folder, "*", "*", "hunt.json"))
	return slices.Contains([]string{".git", "node_modules", "__pycache__"}, filepath.Base(folder)) ||
		len(runs)+len(hunts) > 0 || exists(history.RunDir(folder).History())
}

// dockerignore returns whether a build from a folder does not see a file.
func dockerignore(folder string) func(name string) bool {
	var patterns []string
	if file, err := os.Open(filepath.Join(folder, ".dockerignore")); err == nil {
		defer file.Close()
		patterns, _ = ignorefile.ReadAll(file) // with a broken one, nothing was built
	}
	return func(name string) bool {
		ignored, _ := patternmatcher.MatchesOrParentMatches(name, patterns)
		return ignored && name != ".dockerignore" && !strings.HasPrefix(name, "Dockerfile")
	}
}

// copyNeeded copies the scenario and its files. It cannot change those, so it warns of what they
// give away.
func (p *Pack) copyNeeded(n *needed) error {
	errs := []error{os.WriteFile(p.dir.Scenario(), n.scenario, 0o644)}
	if bytes.Contains(n.scenario, []byte("PRIVATE KEY-----")) {
		p.Warnings = append(p.Warnings, `scenario.yaml has a private key: write "${KEY}" in its place, and run it again`)
	}
	for _, name := range slices.Sorted(maps.Keys(n.files)) {
		errs = append(errs, p.copyFile(name, n.files[name]))
		if why := whyPrivate(n.files[name]); why != "" {
			p.Warnings = append(p.Warnings, name+" may have passwords or keys, because "+why+
				": look at it before you send the pack")
		} else if mayBeSecret().MatchString(name) {
			p.Warnings = append(p.Warnings, name+" may have passwords or keys: look at it before you send the pack")
		}
	}
	return cmp.Or(errs...)
}

func (p *Pack) copyFile(name, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	p.modes[name] = info.Mode().Perm() // servers refuse a key that others may read
	return p.create(name, func(out io.Writer) error {
		_, err := io.Copy(out, in)
		return err
	})
}
