package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"schism/internal/pending"
)

// kubectl is the user's command for one cluster. It knows how to log in there.
type kubectl struct{ context string }

// contexts are the clusters that kubectl knows.
func contexts(ctx context.Context) ([]string, error) {
	if _, err := exec.LookPath("kubectl"); err != nil {
		return nil, errors.New("the command kubectl is missing; install it to reach a Kubernetes cluster")
	}
	out, err := kubectl{}.run(ctx, nil, "config", "get-contexts", "--output", "name")
	if err != nil {
		return nil, err
	}
	known := strings.Fields(out)
	if len(known) == 0 {
		return nil, errors.New("kubectl knows no cluster; set KUBECONFIG")
	}
	return known, nil
}

// find returns the command for a cluster. It never uses the current context of kubectl, which may
// be any cluster of the user.
func find(ctx context.Context, name string) (kubectl, error) {
	known, err := contexts(ctx)
	if err != nil {
		return kubectl{}, err
	}
	if slices.Contains(known, name) {
		return kubectl{name}, nil
	}
	wrong := "no Kubernetes cluster is named"
	if name != "" {
		wrong = fmt.Sprintf("kubectl knows no context %q", name)
	}
	return kubectl{}, fmt.Errorf("%s; add --context with one of: %s", wrong, strings.Join(known, ", "))
}

// command ignores the user's kuberc. Its defaults change what commands do: after "delete
// --interactive" kubectl deletes nothing, and reports success.
func (k kubectl) command(ctx context.Context, args ...string) *exec.Cmd {
	if k.context != "" {
		args = append([]string{"--context", k.context}, args...)
	}
	cmd := exec.CommandContext(ctx, "kubectl", args...)
	cmd.Env = append(os.Environ(), "KUBERC=off")
	return cmd
}

// object is a thing of the API server.
type object map[string]any

// add creates an object, and returns its uid.
func (k kubectl) add(ctx context.Context, o any) (uid string, err error) {
	text, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	return k.run(ctx, bytes.NewReader(text), "create", "--output", "jsonpath={.metadata.uid}", "--filename", "-")
}

// get decodes what "kubectl get" finds.
func (k kubectl) get(ctx context.Context, into any, args ...string) error {
	text, err := k.run(ctx, nil, slices.Concat([]string{"get"}, args, []string{"--output", "json"})...)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), into)
}

// run returns the standard output of a command.
func (k kubectl) run(ctx context.Context, in io.Reader, args ...string) (string, error) {
	name := "kubectl " + strings.Join(args[:min(len(args), 4)], " ")
	ctx, done := pending.For(ctx, "`"+name+"`")
	defer done()
	cmd := k.command(ctx, args...)
	var out, complaints bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in, &out, &complaints
	if err := cmd.Run(); err != nil {
		return out.String(), failed(name, err, complaints.String())
	}
	return out.String(), nil
}

func failed(command string, err error, complaints string) error {
	complaints = strings.TrimSpace(complaints)
	if complaints != "" {
		return fmt.Errorf("%s: %s", command, complaints)
	}
	return fmt.Errorf("%s: %w", command, err)
}
