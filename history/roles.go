package history

import (
	"encoding/json"
	"time"
)

// Role is the value of an Observer event with F "role": how a node sees its own role. It is
// recorded when it changes.
type Role struct {
	Role   string `json:"role"` // leader, candidate, pre-candidate, follower; "down" if it does not answer
	Term   uint64 `json:"term"`
	Leader string `json:"leader,omitempty"` // the leader that it follows
	Region Region `json:"region,omitzero"`
}

// Leads reports whether the node claims to be the leader.
func (r Role) Leads() bool { return r.Role == "leader" }

// Silent reports whether the node did not answer the observer. It may still have answered a client
// a moment later.
func (r Role) Silent() bool { return r.Role == "down" }

// Region is what a node knows about the region lease. It is zero if the system has none.
type Region struct {
	Holder string `json:"holder,omitempty"` // "": no node has held it yet
	Epoch  uint64 `json:"epoch,omitempty"`
	Holds  bool   `json:"holds,omitempty"` // this node is the holder, and its lease is valid
}

// RoleChange is the F of observer events with a Role.
const RoleChange = "role"

// Sighting is the role that a poll of one node showed. The node may have had the role earlier.
type Sighting struct {
	Role
	Node  string
	At    time.Duration
	Event int64 // its index
}

// Sightings is a timeline of roles, in the order of time.
type Sightings []Sighting

// Sightings decodes Roles. It leaves out the events that it cannot read.
func (h *History) Sightings() Sightings {
	var all Sightings
	for _, e := range h.Roles {
		s := Sighting{Node: e.Node, At: e.At(), Event: e.Index}
		if json.Unmarshal(e.Value, &s.Role) == nil {
			all = append(all, s)
		}
	}
	return all
}

// Leadership is an unbroken series of sightings in which one node claimed to lead one term. Each
// one that is not Initial is a change of leader.
type Leadership struct {
	Sighting          // the first one
	Last     Sighting // may be the first one too
	Initial  bool     // the node has no earlier sighting
	Again    bool     // the node led this term before it fell silent, and may never have stepped down
}

// Leaderships returns all of them, in the order in which they began.
func (all Sightings) Leaderships() []Leadership {
	var found []Leadership
	open := make(map[string]int)      // by node: the index in found, while the node leads
	answered := make(map[string]Role) // by node: its last role that is not silent, or the zero Role
	for _, s := range all {
		i, leads := open[s.Node]
		before, known := answered[s.Node]
		switch {
		case !s.Leads():
			delete(open, s.Node)
		case leads && found[i].Term == s.Term:
			found[i].Last = s
		default:
			open[s.Node] = len(found)
			again := before.Leads() && before.Term == s.Term
			found = append(found, Leadership{Sighting: s, Last: s, Initial: !known, Again: again})
		}
		if s.Silent() {
			answered[s.Node] = before
		} else {
			answered[s.Node] = s.Role
		}
	}
	return found
}
