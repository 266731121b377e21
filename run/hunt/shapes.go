package hunt

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/workload"
)

// A shape writes an episode that leads to one kind of situation. It returns "" if the system or the
// run lacks something.
type shape func(e *episode) (steps string)

// shapes are the episodes besides the nested ones, each with its percentage.
var shapes = []struct {
	percent int
	write   shape
}{
	{17, (*episode).overstay},
	{9, (*episode).succession},
	{7, (*episode).longerLog},
	{5, (*episode).rival},
	{16, (*episode).comeback},
	{4, (*episode).lateHeir},
	{10, (*episode).blackout},
	{5, (*episode).slowSuccessor},
	{7, (*episode).unanswered},
	{4, (*episode).twoSides},
	{8, (*episode).contest},
	{8, (*episode).lateClients},
}

// episode writes one episode. Some meet an idle system, which has no next write to repair a state,
// and some a busy one, whose windows and queues are full.
func (w *writer) episode() string {
	e := w.newEpisode(w.selector())
	steps := e.shaped()
	needsClients := strings.Contains(steps, "load:") || strings.Contains(steps, "clients") ||
		strings.Contains(steps, "until: written") || strings.Contains(steps, "-disk:") ||
		w.calm.Cluster.GuessLeader && strings.Contains(steps, "leader changed")
	if needsClients || w.base.Flat || !e.can("load") || !w.chance(16) {
		return steps
	}
	if now := w.calm.Workload.Rate; 0 < now && now <= 300 && len(w.lessons.set) == 0 && w.chance(50) {
		return during(fmt.Sprintf("load: %.0f/s", 4*now), steps)
	}
	return during("load: 0/s", e.wait(unnoticed), steps)
}

func (e *episode) shaped() string {
	lot := e.random.IntN(100)
	if e.lessons.lot != nil && !e.again {
		lot = e.lessons.lot()
	}
	for _, s := range shapes {
		if lot -= s.percent; lot >= 0 || e.base.Flat {
			continue
		}
		if steps := s.write(e); steps != "" {
			return steps
		}
		break
	}
	return e.nested()
}

// nextLot returns a number below 100 that is far from the last ones. A hunt on a slow system has
// only a few dozen episodes, and random lots would leave some shapes out.
func (h *hunt) nextLot() int {
	const step = 61 // close to the golden ratio
	return int((h.state.Seed + h.lots.Add(step)) % 100)
}

// can reports whether a shape can have all these kinds of faults.
func (w *writer) can(names ...string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(w.all, func(k nemesis.Kind) bool { return k.Name == name })
	})
}

// overstay replaces a leader that is slow to notice: its clock is behind, or its news are old. It
// may serve reads while the next leader writes. Each way is short and nearly sure to show its bug,
// so the episode tries all of them.
func (e *episode) overstay() string {
	if !e.elects || !e.can("partition", "one-way") {
		return ""
	}
	var ways []string
	depose := func(strain nemesis.Kind, cut string) {
		e := e.newEpisode(nemesis.Leader)
		ways = append(ways, e.sparingClients(during(e.fault(strain, same),
			during(e.fault(form(cut, isolations[cut]), same), e.untilReplaced(), e.wait(unnoticed)))))
	}
	if e.can("clock") && e.drift >= leastDrift {
		depose(form("clock", fmt.Sprintf("{at: $nodes, rate: %v}", 1-math.Floor(100*e.drift)/100)), "partition")
	}
	if e.has("wall-clock") {
		depose(form("wall-clock", "{at: $nodes, back: 20s}"), "partition")
	}
	if e.can("delay") {
		depose(form("delay", fmt.Sprintf("{by: %v, links: rest->$nodes}", e.time(nearly))), "one-way")
	}
	if e.can("delay", "transfer") {
		e.mild = true
		ways = append(ways, during(e.fault(form("delay", "{by: $time, links: rest->$nodes}"), nemesis.Leader),
			"{"+e.fault(form("transfer", "$nodes"), nemesis.OneFollower)+"}"))
	}
	return e.apart(ways)
}

// apart joins steps, and lets the system recover between them.
func (w *writer) apart(steps []string) string {
	for i := range len(steps) - 1 {
		steps[i] += ", " + w.recovery(1)
	}
	return strings.Join(steps, ", ")
}

