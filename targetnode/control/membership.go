package control

import (
	"errors"
	"net/http"
)

// Membership lists the members of the cluster.
type Membership struct {
	Index     uint64   `json:"index"`     // of the entry that contains it; 0: the initial membership
	Committed bool     `json:"committed"` // if false, the previous membership may still return
	Members   []Member `json:"members"`
}

// Member is a node of the cluster.
type Member struct {
	Name   string `json:"name"`
	Number int    `json:"number"` // a joining node needs it in its configuration
	Addr   string `json:"addr"`
	Role   string `json:"role"`
}

// Roles of a member.
const (
	Voter   = "voter"
	Learner = "learner" // receives the log but does not count for a quorum
)

// Change is one change of the membership. Exactly one of Add, Promote and Remove is set.
type Change struct {
	Add     string `json:"add,omitempty"`     // a new node, which becomes a learner
	Addr    string `json:"addr,omitempty"`    // peer address of the new node, as seen from the others
	Promote string `json:"promote,omitempty"` // a learner, which becomes a voter
	Remove  string `json:"remove,omitempty"`
	Force   bool   `json:"force,omitempty"` // remove a voter even if no quorum of the remaining ones answers
}

func (c *Change) check() error {
	asked := 0
	for _, name := range []string{c.Add, c.Promote, c.Remove} {
		if name != "" {
			asked++
		}
	}
	switch {
	case asked != 1:
		return errors.New("want one change: add, promote or remove")
	case (c.Addr != "") != (c.Add != ""):
		return errors.New("addr is needed with add, and only allowed there")
	case c.Force && c.Remove == "":
		return errors.New("force is only allowed with remove")
	}
	return nil
}

func (h *handler) membership(*http.Request) (any, error) { return h.node.Membership(), nil }

func (h *handler) changeMembership(r *http.Request) (any, error) {
	var c Change
	if err := read(r, &c); err != nil {
		return nil, err
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	return h.node.ChangeMembership(r.Context(), c)
}
