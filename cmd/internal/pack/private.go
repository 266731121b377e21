package pack

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"schism/internal/lazy"
	"schism/internal/secrets"
	"schism/scenario"
)

// This file decides which files are private. A pack has such a file only if the scenario or --with
// names it, and then with a warning.

var (
	// login matches the names of files in which tools keep logins.
	login = lazy.Regexp(`(?i)(^|/)(\.(env|envrc|netrc|npmrc|pypirc|pgpass|my\.cnf|git-credentials|erlang\.cookie|` +
		`htpasswd|aws|ssh|kube|docker|gnupg)|\.env\.[^/]*|[^/]*(kubeconfig|keyfile|\.(jks|keystore|p12|pfx|keytab)))$`)
	// mayBeSecret matches other names that are only worth a warning, because sources have them too.
	mayBeSecret = lazy.Regexp(`(?i)(^|[./_-])(env|key|secrets?|passwords?|credentials|id_\w+)($|[./_-])`)
)

// whyPrivate says why others should not get a file or a folder; "" if nothing shows that.
func whyPrivate(file string) string {
	info, err := os.Stat(file)
	switch {
	case err != nil: // the copy reports it
	case login().MatchString(filepath.ToSlash(file)):
		return "tools keep logins there"
	case info.Mode()&0o044 == 0:
		return "only its owner may read it"
	case info.Mode().IsRegular() && hasSecret(file):
		return "it has a private key, or the value of a variable of the scenario"
	}
	return ""
}

// hasSecret looks only at texts. Many programs have the words of a key, or a version, in their
// code.
func hasSecret(file string) bool {
	text, err := scenario.ReadFile(file, longestSource)
	return err == nil && !slices.Contains(text, 0) && secrets.In(string(text))
}

// leavesOut reports whether a file or a folder stays out of the pack because it is private, and
// warns of that. ignored has what git ignores.
func (n *needed) leavesOut(file, name string, ignored map[string]bool) bool {
	real, _ := filepath.EvalSymlinks(file)
	if _, asked := n.with[real]; asked {
		n.with[real] = true
		return false
	}
	why := whyPrivate(file)
	if ignored[file] {
		why = "git ignores it"
	}
	if why == "" {
		return false
	}
	n.warn("%s is left out, because %s: if the scenario needs it, add --with %s", name, why, file)
	return true
}

// gitIgnores returns the paths of the files and folders in a folder that git ignores. It omits
// those that a Dockerfile there names: what a build has made is mostly ignored, and needed.
func gitIgnores(folder string) map[string]bool {
	git := exec.Command("git", "-c", "core.fsmonitor=false", "ls-files", "-z", "--others", "--ignored",
		"--exclude-standard", "--directory")
	git.Dir = folder
	listed, _ := git.Output() // there may be no git, or no repository
	dockerfile, _ := fs.ReadFile(os.DirFS(folder), "Dockerfile")
	copied, ignored := pathWord().FindAllString(string(dockerfile), -1), make(map[string]bool)
	for name := range strings.SplitSeq(string(listed), "\x00") {
		name = filepath.Clean(name)
		names := func(word string) bool { return strings.HasPrefix(filepath.Clean(word)+"/", name+"/") }
		ignored[filepath.Join(folder, name)] = !slices.ContainsFunc(copied, names)
	}
	return ignored
}