// sparingClients lowers the load, so that some clients are still free when the next leader is
// elected. Where nodes pass writes on, all of them would wait for the old one until it steps down.
func (e *episode) sparingClients(steps string) string {
	load := e.calm.Workload
	free := load.Clients
	if load.Watchers {
		free -= len(e.calm.Readers())
	}
	rate := max(2, float64(free)/min(load.Timeout, e.time(failover)).Seconds())
	if !e.lessons.leader.Forwards || !e.can("load") || 0 < load.Rate && float64(load.Rate) <= rate {
		return steps
	}
	return during(fmt.Sprintf("load: %.0f/s", rate), steps)
}

// succession lets two to four leaders fail in a row, each after a few writes or none, and mostly in
// the same way. Their logs then disagree. Late messages leave more of their work unfinished.
func (e *episode) succession() string {
	kind, ok := e.deposing()
	if !ok || !e.elects {
		return ""
	}
	var fail func(more int, last string) string
	fail = func(more int, last string) string {
		var steps []string
		if last != "" {
			if steps = []string{"{end: " + last + "}"}; e.chance(40) {
				kind, _ = e.deposing()
			}
		}
		fault := e.fault(kind, nemesis.Leader)
		if more == 0 {
			return e.second(fault, last)
		}
		name := e.name()
		if steps = append(steps, e.untilReplaced()); e.chance(75) {
			steps = append(steps, e.wait(pick(e.random, []float64{unnoticed / 2, unnoticed / 2, unnoticed})))
		}
		return during(fault, append(steps, fail(more-1, name))...)
	}
	more := pick(e.random, []int{1, 1, 2, 3})
	if len(e.calm.Limits.Service) > 0 { // several elections in a row may rightly exceed a limit
		more = 1
	}
	if more > 1 && e.can("delay") && e.chance(50) {
		late := e.fault(form("delay", fmt.Sprintf("{by: %v, links: all->all}", e.slight(unnoticed/2))), same)
		return during(late, fail(more, ""))
	}
	return fail(more, "")
}

// longerLog lets a leader that is cut off take more writes than its successor, which then fails.
// The first one is back for that election, with a log that is longer, but older.
func (e *episode) longerLog() string {
	if !e.elects || !e.can("partition", "load") || e.calm.Workload.Timeout > e.time(failover) {
		return e.succession() // all clients would wait at the first leader
	}
	apart := form("partition", isolations["partition"])
	first, name := e.fault(apart, nemesis.Leader), e.name()
	next := slices.Concat([]string{e.untilReplaced()}, e.untilWritten(), []string{
		during(e.fault(apart, nemesis.Leader), "{end: "+name+"}", e.wait(2*failover))})
	return during(first, e.wait(unnoticed), during("load: 5/s", next...))
}

// rival cuts only the link between the leader and one follower, which then asks the others for
// votes. Sometimes one of them restarts, and the leader cannot remind it of its promise.
func (e *episode) rival() string {
	if !e.elects || !e.can("cut", "kill", "partition") {
		return ""
	}
	cut := e.fault(form("cut", "leader<->$nodes"), nemesis.OneFollower)
	if e.chance(40) {
		return during(cut, e.wait(2*failover))
	}
	voter := nemesis.OneFollower
	if !e.leads { // a guess would wait for the next leader
		voter = nemesis.One
	}
	return during(cut, e.wait(1.5), during(e.fault(form("partition", isolations["partition"]), nemesis.Leader),
		e.crash(voter), e.wait(1)))
}

func (e *episode) untilReplaced() string {
	e.length += e.time(failover)
	return fmt.Sprintf("{until: leader changed, within: %v}", e.patience())
}

// comeback takes a node out until it is behind: a follower, or the leader, whose log then has a
// wrong end. A failure meets its return. Then it may have to lead, which shows what it holds.
func (e *episode) comeback() string {
	away, ok := e.deposing()
	if !ok || len(e.calm.Nodes()) < fewestNodes {
		return ""
	}
	var steps []string
	if e.victims = e.follower(); e.elects && e.chance(50) {
		e.victims, steps = nemesis.Leader, []string{e.untilReplaced()}
	}
	outer := e.fault(away, same)
	name := e.name()
	if e.chance(30) { // it will need a snapshot
		steps, e.length = append(steps, e.fallingBehind()), e.length+e.time(2*failover)
	} else {
		steps = append(steps, e.wait(pick(e.random, []float64{unnoticed, 1, failover, 2 * failover})))
	}
	end, call := "{end: "+name+"}", e.callOfCatchUp()
	switch other, _ := e.deposing(); {
	case e.elects && e.chance(25): // it returns into an election
		return during(outer, append(steps, e.second(e.fault(other, nemesis.Leader), name))...)
	case call != "" && e.chance(70):
		steps = append(steps, fmt.Sprintf("{until: {%s, at: nodes of %s, optional: true}, within: %v, end: %s}", call,
			name, e.time(failover)+e.lessons.start.Round(time.Second), name), e.crash(same))
	case e.can("kill") && e.chance(70):
		steps = append(steps, end, e.wait(pick(e.random, []float64{unnoticed / 4, unnoticed, 1, failover})),
			e.crash(pick(e.random, []nemesis.Selector{same, same, nemesis.All})))
	default:
		steps = append(steps, end)
	}
	if e.chance(70) {
		steps = append(steps, e.promote()...)
	}
	return during(outer, steps...)
}

