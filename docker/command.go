package docker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/build"
	"github.com/docker/docker/api/types/image"

	"schism/cluster"
	"schism/cluster/mesh"
	"schism/internal/lazy"
	"schism/internal/pending"
)

// command runs the command docker on this engine, with these variables. Its output goes to log.
func (r *Runtime) command(ctx context.Context, env []string, stdin io.Reader, log io.Writer, args ...string) error {
	var said output
	pending.Seen(ctx, &said)
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Stdin = stdin
	cmd.Stdout = io.MultiWriter(log, &said)
	cmd.Stderr = cmd.Stdout
	cmd.Env = append(env, r.environment()...)
	cmd.SysProcAttr = apart()
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = answerTime
	// The kernel ends the command with the thread that started it.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := cmd.Run()
	if err == nil {
		return nil
	}
	lines, shown := said.lines(), 1
	if slices.Contains(args, "build") {
		shown = 16 // they have the step that failed
	}
	if text := strings.Join(lines[max(0, len(lines)-shown):], "\n    "); text != "" {
		err = errors.New(text)
	}
	return cmp.Or(context.Cause(ctx), err)
}

// output is the end of what a command has printed so far.
type output struct{ mesh.Tail }

func (o *output) lines() []string {
	plain := strings.TrimSpace(noise().ReplaceAllString(o.Tail.String(), ""))
	return strings.FieldsFunc(plain, func(r rune) bool { return r == '\n' || r == '\r' })
}

// String returns the last line.
func (o *output) String() string {
	lines := o.lines()
	return strings.Join(lines[max(0, len(lines)-1):], "")
}

// usesCommand reports whether the command docker builds and pulls images. Only it has BuildKit and
// the user's logins. Without it, the engine does what it can alone. Podman needs no help.
func (r *Runtime) usesCommand() bool {
	_, err := exec.LookPath("docker")
	return err == nil && !r.podman.Load()
}

// buildImage builds an image from a tar archive with a Dockerfile.
func (r *Runtime) buildImage(ctx context.Context, name string, content io.Reader) (err error) {
	if r.usesCommand() {
		// Another builder than the engine's own would keep the image to itself.
		err = r.command(ctx, append(os.Environ(), "BUILDX_BUILDER="), content, io.Discard,
			"build", "--force-rm", "--tag", name, "--label", labelImage+"=image", "-")
	} else {
		var answer build.ImageBuildResponse
		answer, err = r.engine.ImageBuild(ctx, content, build.ImageBuildOptions{
			Tags: []string{name}, Labels: map[string]string{labelImage: "image"}, Remove: true, ForceRemove: true})
		err = progress(answer.Body, err)
	}
	if err != nil && strings.Contains(err.Error(), "requires BuildKit") {
		return fmt.Errorf("%w; install the command docker and its plugin buildx, or set DOCKER_BUILDKIT=1 if that "+
			"command is older than version 23", err)
	}
	return err
}

func (r *Runtime) pullIfMissing(ctx context.Context, name string, log func(string, ...any)) error {
	_, err := r.engine.ImageInspect(ctx, name)
	if !errdefs.IsNotFound(err) {
		return err
	}
	log("the Docker engine has no image %s, and pulls it", name)
	ctx, done := pending.For(ctx, "the pull of the image "+name)
	defer done()
	login := "log in with `docker login`"
	if r.usesCommand() {
		err = r.command(ctx, os.Environ(), nil, io.Discard, "pull", "--", name)
	} else {
		err = progress(r.engine.ImagePull(ctx, name, image.PullOptions{}))
		login = "pull it yourself if it needs a login"
	}
	if err != nil {
		return fmt.Errorf("the Docker engine has no image %s, and cannot pull it; check the name, %s, or build it: %w",
			name, login, err)
	}
	return nil
}

// importImage makes an image of one layer: what FROM scratch and one ADD would, without a builder.
func (r *Runtime) importImage(ctx context.Context, name string, content io.Reader) error {
	return progress(r.engine.ImageImport(ctx, image.ImportSource{Source: content, SourceName: "-"}, name,
		image.ImportOptions{Changes: []string{"LABEL " + labelImage + "=image"}}))
}

// noise matches what would hide the cause of a failed build: the colour codes around its standard
// error, and the paragraph that deprecates the old builder.
var noise = lazy.Regexp(`\x1b\[[0-9;]*m|(?m)^DEPRECATED: .*\n(?: +.*\n)*`)

// progress reads the engine's output while it works. An error in it comes with status 200. It is
// returned with the last lines before it. Engines have two fields for it: `error` is deprecated.
func progress(answer io.ReadCloser, err error) error {
	if err != nil {
		return err
	}
	defer answer.Close()
	var output strings.Builder
	for in := json.NewDecoder(answer); ; {
		var line struct {
			Stream, Status, Error string
			ErrorDetail           *struct{ Message string }
		}
		err := in.Decode(&line)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("the engine's answer broke off: %w", err)
		}
		if line.ErrorDetail != nil {
			line.Error = cmp.Or(line.ErrorDetail.Message, line.Error, "the engine reports an error without a text")
		}
		if line.Error != "" {
			log := strings.NewReader(output.String())
			return fmt.Errorf("%s; the last lines of the engine's output:%s", strings.TrimSpace(line.Error),
				cluster.LastLines(log, 0, log.Size()))
		}
		output.WriteString(noise().ReplaceAllString(line.Stream, ""))
		if line.Status != "" {
			output.WriteString(line.Status + "\n")
		}
	}
}
