package docker

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"runtime"
	"slices"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/mount"
	"github.com/docker/docker/api/types/volume"

	"schism/cluster"
	"schism/cluster/netagent"
)

// A disk that can fail is a FUSE file system that the agent serves and mounts in its own container.
// The node must see it before its program starts. So the agent mounts it below a volume that the
// engine shares between its own mount namespace and the agent's. Then the engine sees the disk as
// well, and the node's volumes are directories on it. The engine unmounts everything when it
// removes the containers.

const fuseDevice = "/dev/fuse"

// checkFUSE refuses a rootless engine whose user may not open the device: neither may its agents.
func (r *Runtime) checkFUSE(ctx context.Context, device string) error {
	if runtime.GOOS != "linux" || r.remote != nil || cluster.ContainerHere() != "" || !r.rootless(ctx) {
		return nil // the engine is root, or sees other devices than this process
	}
	file, err := os.OpenFile(device, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("disk faults on a rootless engine need FUSE for its user: %w; get access to this device, "+
			"or use an engine that runs as root", err)
	}
	return file.Close()
}

// prepareDisk gives the holder what its agent needs to mount the disk.
func (n *node) prepareDisk(ctx context.Context, holder *container.HostConfig) error {
	shared, err := n.createVolume(ctx, n.cluster.name("")+"_disk_"+n.name, roleDisk,
		map[string]string{"type": "tmpfs", "device": "tmpfs", "o": "shared"}) // Podman takes a size for a quota
	if err != nil {
		return err
	}
	n.disk = shared.Name
	holder.Mounts = append(holder.Mounts,
		mount.Mount{Type: mount.TypeVolume, Target: netagent.DiskFolder},               // removed with the container
		mount.Mount{Type: mount.TypeVolume, Source: shared.Name, Target: "/disk/kept"}, // makes the engine mount it
		mount.Mount{Type: mount.TypeBind, Source: shared.Mountpoint, Target: path.Dir(netagent.DiskPoint),
			BindOptions: &mount.BindOptions{Propagation: mount.PropagationRShared}},
	)
	holder.Devices = []container.DeviceMapping{
		{PathOnHost: fuseDevice, PathInContainer: fuseDevice, CgroupPermissions: "rwm"}}
	// The files on the disk belong to the users of the program.
	holder.CapAdd = append(holder.CapAdd, "SYS_ADMIN", "CHOWN", "FOWNER", "FSETID", "MKNOD")
	return nil
}

// mountDisk mounts the disk, and creates volumes on it: their names by folder. The engine fills an
// empty volume with the files of the image, as usual.
func (n *node) mountDisk(ctx context.Context, volumes map[string]string) error {
	folders := slices.Collect(maps.Keys(volumes))
	if _, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.MountDisk, Folders: folders}); err != nil {
		return err
	}
	shared, err := n.cluster.runtime.engine.VolumeInspect(ctx, n.disk)
	if err != nil {
		return err
	}
	data := path.Join(shared.Mountpoint, path.Base(netagent.DiskPoint), "data")
	for folder, name := range volumes {
		_, err := n.createVolume(ctx, name, "",
			map[string]string{"type": "none", "device": path.Join(data, folder), "o": "bind"})
		if err != nil {
			return err
		}
	}
	return nil
}

// mountVolumes makes Podman mount the volumes of a new node, and fill them with the files of its
// image, before the disk is saved. It does so only when it sets the container up, as for attaching.
func (n *node) mountVolumes(ctx context.Context) error {
	if !n.cluster.spec.FaultyDisks || !n.cluster.runtime.podman.Load() {
		return nil
	}
	stream, err := n.cluster.attachContainer(ctx, n.container, false)
	if err != nil {
		return fmt.Errorf("cannot mount its volumes: %w", err)
	}
	stream.Close()
	return nil
}

// saveDisk makes what the node begins with survive a power loss, such as the files of its image.
func (n *node) saveDisk(ctx context.Context) error {
	_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.SaveDisk})
	return err
}

func (n *node) createVolume(
	ctx context.Context, name, role string, options map[string]string,
) (volume.Volume, error) {
	ctx, cancel := toTheEnd(ctx)
	defer cancel()
	created, err := n.cluster.runtime.engine.VolumeCreate(ctx, volume.CreateOptions{
		Name: name, Driver: "local", DriverOpts: options, Labels: n.cluster.labels(n.name, role)})
	if err != nil {
		return created, fmt.Errorf("cannot create volume %s: %w", name, err)
	}
	return created, nil
}

// ChangeDisk implements cluster.Cluster.
func (c *Cluster) ChangeDisk(ctx context.Context, name string, change cluster.DiskChange) (did string, err error) {
	err = c.whileStopped(name, func(n *node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.ChangeDisk, DiskChange: change})
		did = answer.Did
		return err
	})
	return did, err
}