// callOfCatchUp returns a call that a node may make while it catches up, or "" if the run has no
// disks that show calls. Most systems complete a snapshot with a rename.
func (e *episode) callOfCatchUp() string {
	names := []string{"rename", "rename", "rename", "unlink", "truncate", "fsync", "create"}
	names = slices.DeleteFunc(names, func(name string) bool { return !e.calls(name) })
	if len(names) == 0 || !e.can("power-loss", "kill") {
		return ""
	}
	return pick(e.random, []string{"before", "after", "after"}) + ": " + pick(e.random, names)
}

// crash writes a kill or a power loss after which the nodes start again at once.
func (e *episode) crash(nodes nemesis.Selector) string {
	kind := "kill"
	if e.can("power-loss") && e.chance(50) {
		kind = e.powerLoss()
	}
	e.length += e.beat
	return "{" + e.fault(form(kind, "$nodes"), nodes) + ", for: 10ms}"
}

// powerLoss returns one of the two kinds of a power loss.
func (w *writer) powerLoss() string {
	const torn = "torn-power-loss"
	if w.chance(40) && !w.avoids(torn) {
		return torn
	}
	return "power-loss"
}

// promote returns steps that make the victim the leader, or give it the chance.
func (e *episode) promote() []string {
	if !e.elects {
		return nil
	}
	steps := []string{e.recovery(unnoticed)}
	if e.can("transfer") {
		return append(steps, "{"+e.fault(form("transfer", "$nodes"), same)+"}")
	}
	kind, ok := e.deposing()
	if !ok {
		return nil
	} else if !e.leads || !e.canRely() || !e.can("kill") {
		return append(steps, during(e.fault(kind, nemesis.Leader), e.untilReplaced()))
	}
	// The other follower misses the last writes, so it cannot win.
	apart, end := e.fault(otherFollower, same), "{end: "+e.name()+"}"
	kill := during(e.fault(form("kill", "$nodes"), nemesis.Leader), end, e.untilReplaced(), e.wait(unnoticed))
	return append(steps, during(apart, append(e.untilWritten(), kill)...))
}

// lateHeir transfers the leadership to a follower that lags.
func (e *episode) lateHeir() string {
	if !e.elects || !e.can("delay", "transfer") {
		return ""
	}
	e.victims = nemesis.OneFollower
	lag := e.fault(form("delay", fmt.Sprintf("{by: %v, links: rest->$nodes}", e.slight(unnoticed/2))), same)
	return during(lag, e.wait(unnoticed), "{"+e.fault(form("transfer", "$nodes"), same)+"}")
}

// blackout cuts the power while fsyncs are slow, so that much has yet to reach the disks. The
// leader stays away until the others have gone on: it could repair what they have lost.
func (e *episode) blackout() string {
	if !e.can("slow-disk", "power-loss") {
		return ""
	}
	slow, wait := form("slow-disk", "{at: $nodes, by: $time}"), e.wait(pick(e.random, []float64{1, failover}))
	loss := form(e.powerLoss(), "$nodes")
	if !e.elects || !e.can("partition") || e.chance(30) {
		e.victims = nemesis.All
		return during(e.fault(slow, same), wait, "{"+e.fault(loss, nemesis.All)+", for: 10ms}")
	}
	// The power fails first. A fault of the leader would give the fsyncs the time to end.
	e.victims = nemesis.Followers
	outer, endSlow := e.fault(slow, same), "{end: "+e.name()+"}"
	dark, endDark := e.fault(loss, same), "{end: "+e.name()+"}"
	apart := e.fault(form("partition", isolations["partition"]), same)
	return during(outer, wait, during(dark, during(apart, endSlow, endDark, e.untilReplaced(), e.wait(unnoticed))))
}

