package history

import (
	"cmp"
	"strings"
)

// Tested identifies the software that some nodes ran.
type Tested struct {
	Nodes  []string `json:"nodes"`
	System string   `json:"system,omitempty"` // as the scenario names it
	Name   string   `json:"name"`             // of the binary or image, without a folder
	Digest string   `json:"digest,omitempty"` // of the binary or image: "sha256:…"
	// Version is what the scenario states or the system reports, or else what its binary or image says
	// about its source.
	Version string `json:"version,omitempty"`
	// Upgrade is its name in the scenario; empty: the nodes started with it.
	Upgrade string `json:"upgrade,omitempty"`
}

// Label returns "etcd", or "ovsdb-server (node.sh)" if the scenario names the system otherwise.
func (t Tested) Label() string {
	if t.System == "" || t.Name == "" || t.System == t.Name {
		return cmp.Or(t.System, t.Name)
	}
	return t.System + " (" + t.Name + ")"
}

// String returns "n1 n2 n3: etcd, 3.5.21, sha256:…".
func (t Tested) String() string {
	text := strings.Join(t.Nodes, " ") + ": " + t.Label()
	for _, part := range []string{t.Version, t.Digest} {
		if part != "" {
			text += ", " + part
		}
	}
	if t.Upgrade != "" {
		text += " (upgrade " + t.Upgrade + ")"
	}
	return PlainLine(text)
}
