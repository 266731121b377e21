package netagent

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// processOf returns the folder in /proc of a process in a container of the pod.
func (p Pod) processOf(container string) (string, error) {
	pids, err := inPod(p.UID)
	if err != nil {
		return "", err
	}
	for _, pid := range pids {
		process := fmt.Sprintf("/proc/%d", pid)
		groups, _ := os.ReadFile(filepath.Join(process, "cgroup")) // it may have exited
		if strings.Contains(string(groups), container) {
			return process, nil
		}
	}
	return "", fmt.Errorf("this machine runs no process of container %s", container)
}

func (p Pod) install(from string, into Place) error {
	process, err := p.processOf(into.Container)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(filepath.Join(process, "root"))
	if err != nil {
		return err
	}
	defer root.Close()
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := root.Create(filepath.Join(".", into.Folder, filepath.Base(from)))
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Chmod(0o755), out.Close())
}
