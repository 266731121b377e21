package docker

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/cluster"
)

// fakeSSH replaces the command ssh with a script. The function returns its last arguments.
func fakeSSH(t *testing.T, script string) func() string {
	t.Helper()
	ssh := filepath.Join(t.TempDir(), "ssh")
	if err := os.WriteFile(ssh, []byte("#!/bin/sh\necho \"$*\" >\"$0.args\"\n"+script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", filepath.Dir(ssh))
	return func() string {
		args, _ := os.ReadFile(ssh + ".args")
		return string(args)
	}
}

func TestSSH_LoginFails(t *testing.T) {
	args := fakeSSH(t, "echo Host key verification failed >&2; exit 255")
	t.Setenv("DOCKER_HOST", "ssh://me@far:2222/run/my.sock")
	r, err := New(Options{})
	if err == nil {
		_, err = r.Available(t.Context())
	}
	if err == nil || !strings.Contains(err.Error(), "Host key verification failed") {
		t.Errorf("got %v", err)
	}
	if !strings.Contains(args(), "ssh://me@far:2222 echo && exec docker --host 'unix:///run/my.sock' system") {
		t.Errorf("ssh got %s", args())
	}
}

func TestSSH_Tunnel(t *testing.T) {
	args := fakeSSH(t, "echo; read line")
	c := newCluster(&Runtime{remote: overSSH("ssh://far").remote}, cluster.Spec{Nodes: []string{"n1"}})
	defer c.end()
	c.nodes[0].published = map[int]string{firstPort: "127.0.0.1:1"}
	if err := c.tunnel(t.Context()); err != nil {
		t.Fatal(err)
	}
	if want := "-L " + c.nodes[0].published[firstPort] + ":127.0.0.1:1 "; !strings.Contains(args(), want) {
		t.Errorf("ssh got %s, want %s", args(), want)
	}
}

func TestSSH_Mounts(t *testing.T) {
	for kind, refused := range map[string]bool{types.VolumeTypeBind: true, types.VolumeTypeVolume: false} {
		var db types.ServiceConfig
		db.Volumes = []types.ServiceVolumeConfig{{Type: kind}}
		project := &types.Project{Services: types.Services{"db": db}}
		if err := overSSH("ssh://far").remote.checkMounts(project); (err != nil) != refused {
			t.Errorf("%s: %v", kind, err)
		}
	}
}
