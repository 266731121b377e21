package netns

import (
	"fmt"
	"io/fs"
	"strings"

	"schism/internal/lazy"
)

// restrictions are the settings by which distributions keep namespaces from ordinary users.
var restrictions = []struct{ setting, forbids, allows string }{
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu since 24.04
	{"kernel.unprivileged_userns_clone", "0", "1"},             // older Debian
	{"user.max_user_namespaces", "0", "15000"},
}

// refusal matches the errors with which the kernel refuses a namespace. The helper sends only
// texts.
var refusal = lazy.Regexp(`operation not permitted|permission denied|no space left on device`)

// withCure adds to a refusal how to get namespaces. settings is /proc/sys.
func withCure(err error, uid int, settings fs.FS) error {
	if !refusal().MatchString(err.Error()) {
		return err
	}
	for _, r := range restrictions {
		value, _ := fs.ReadFile(settings, strings.ReplaceAll(r.setting, ".", "/")) // not each kernel has it
		if uid != 0 && strings.TrimSpace(string(value)) == r.forbids {
			return fmt.Errorf("%w; the setting %s forbids namespaces: run `sudo sysctl -w %[2]s=%s`", err, r.setting, r.allows)
		}
	}
	return fmt.Errorf("%w; run schism as root, and in a container add `--privileged`", err)
}
