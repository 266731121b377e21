package docker

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/docker/docker/client"
	"github.com/docker/docker/pkg/homedir"
	"github.com/docker/go-connections/tlsconfig"
)

// choice is the engine that the command docker would use, and why.
type choice struct {
	// context is the name of the docker context that names the engine; empty: the environment does.
	context string
	options []client.Opt
	remote  *remote // nil: the engine is not reached over ssh
}

// chosenEngine follows the rules of the command docker: DOCKER_HOST, then DOCKER_CONTEXT, then
// `docker context use`. If none of them names an engine, it looks at the usual sockets.
func chosenEngine() (choice, error) {
	folder := cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(homedir.Get(), ".docker"))
	name := os.Getenv("DOCKER_CONTEXT")
	if name == "" {
		var config struct {
			CurrentContext string `json:"currentContext"`
		}
		text, err := os.ReadFile(filepath.Join(folder, "config.json"))
		if err == nil { // without this file, docker uses its default, too
			_ = json.Unmarshal(text, &config)
		}
		name = config.CurrentContext
	}
	if host := os.Getenv(client.EnvOverrideHost); strings.HasPrefix(host, "ssh://") {
		return overSSH(host), nil
	} else if host != "" {
		return choice{options: []client.Opt{client.FromEnv}}, nil
	} else if name == "" || name == "default" {
		return choice{options: []client.Opt{client.FromEnv, client.WithHost(firstListening(usualSockets()))}}, nil
	}
	chosen, err := readContext(filepath.Join(folder, "contexts"), name)
	if err != nil {
		return choice{}, fmt.Errorf("the docker context %s cannot be used: %w; change it with `docker context use`",
			name, err)
	}
	chosen.context, chosen.options = name, append(chosen.options, client.WithVersionFromEnv())
	return chosen, nil
}

// usualSockets are those of Docker, rootless Docker, rootless Podman and Podman.
func usualSockets() []string {
	own := cmp.Or(os.Getenv("XDG_RUNTIME_DIR"), fmt.Sprintf("/run/user/%d", os.Getuid()))
	return []string{"/var/run/docker.sock", filepath.Join(own, "docker.sock"), filepath.Join(own, "podman/podman.sock"),
		"/run/podman/podman.sock"}
}

// firstListening returns the address of the first socket that accepts this user, or else Docker's.
func firstListening(sockets []string) string {
	for _, socket := range sockets {
		if conn, err := net.DialTimeout("unix", socket, answerTime); err == nil {
			conn.Close()
			return "unix://" + socket
		}
	}
	return client.DefaultDockerHost
}

// readContext reads a context from the folder in which docker keeps all of them.
func readContext(contexts, name string) (choice, error) {
	id := fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
	path := filepath.Join(contexts, "meta", id, "meta.json")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return choice{}, errors.New("it does not exist")
	}
	if err != nil {
		return choice{}, err
	}
	var about struct {
		Endpoints map[string]struct {
			Host          string
			SkipTLSVerify bool
		}
	}
	if err := json.Unmarshal(text, &about); err != nil {
		return choice{}, fmt.Errorf("%s: %w", path, err)
	}
	engine := about.Endpoints["docker"]
	switch {
	case engine.Host == "":
		return choice{}, fmt.Errorf("%s names no engine", path)
	case strings.HasPrefix(engine.Host, "ssh://"):
		return overSSH(engine.Host), nil
	}
	secrets := tlsconfig.Options{InsecureSkipVerify: engine.SkipTLSVerify, ExclusiveRootPools: true}
	secure := engine.SkipTLSVerify
	for file, field := range map[string]*string{
		"ca.pem": &secrets.CAFile, "cert.pem": &secrets.CertFile, "key.pem": &secrets.KeyFile,
	} {
		file = filepath.Join(contexts, "tls", id, "docker", file)
		if _, err := os.Stat(file); err == nil {
			*field, secure = file, true
		}
	}
	if !secure {
		return choice{options: []client.Opt{client.WithHost(engine.Host)}}, nil
	}
	config, err := tlsconfig.Client(secrets)
	if err != nil {
		return choice{}, err
	}
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: config}, CheckRedirect: client.CheckRedirect}
	return choice{options: []client.Opt{client.WithHTTPClient(web), client.WithHost(engine.Host)}}, nil
}

// environment makes the command docker use the same engine.
func (r *Runtime) environment() []string {
	if r.context != "" {
		return []string{client.EnvOverrideHost + "=", "DOCKER_CONTEXT=" + r.context}
	}
	return []string{client.EnvOverrideHost + "=" + r.host(), "DOCKER_CONTEXT="}
}

// address says where the engine is, and who chose it.
func (r *Runtime) address() string {
	switch {
	case r.context != "":
		return r.host() + " (docker context " + r.context + ")"
	case os.Getenv(client.EnvOverrideHost) != "":
		return r.host() + " (DOCKER_HOST)"
	}
	return r.host()
}

// host is the address of the engine in the form of DOCKER_HOST.
func (r *Runtime) host() string {
	if r.remote != nil {
		return r.remote.address
	}
	return r.engine.DaemonHost()
}
