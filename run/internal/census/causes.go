package census

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Cause is the last thing that the schedule had done when a line or a call came. That is often
// chance, so a cause counts how often the kind has followed it.
type Cause struct {
	Fault string `json:"fault,omitempty"` // "kill: leader"; "": there had been none
	// Lasted is how long the fault had lasted when it ended; 0: it had begun, and not ended.
	Lasted time.Duration `json:"lasted_ns,omitempty"`
	// Within is the time from this beginning or end to the next one of any fault.
	Within time.Duration `json:"within_ns"`
	// Recovery means that it came from a node which the fault had killed, after its restart.
	Recovery bool `json:"recovery,omitempty"`
	// Maintained means that nodes had done maintenance while the fault lasted.
	Maintained bool `json:"maintained,omitempty"`

	Came int `json:"came,omitempty"` // how often the kind has followed
	Of   int `json:"of,omitempty"`   // how often it could have, as far as Weigh has counted
}

// IsMaintenance reports whether the cause is a task of maintenance.
func (c Cause) IsMaintenance() bool { return strings.HasPrefix(c.Fault, "maintain:") }

// like reports whether two causes differ at most in their strength, or in nodes of the same role.
func (c Cause) like(other Cause) bool {
	return (c.Lasted == 0) == (other.Lasted == 0) && c.Recovery == other.Recovery &&
		c.Maintained == other.Maintained && (c.Fault == other.Fault || !c.IsMaintenance() && c.aim() == other.aim())
}

// aim returns the kind of the fault, and the role of its nodes.
func (c Cause) aim() [2]string {
	kind, nodes, _ := strings.Cut(c.Fault, ":")
	for _, role := range []string{"leader", "followers", "all"} {
		if strings.Contains(nodes, role) {
			return [2]string{kind, role}
		}
	}
	return [2]string{kind}
}

// odds estimates how likely the kind is to follow. A single success counts as a third.
func (c Cause) odds() float64 { return float64(c.Came) / float64(c.Of+2) }

// with adds causes to a list, or their counts to the like ones.
func with(all []Cause, causes ...Cause) []Cause {
	for _, c := range causes {
		if i := slices.IndexFunc(all, c.like); i >= 0 {
			all[i].Came += c.Came
		} else {
			all = append(all, c)
		}
	}
	return all
}

// Add counts sightings and their causes.
func (k *Kind) Add(count int, causes ...Cause) {
	k.Count, k.Causes = k.Count+count, with(k.Causes, causes...)
}

// mostCauses limits the causes that Weigh keeps.
const mostCauses = 6

// Weigh counts the Occasions of a run, and keeps the likeliest causes, the best first. It also
// keeps maintenance and one recovery.
func (k *Kind) Weigh(occasions []Cause) {
	for _, o := range occasions {
		if i := slices.IndexFunc(k.Causes, o.like); i >= 0 {
			k.Causes[i].Of += o.Came
		}
	}
	slices.SortStableFunc(k.Causes, func(a, b Cause) int { return cmp.Compare(b.odds(), a.odds()) })
	recovery := slices.IndexFunc(k.Causes, func(c Cause) bool { return c.Recovery })
	var kept []Cause
	for i, c := range k.Causes {
		if i < mostCauses || i == recovery || c.IsMaintenance() {
			kept = append(kept, c)
		}
	}
	k.Causes = kept
}

// LikelyCauses returns a copy of the causes without those that are much less likely than the first.
func (k *Kind) LikelyCauses() []Cause {
	return slices.DeleteFunc(slices.Clone(k.Causes), func(c Cause) bool { return 3*c.odds() < k.Causes[0].odds() })
}

// HasSureCause reports whether the kind has followed a cause too often for chance.
func (k *Kind) HasSureCause() bool {
	return slices.ContainsFunc(k.Causes, func(c Cause) bool { return c.Came > 1 && c.odds() >= 0.25 })
}