// unanswered lets the followers get writes whose outcome no node can report, and then the leader
// fails. Its successor commits them. Nodes may have refused them by then, or may send them again.
func (e *episode) unanswered() string {
	if !e.elects || !e.can("delay", "kill", "one-way", "partition") {
		return ""
	}
	e.victims = nemesis.Leader
	hold := form("one-way", "{from: rest, to: $nodes}")
	if e.lessons.leader.Forwards || e.chance(30) { // the other followers still commit what this one forwards
		hold = form("delay", fmt.Sprintf("{by: %v, links: $nodes->one-follower}", e.time(0.5)))
	}
	outer := e.fault(hold, same)
	away := pick(e.random, []nemesis.Kind{form("kill", "$nodes"), form("partition", isolations["partition"])})
	return during(outer, during(e.fault(away, same), e.wait(failover)))
}

// twoSides cuts off a minority whose nodes still reach each other, with or without the leader. A
// single node gets no answers that it could count wrongly.
func (e *episode) twoSides() string {
	size := (len(e.calm.Nodes()) - 1) / 2
	if size < 2 || !e.aims() || !e.can("partition") {
		return ""
	}
	var steps []string
	for _, others := range []int{size, size - 1} {
		split := e.fault(form("partition", fmt.Sprintf("[[leader, random(%d)], rest]", others)), same)
		steps = append(steps, during(split, e.wait(2*failover)))
	}
	return e.apart(steps)
}

// slowSuccessor replaces the leader while fsyncs are slow. The next one then leads for a while
// before it has committed anything.
func (e *episode) slowSuccessor() string {
	away, ok := e.deposing()
	if !ok || !e.elects || !e.can("slow-disk") {
		return ""
	}
	slow := form("slow-disk", fmt.Sprintf("{at: followers, by: %v}", e.time(unnoticed*2/3)))
	replaced := e.untilReplaced()
	if !e.leads { // a guess needs a write, and on such disks all of them may time out
		replaced = fmt.Sprintf("{wait: %v}", e.time(2*failover))
	}
	return during(e.fault(slow, same), during(e.fault(away, nemesis.Leader), replaced, e.wait(1)))
}

// contest makes elections last: messages are late, so candidates compete and answers belong to
// earlier rounds. Sometimes only the answers to one node are late. Otherwise voters restart
// meanwhile.
func (e *episode) contest() string {
	if !e.can("delay", "kill") || len(e.calm.Nodes()) < fewestNodes {
		return ""
	}
	if e.victims != nemesis.All && e.chance(50) {
		late := form("delay", fmt.Sprintf("{by: %v, links: rest->$nodes}", e.time(1+1.5*e.random.Float64())))
		return during(e.fault(late, same), e.wait(2*failover))
	}
	by := e.time(pick(e.random, []float64{unnoticed, 0.5, nearly, 1.5}))
	outer := e.fault(form("delay", fmt.Sprintf("{by: %v, jitter: %v, links: all->all}", by, by/2)), same)
	steps := []string{e.crash(pick(e.random, []nemesis.Selector{e.victims, nemesis.All}))}
	for range 2 {
		steps = append(steps, e.wait(0.5+e.random.Float64()), e.crash(nemesis.One))
	}
	return during(outer, append(steps, e.wait(1))...)
}

// lateClients holds up the answers or the requests at a node, until its clients have sent their
// writes again elsewhere. Only clients that do so can show a write that takes effect twice.
func (e *episode) lateClients() string {
	load := e.calm.Workload
	patience := cmp.Or(load.Attempt, load.Timeout/4)
	if cmp.Or(load.Retry, workload.RetryNone) == workload.RetryNone || !e.can("cut", "kill") || patience > enoughTime {
		return ""
	}
	if e.victims = nemesis.One; e.aims() {
		e.victims = nemesis.Leader
	}
	if e.chance(50) { // the writes take effect, and then the nodes must remember them
		return during(e.fault(form("cut", "$nodes->clients"), same), e.wait(unnoticed),
			e.crash(pick(e.random, []nemesis.Selector{same, nemesis.All})), e.wait(1))
	}
	outer, beats := e.fault(form("cut", "clients->$nodes"), same), float64(patience)/float64(e.beat)
	if !e.elects || !e.can("transfer") { // they arrive after later ones, if nodes forward them
		return during(outer, e.wait(beats+1))
	}
	return during(outer, e.wait(unnoticed), "{"+e.fault(form("transfer", "$nodes"), nemesis.OneFollower)+"}",
		e.wait(beats+1), "{"+e.fault(form("transfer", "$nodes"), same)+"}")
}
