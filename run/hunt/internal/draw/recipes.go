package draw

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/configs/strictyaml"
	"schism/nemesis"
)

// Recipe writes the faults for one kind of bug.
type Recipe struct {
	Name  string
	Scope Scope
	// Weight says how often it has its turn, compared with the other recipes of its scope.
	Weight int
	// Needs names what the system must have, from the table in needs.go.
	Needs []string
	// About says in its first sentence what happens, and then which bugs that shows.
	About string
	// Path and Text are those of its file. They are empty if it is written in Go.
	Path, Text string

	// faults has the kinds that its file needs with any choices.
	faults []string
	// write returns the steps. It returns none if the system or the run lacks something.
	write func(*episode) steps
	// factor adapts the weight to the system; nil: it is 1.
	factor func(*writer) float64
}

// Scope says how much of a run a recipe writes.
type Scope string

// The scopes of recipes.
const (
	// Opening is a few short runs that measure the system, or try something cheap. They come first.
	Opening Scope = "opening"
	// Quick is a whole run that leaves a cluster which the next run can use.
	Quick Scope = "run"
	// Theme is a whole run for bugs that need much data, much time, or many steps in one order. It
	// may change the workload, and its cluster ends with it.
	Theme Scope = "theme"
	// Episode is a part of a run.
	Episode Scope = "episode"
)

// The openings that measure the system.
const (
	Failovers = "failovers"  // for Leadership
	FullSpeed = "full-speed" // for Pace
)

// mixed is the recipe that makes a run of episodes.
const mixed = "episodes"

