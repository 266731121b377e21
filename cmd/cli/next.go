package cli

import (
	"fmt"
	"path/filepath"
	"strings"

	"schism/internal/lazy"
)

// next returns the commands that the user probably needs after schism init. They work as they are.
func (s *starter) next(dir string) []string {
	file := inShell(filepath.Join(dir, s.Name+".yaml"))
	if s.Found != nil && s.Found.Manifests {
		return append(s.password(dir), "schism plan "+file, "schism run "+file)
	}
	if s.System != "" || s.Driver() != "" {
		return append(s.password(dir), "schism plan "+file, "schism run "+file, "schism run "+file+" --repeat 10")
	}
	commands := s.password(dir)
	if build := s.program().build; build != "" && dir == "." {
		commands = append(commands, build)
	} else if build != "" {
		commands = append(commands, "(cd "+inShell(dir)+" && "+build+")")
	}
	return append(commands, "schism client check "+file, "schism run "+file)
}

// password returns the command that sets the variable in which the scenario expects a password.
func (s *starter) password(dir string) []string {
	if s.Found == nil || s.Found.Login.Variable == "" {
		return nil
	}
	name := s.Found.Login.Variable
	if s.Found.Manifests {
		return []string{fmt.Sprintf("read -rs %s && export %[1]s  # type the password that the pods get", name)}
	}
	config := "docker compose -f " + inShell(filepath.Join(dir, s.Compose)) + " config"
	if s.Found.Login.Interpolated {
		return []string{fmt.Sprintf(`export %s="$(%s --environment | sed -n 's/^%[1]s=//p')"`, name, config)}
	}
	return []string{fmt.Sprintf(`export %s="$(%s | sed -n 's/^ *%[1]s: //p' | head -n 1 | tr -d '"')"`, name, config)}
}

var plainWord = lazy.Regexp(`^[\w./:=@%+,-]+$`)

// inShell quotes a word for a shell, if it needs that.
func inShell(word string) string {
	if plainWord().MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
