package docker

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/docker/docker/api/types/network"
)

// fitted returns a user's compose file for this run. All that it makes has the run's name and
// labels, no host port is taken, and each node lives in the network and the process namespace of
// its holder. The networks and the holders are there before.
func (c *Cluster) fitted(project *types.Project) *types.Project {
	// A copy: other runs may use the project at the same time.
	fitted, _ := project.WithServicesTransform( // no transformation fails
		func(_ string, s types.ServiceConfig) (types.ServiceConfig, error) {
			return c.fitService(s), nil
		})
	fitted.Name, fitted.Extensions = c.name(""), nil
	shareImages(project.Services, fitted.Services)
	for key := range fitted.Networks {
		fitted.Networks[key] = types.NetworkConfig{Name: c.name(key), External: true}
	}
	for key, volume := range fitted.Volumes {
		if volume.External || volume.Name != project.Name+"_"+key {
			// The user's own, which the scenario allows. An external volume is never removed or made anew.
			fitted.Volumes[key] = types.VolumeConfig{Name: volume.Name, External: true}
			continue
		}
		volume.Name, volume.Labels = c.name(key), withLabels(volume.Labels, c.labels("", ""))
		fitted.Volumes[key] = volume
	}
	return fitted
}

// shareImages builds each image only once, also if several services have the same `build`. Services
// that use the image of another one by its name get the new name.
func shareImages(original, fitted types.Services) {
	builds, names := make(map[string]bool), make(map[string]string)
	for name, s := range original {
		if s.Build != nil {
			names[s.Image] = fitted[name].Image
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fitted)) {
		s := fitted[name]
		switch renamed, ok := names[s.Image]; {
		case s.Build == nil && ok && s.Image != "":
			s.Image = renamed
		case s.Build != nil && builds[s.Image]:
			s.Build = nil
		case s.Build != nil:
			builds[s.Image] = true
		}
		fitted[name] = s
	}
}

func (c *Cluster) fitService(s types.ServiceConfig) types.ServiceConfig {
	aliases := []string{c.name(s.Name)} // for links, which use the names of containers
	if s.ContainerName != "" {
		aliases = append(aliases, s.ContainerName)
	}
	s.ContainerName = ""
	if s.GetScale() == 1 {
		s.ContainerName = c.name(s.Name)
	}
	s.Ports, s.ExternalLinks, s.Develop = nil, nil, nil
	for _, spare := range c.spec.Spares { // it would start too
		delete(s.DependsOn, spare)
	}
	s.Volumes = slices.DeleteFunc(slices.Clone(s.Volumes), c.copied)
	for _, mode := range []*string{&s.NetworkMode, &s.Pid} {
		if other, ok := strings.CutPrefix(*mode, types.ServicePrefix); ok && c.isNode(other) {
			*mode = types.ContainerPrefix + c.holderName(other)
		}
	}
	if s.Build != nil {
		// The user's own tag stays as it is. This one is the same for all runs and services that build
		// the same.
		s.Build.Tags, s.Build.Labels = nil, withLabels(s.Build.Labels, map[string]string{labelImage: "image"})
		recipe, _ := json.Marshal(s.Build) // strings and maps of them
		digest := sha256.Sum256(recipe)
		s.Image, s.PullPolicy = "schism/compose:"+hex.EncodeToString(digest[:])[:12], ""
	}
	if !c.isNode(s.Name) {
		s.Labels = withLabels(s.Labels, c.labels("", ""))
		for key, settings := range s.Networks {
			if settings == nil {
				settings = new(types.ServiceNetworkConfig)
			}
			settings.Aliases, settings.Ipv6Address = append(settings.Aliases, aliases...), ""
			s.Networks[key] = settings
		}
		return s
	}
	s.Labels = withLabels(s.Labels, c.labels(s.Name, roleNode))
	s.NetworkMode = types.ContainerPrefix + c.holderName(s.Name)
	s.Pid = s.NetworkMode
	// A node that the engine starts again by itself would undo a kill.
	s.Restart = types.RestartPolicyNo
	if s.Deploy != nil {
		s.Deploy.RestartPolicy = nil
	}
	// The rest is the holder's: composeHolder.
	s.Networks, s.Links, s.Expose, s.MacAddress, s.Hostname, s.DomainName = nil, nil, nil, "", "", ""
	s.ExtraHosts, s.DNS, s.DNSOpts, s.DNSSearch = nil, nil, nil, nil
	maps.DeleteFunc(s.Sysctls, func(name, _ string) bool { return ofNetwork(name) })
	return s
}