// inGo returns the recipes that need loops or conditions. To add one, write a file and add a line.
// Among those of equal weight, the first one has the first turn.
func inGo() []*Recipe {
	replicated, elections := []string{"three-nodes"}, []string{"elections"}
	return []*Recipe{
		{Name: Failovers, Scope: Opening, Weight: 3, Needs: replicated, write: (*episode).failovers,
			About: "The leader is killed in one run, and cut off in another. " +
				"Later runs take their times from the gaps in the writes."},
		{Name: FullSpeed, Scope: Opening, Weight: 2, write: (*episode).fullSpeed,
			About: "Each workload runs once as fast as answers come, on two keys and without a failure. It shows " +
				"lost updates under contention, and which load later runs can have."},
		{Name: plainFaults, Scope: Opening, Weight: 1, write: (*episode).plainFaults,
			About: "Each kind of fault has one turn, in which it strikes the leader and then all nodes. " +
				"It shows files that are rewritten without fsync, and other bugs that need only one fault."},
		{Name: "rewrites", Scope: Opening, Weight: 1, write: (*episode).rewrites,
			About: "Each file that is rewritten in place has one run, in which a node dies while that file is empty. " +
				"It shows state that should have been replaced by a rename."},

		{Name: mixed, Scope: Quick, Weight: 45, write: (*episode).mix, factor: whileEpisodesAreNew,
			About: "Up to eight episodes in a row, or the same one again and again. Some meet idle or busy " +
				"clients. After some, all nodes crash, which shows what the episode has left on their disks."},
		{Name: "at-moments", Scope: Quick, Weight: 16, write: (*episode).atMoments, factor: whileMomentsAreNew,
			About: "Faults right after a log line or at a disk call that earlier runs have shown, the rare ones " +
				"first. It shows bugs between two steps of a snapshot, an election or a recovery."},
		{Name: "changes", Scope: Quick, Weight: 11, write: (*episode).changes, factor: ifScenarioHasChanges,
			About: "Members or versions change two to four times, alone, inside a failure or around one. Restarts " +
				"and partitions then show what the nodes have saved, and which majority they count."},
		{Name: "newcomer", Scope: Quick, Weight: 11, Needs: []string{"maintenance"}, write: (*episode).newcomer,
			About: "A node gets orders for maintenance while it joins the cluster. " +
				"It shows code that expects a state which the node does not have yet."},
		{Name: "recoveries", Scope: Quick, Weight: 8, write: (*episode).recoveries,
			About: "One node restarts again and again, and crashes each time at another call to its disk. " +
				"It shows recoveries and snapshots that cannot be interrupted."},
		{Name: "in-maintenance", Scope: Quick, Weight: 8, Needs: []string{"maintenance"}, write: (*episode).inMaintenance,
			About: "Nodes do their maintenance again and again, and crash each time at another call to their disks. " +
				"It shows compactions and snapshots that cannot be interrupted."},
		{Name: "failing-calls", Scope: Quick, Weight: 8, write: (*episode).failingCalls,
			About: "Each kind of disk call that earlier runs have shown fails once, and the node restarts later. " +
				"It shows compactions, snapshots and recoveries that delete old data although the new is not saved."},
		{Name: "hanging-calls", Scope: Quick, Weight: 8, write: (*episode).hangingCalls,
			About: "Each kind of disk call that earlier runs have shown hangs once, while leaders or snapshots change. " +
				"It shows background work that ends in another role or term, or undoes newer work."},
		{Name: "skipped-entries", Scope: Quick, Weight: 4, Needs: elections, write: (*episode).skippedEntries,
			About: "A call to each busy file fails, at the followers and then at the leader, and another node takes over " +
				"before any restart. It shows nodes that go on without an entry which they could not apply."},
		{Name: "power-losses", Scope: Quick, Weight: 2, write: (*episode).powerLosses, factor: ifSystemIsSlow,
			About: "Eight short power losses, of one node or of all, and half of them under full load. " +
				"It shows writes that lack an fsync."},
		{Name: "kills", Scope: Quick, Weight: 2, write: (*episode).kills, factor: ifSystemIsSlow,
			About: "Eight short kills, of one node or of all, and half of them under full load. " +
				"It shows bugs of the recovery from disk."},

		{Name: "each-partner", Scope: Theme, Weight: 6, Needs: elections, write: (*episode).eachPartner,
			factor: rarerIfNodesAreEqual,
			About: "The leader is cut off together with each node in turn. " +
				"It shows answers that count twice, and learners or witnesses that count toward a majority."},
		{Name: "paused-leader", Scope: Theme, Weight: 2, Needs: replicated, write: (*episode).pausedLeader,
			About: "Reads wait at a frozen leader while the others elect a new one and write. " +
				"It shows reads without a majority."},
		{Name: "halfway", Scope: Theme, Weight: 2, Needs: elections, write: (*episode).halfway,
			About: "A node crashes while it catches up, and must then elect a leader without the node that it " +
				"was learning from. It shows a node that claims more than it has saved."},
		{Name: "steady-leader", Scope: Theme, Weight: 2, Needs: elections, write: (*episode).steadyLeader,
			About: "A follower falls far behind, and dies again and again while the same leader brings it back. " +
				"It shows a leader that waits forever for the answer to a lost request or snapshot."},
		{Name: "compactions", Scope: Theme, Weight: 2, Needs: []string{"maintenance", "elections"},
			write: (*episode).compactions,
			About: "A follower misses a compaction: by a single write, before an election, or during its own. " +
				"It shows off-by-one errors at the start of the log, and snapshots that meet other work."},
		{Name: "half-joined", Scope: Theme, Weight: 2, Needs: elections, write: (*episode).halfJoined,
			About: "A new node cannot catch up, and is then cut off together with the leader or a follower. " +
				"It shows learners that count toward a majority for reads, writes or votes."},
		{Name: "full-files", Scope: Theme, Weight: 2, write: (*episode).fullFiles,
			About: "Large values fill one file of the log after the other, and a fault strikes when a node begins the " +
				"next one. It shows new files that are empty or missing, and old ones that lack their last fsync."},
		{Name: "across-files", Scope: Theme, Weight: 2, Needs: elections, write: (*episode).acrossFiles,
			About: "The leader is cut off when it begins the next file of its log, and dies while it drops that file " +
				"again. It shows logs that cannot be cut across two files in one step."},
		{Name: "large-values", Scope: Theme, Weight: 1, write: (*episode).largeValues, factor: unlessCapacityIsLow,
			About: "A node misses megabytes. While it catches up, the leader dies, and later the node itself. " +
				"It shows limits of frames and batches, and snapshots whose transfer cannot go on."},
		{Name: "each-leads", Scope: Theme, Weight: 1, Needs: replicated, write: (*episode).eachLeads,
			About: "After some episodes, each node in turn becomes the leader, and all keys are read there. " +
				"It shows a follower with a wrong log, where only the leader answers."},
		{Name: "strangers", Scope: Theme, Weight: 1, Needs: elections, write: (*episode).strangers,
			About: "A node misses changes of the members, and is needed as soon as it is back. " +
				"It shows nodes that refuse a vote or a leader because their list of members is old."},
		{Name: "lone-additions", Scope: Theme, Weight: 1, Needs: elections, write: (*episode).loneAdditions,
			About: "The leader is cut off from its followers, and asked to add two nodes that only it can reach. " +
				"It shows changes that overlap, new members that count too early, and additions that cannot be undone."},
		{Name: "even-halves", Scope: Theme, Weight: 1, Needs: elections, write: (*episode).evenHalves,
			About: "Four nodes are split in the middle. It shows a half that takes itself for a majority."},
		{Name: "long-outage", Scope: Theme, Weight: 1, write: (*episode).longOutage, factor: rarerIfOutageIsLong,
			About: "One fault outlasts the slowest time-out, or 30 s, and clients wait even longer. " +
				"It shows requests that a node sends again, sessions that expire, and peers that give up."},
		{Name: "many-writes", Scope: Theme, Weight: 1, write: (*episode).manyWrites,
			About: "A node misses thousands of writes, and it or the leader fails while it catches up. " +
				"It shows bugs of catching up from a compacted log, and writes that are replayed after a snapshot."},

		{Name: "nested", Scope: Episode, Weight: 35, write: (*episode).nested,
			About: "Up to three random faults inside each other, mostly at the leader. The first one only " +
				"degrades the cluster, the second is a failure, and the third comes while the cluster reacts."},
		{Name: "comeback", Scope: Episode, Weight: 16, Needs: replicated, write: (*episode).comeback,
			About: "A node falls behind, and returns into an election or crashes while it catches up. " +
				"Then it may have to lead. It shows snapshots that are half installed."},
		{Name: "succession", Scope: Episode, Weight: 12, Needs: elections, write: (*episode).succession,
			About: "Two to four leaders fail in a row, each after a few writes or none. " +
				"It shows votes for a wrong log, and entries that are not replaced."},
	}
}

