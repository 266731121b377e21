package netns

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"
)

func TestWithCure(t *testing.T) {
	const refused = "create a bridge: operation not permitted"
	for _, c := range []struct {
		err, setting string
		uid          int
		want         string
	}{
		{refused, "1\n", 1000, "run `sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`"},
		{refused, "0\n", 1000, "`--privileged`"},
		{refused, "1\n", 0, "`--privileged`"},
		{"nsenter is missing", "1\n", 1000, "nsenter is missing"},
	} {
		settings := fstest.MapFS{"kernel/apparmor_restrict_unprivileged_userns": {Data: []byte(c.setting)}}
		if got := withCure(errors.New(c.err), c.uid, settings); !strings.HasSuffix(got.Error(), c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