// composeHolder is the holder of a service: the names and addresses that its container would have.
func (c *Cluster) composeHolder(n *node) holderSetup {
	s := c.spec.Program.Compose.Services[n.name]
	h := holderSetup{hostname: s.Hostname, domain: s.DomainName}
	h.ownProfile = s.Privileged || slices.ContainsFunc(s.SecurityOpt, func(option string) bool {
		return strings.HasPrefix(option, "apparmor")
	})
	h.host.DNS, h.host.DNSOptions, h.host.DNSSearch = s.DNS, s.DNSOpts, s.DNSSearch
	h.host.ExtraHosts = s.ExtraHosts.AsList(":")
	h.host.Sysctls = maps.Clone(s.Sysctls)
	maps.DeleteFunc(h.host.Sysctls, func(name, _ string) bool { return !ofNetwork(name) })
	for _, key := range s.NetworksByPriority() {
		settings := &network.EndpointSettings{Aliases: []string{n.name, c.name(n.name)}, MacAddress: s.MacAddress}
		if s.ContainerName != "" {
			settings.Aliases = append(settings.Aliases, s.ContainerName)
		}
		for _, link := range s.Links { // "db2" or "db2:database"; the former is an alias anyway
			if strings.Contains(link, ":") {
				settings.Links = append(settings.Links, link)
			}
		}
		if own := s.Networks[key]; own != nil {
			settings.Aliases = append(settings.Aliases, own.Aliases...)
			settings.IPAMConfig = &network.EndpointIPAMConfig{IPv4Address: own.Ipv4Address, LinkLocalIPs: own.LinkLocalIPs}
			settings.DriverOpts = own.DriverOpts
		}
		h.networks = append(h.networks, endpoint{c.name(key), settings})
	}
	return h
}

// createComposeNetwork creates a network of the compose file. The user's own stack may be running,
// and two networks cannot have one subnet. So the run takes another subnet then, unless services
// have fixed addresses.
func (c *Cluster) createComposeNetwork(ctx context.Context, key string) error {
	options := composeNetwork(c.spec.Program.Compose.Networks[key])
	err := c.createNetwork(ctx, c.name(key), options)
	if err == nil || !strings.Contains(err.Error(), "overlaps") {
		return err
	}
	for name, s := range c.spec.Program.Compose.Services {
		if n := s.Networks[key]; n != nil && n.Ipv4Address != "" {
			return fmt.Errorf("%w: another stack uses the subnet of the network %s, in which %s has a fixed address: stop "+
				"that stack, or remove the addresses and the subnet from the compose file", err, key, name)
		}
	}
	c.spec.Log("another stack uses the subnet of the network %s, so this run uses another subnet", key)
	options.IPAM = nil
	return c.createNetwork(ctx, c.name(key), options)
}

// composeNetwork is a network of a compose file for one run, without its IPv6 subnets.
func composeNetwork(n types.NetworkConfig) network.CreateOptions {
	options := network.CreateOptions{Driver: n.Driver, Options: n.DriverOpts, Internal: n.Internal}
	if n.External { // the run gets one of its own
		return network.CreateOptions{}
	}
	for _, pool := range n.Ipam.Config {
		if strings.Contains(pool.Subnet, ":") {
			continue
		}
		if options.IPAM == nil {
			options.IPAM = &network.IPAM{Driver: n.Ipam.Driver, Options: n.Ipam.Options}
		}
		options.IPAM.Config = append(options.IPAM.Config, network.IPAMConfig{
			Subnet: pool.Subnet, Gateway: pool.Gateway, IPRange: pool.IPRange, AuxAddress: pool.AuxiliaryAddresses})
	}
	return options
}

// forwarders are the services that are no nodes, but on a network with several of them. If they
// pass on traffic from node to node, no cut stops it.
func (c *Cluster) forwarders() (names []string) {
	services := c.spec.Program.Compose.Services
	for name, s := range services {
		reached := 0
		for _, n := range c.spec.Nodes {
			if slices.ContainsFunc(s.NetworksByPriority(), func(key string) bool {
				_, common := services[n].Networks[key]
				return common
			}) {
				reached++
			}
		}
		if (reached > 1 || s.NetworkMode == "host") && !slices.Contains(c.spec.Nodes, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// isNode reports whether a service has a holder: the nodes do, and services that faults name.
func (c *Cluster) isNode(service string) bool {
	return slices.Contains(c.spec.Nodes, service) || slices.Contains(c.spec.Services, service)
}

// ofNetwork says whether a kernel parameter belongs to the network namespace.
func ofNetwork(sysctl string) bool { return strings.HasPrefix(sysctl, "net.") }

func withLabels(labels types.Labels, more map[string]string) types.Labels {
	all := make(types.Labels)
	maps.Copy(all, labels)
	maps.Copy(all, more)
	return all
}

// encodeProject returns a compose file in which every variable has its value.
func encodeProject(project *types.Project) ([]byte, error) {
	text, err := project.MarshalYAML()
	return bytes.ReplaceAll(text, []byte("$"), []byte("$$")), err
}