// whileEpisodesAreNew doubles the weight until each episode has had a turn.
func whileEpisodesAreNew(w *writer) float64 {
	if w.waits(Episode, w.lessons.Turns) {
		return 2
	}
	return 1
}

// whileMomentsAreNew halves the weight once the hunt has tried all moments that are due.
func whileMomentsAreNew(w *writer) float64 {
	if slices.ContainsFunc(w.dueMoments(), func(m Moment) bool { return m.Tried == 0 }) {
		return 1
	}
	return 0.5
}

// ifScenarioHasChanges raises the weight if the scenario describes members, spares or upgrades.
func ifScenarioHasChanges(w *writer) float64 {
	_, described := w.base.Cluster.Options.(interface{ Name() string })
	if described || len(w.base.Layout().Spares)+len(w.base.UpgradeNames()) > 0 {
		return 5
	}
	return 1
}

// ifSystemIsSlow raises the weight of crashes. A slow system has few episodes in a hunt, so it
// needs more such runs for the same number of crashes.
func ifSystemIsSlow(w *writer) float64 {
	if cmp.Or(w.election, w.beat) >= time.Second {
		return 7
	}
	return 1
}

func unlessCapacityIsLow(w *writer) float64 {
	if w.lessons.lowCapacity() {
		return 1
	}
	return 2
}

func rarerIfOutageIsLong(w *writer) float64 {
	return 1 / math.Ceil(float64(w.slowest())/float64(usualSlowest))
}

// All returns the recipes of schism, and those in the user's files, which are texts by their paths.
// It sorts them by scope, and then by weight.
func All(files map[string]string) ([]*Recipe, error) {
	all, err := addFiles(inGo(), embeddedFiles(), 1)
	if err == nil {
		all, err = addFiles(all, files, sampleDraws)
	}
	scopes := []Scope{Opening, Quick, Theme, Episode}
	slices.SortStableFunc(all, func(a, b *Recipe) int {
		return cmp.Or(slices.Index(scopes, a.Scope)-slices.Index(scopes, b.Scope), b.Weight-a.Weight)
	})
	return all, err
}

func names(recipes []*Recipe) (all []string) {
	for _, r := range recipes {
		all = append(all, r.Name)
	}
	return all
}

// selected returns the recipes that the flags --only and --without leave. A whole run may contain
// episodes, and an episode needs a run, so the one implies the other.
func selected(all []*Recipe, only, without []string) ([]*Recipe, error) {
	known := names(all)
	for _, name := range only {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("--only %s: there is no such recipe: %s", name, strictyaml.DidYouMean(name, known))
		}
	}
	known = append(nemesis.KindNames(), known...)
	for _, name := range without {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("--without %s: there is no such fault or recipe: %s", name,
				strictyaml.DidYouMean(name, known))
		}
	}
	named := func(r *Recipe) bool { return len(only) == 0 || slices.Contains(only, r.Name) }
	namesEpisode := slices.ContainsFunc(all, func(r *Recipe) bool { return r.Scope == Episode && named(r) })
	return slices.DeleteFunc(all, func(r *Recipe) bool {
		implied := r.Name == Failovers || r.Name == mixed && namesEpisode || r.Scope == Episode && !namesEpisode
		return slices.Contains(without, r.Name) || !named(r) && !implied
	}), nil
}
