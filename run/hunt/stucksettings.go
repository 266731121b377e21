package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"

	"schism/internal/secrets"
	"schism/run/hunt/internal/draw"
)

// With one value of a setting below vary, almost any fault may leave a system stuck. To avoid those
// faults would not help there, and would hide the bugs of the other values. So the hunt avoids the
// value instead.

// stuckCounts counts runs by the path of a setting that varies, and then by its value.
type stuckCounts map[string]map[string]stuckCount

type stuckCount struct {
	Runs  int `json:"runs"`
	Stuck int `json:"stuck,omitempty"`
}

func (c stuckCount) share() float64 { return float64(c.Stuck) / float64(c.Runs) }

// add counts a run with these values.
func (all *stuckCounts) add(choice map[string]string, stuck bool) {
	if *all == nil {
		*all = make(stuckCounts)
	}
	for path, value := range choice {
		if (*all)[path] == nil {
			(*all)[path] = make(map[string]stuckCount)
		}
		c := (*all)[path][value]
		if c.Runs++; stuck {
			c.Stuck++
		}
		(*all)[path][value] = c
	}
}

// blames reports whether runs with a value often get stuck, and those with other values seldom do.
func (all stuckCounts) blames(path, value string) bool {
	const leastStuck, leastOthers, often, contrast = 4, 8, 0.15, 4
	own, others := all[path][value], stuckCount{}
	for other, c := range all[path] {
		if other != value {
			others = stuckCount{others.Runs + c.Runs, others.Stuck + c.Stuck}
		}
	}
	return own.Stuck >= leastStuck && others.Runs >= leastOthers && own.share() >= max(often, contrast*others.share())
}

// blamed returns the values that are to blame, as PATH=VALUE.
func (all stuckCounts) blamed() (settings []string) {
	for path, values := range all {
		for value := range values {
			if all.blames(path, value) {
				settings = append(settings, path+"="+value)
			}
		}
	}
	slices.Sort(settings)
	return settings
}

// doubt says which values the hunt has tested less, if any.
func (all stuckCounts) doubt() string {
	if blamed := all.blamed(); blamed != nil {
		return "The hunt gave fewer runs to settings with which the system often got stuck: " +
			secrets.Mask(strings.Join(blamed, "; ")) + "."
	}
	return ""
}

// likelyStuck reports whether the nth run has a value that is to blame.
func (h *hunt) likelyStuck(n int) bool {
	for path, value := range h.Choice(h.state.Seed, n) {
		if h.state.Learned.Stuck.blames(path, value) {
			return true
		}
	}
	return false
}

// shuns reports whether the hunt leaves out the nth run. It keeps a quarter of the groups that are
// likely to get stuck, because their values may have other bugs.
func (h *hunt) shuns(n int) bool {
	ofGroup := rand.New(rand.NewPCG(h.state.Seed+4, uint64((n-1)/draw.GroupSize)))
	return h.likelyStuck(n) && ofGroup.IntN(4) > 0
}
