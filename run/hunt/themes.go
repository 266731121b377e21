package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenario"
)

// A theme is a run for bugs that random episodes do not reach: they need much data, much time, or
// many steps in one order. It may change the workload. It returns no steps if the system lacks
// something.
type theme func(w *writer) (steps []string)

// themes take turns. Only the last run of each group has one, so a hunt begins with quick runs, and
// no later run has to use a cluster that is full of data.
var themes = []theme{
	(*writer).largeValues, (*writer).failingMaintenance, (*writer).eachLeads, (*writer).pausedLeader,
	(*writer).longOutage, (*writer).manyWrites, (*writer).tornWrites, (*writer).diskErrors,
	(*writer).failingMaintenance, (*writer).largeValues,
}

// withTheme returns the scenario of the nth run, or nil if that has no theme.
func (d *draft) withTheme(n int, kinds []nemesis.Kind) *scenario.Scenario {
	turn := n/groupSize - 1
	if n%groupSize != 0 || turn < 0 || d.base.Flat {
		return nil
	}
	kinds = slices.DeleteFunc(slices.Clone(kinds), func(k nemesis.Kind) bool { return excuses(k.Name) })
	for range themeDraws {
		own := *d
		w := own.writer(kinds)
		if d.calm.ElectionTimeout() == 0 && !w.elects { // these runs need a failover, so they assume a slow one
			w.beat = max(w.beat, time.Second)
		}
		w.round = turn / len(themes)
		steps := themes[turn%len(themes)](w)
		if len(steps) == 0 {
			break
		}
		if one, err := own.with("[" + w.inOrder(steps) + "]"); err == nil {
			return one
		}
	}
	return nil
}

// themeDraws limits how often a theme is drawn until it fits: a ring needs four nodes, for example.
const themeDraws = 10

// has reports whether the run can have a kind of fault.
func (w *writer) has(name string) bool {
	return slices.ContainsFunc(w.kinds, func(k nemesis.Kind) bool { return k.Name == name })
}

// prefer chooses a workload and its mix, as far as the user has left that open.
func (w *writer) prefer(name, mix string) {
	if w.isOpen("workload.mix") && (w.isOpen("workload.name") || w.calm.Workload.Name == name) {
		w.settings = slices.DeleteFunc(slices.Clone(w.settings), func(s string) bool {
			return strings.HasPrefix(s, "workload.aborts=") // only transactions have them
		})
		w.try("workload.name="+name, "workload.mix="+mix)
	}
}

// registers lets the clients read and write registers, and reports whether they do.
func (w *writer) registers() bool {
	w.prefer("register", "{read: 1, write: 2}")
	mix := w.calm.Workload.Mix
	return mix.Read > 0 && mix.Write > 0
}

// patientClients raises the time-out of operations, even one that the user has set. A longer one
// only leaves fewer outcomes unknown.
func (w *writer) patientClients(least time.Duration) {
	if w.calm.Workload.Timeout < least {
		w.try(fmt.Sprintf("workload.timeout=%v", least))
	}
}

// writeOnce lets about so many operations a second go to keys that are written only once.
func (d *draft) writeOnce(perSecond float64) {
	if now := d.calm.Workload; now.WriteOnce == 0 && now.Rate > 0 {
		d.try(fmt.Sprintf("workload.write-once=%.0f%%", min(max(100*perSecond/float64(now.Rate), 5), 80)))
	}
}

// largeValues lets a node fall behind by megabytes.
func (w *writer) largeValues() []string {
	w.choose("workload.rate", pick(w.random, []string{"16/s", "80/s"}))
	w.pad(1 << 20)
	return w.catchingUp("")
}

// pad lets the clients write values of up to this size. Half of them stay small, so a store that
// refuses large ones is still tested.
func (w *writer) pad(largest float64) {
	// The values are a seventh of this on average, so clients write at most about 2 MB a second.
	const largestTimesRate = 16 << 20
	if w.registers() && w.calm.Workload.Rate > 0 && w.calm.Workload.LargestValue == 0 {
		w.writeOnce(100)
		w.patientClients(6 * time.Second)
		// A store may cut off or trim padding, and then a cas would not find what it expects.
		now := w.calm.Workload
		w.try(fmt.Sprintf("workload.mix={read: %d, write: %d}", now.Mix.Read, now.Mix.Write),
			fmt.Sprintf("workload.largest-value=%.0f", min(largest, largestTimesRate/float64(now.Rate))))
	}
}

// tornWrites cuts the power just before an fsync, again and again. A small record fits into one
// page of the disk, and is never torn.
func (w *writer) tornWrites() (steps []string) {
	if w.kinds = w.ofDisks; w.diskless.Load() || !w.may("torn-power-loss") {
		return nil
	}
	w.choose("workload.rate", "80/s")
	w.pad(60 << 10) // some servers take no line beyond 64 kB
	for i := range 2 * crashRounds {
		nodes := pick(w.random, []string{fmt.Sprint("nodes of m", i), string(nemesis.All)})
		steps = append(steps, fmt.Sprintf("{until: {before: fsync, optional: true}, within: 2s, name: m%d}", i),
			"{torn-power-loss: "+nodes+", for: 10ms}", w.recovery(unnoticed))
	}
	return steps
}

// diskErrors lets disks fail while clients write. Nodes that ignore the errors acknowledge what no
// disk has, and they restart when the fault ends.
func (w *writer) diskErrors() (steps []string) {
	w.kinds = w.ofDisks
	w.registers()
	w.writeOnce(30)
	for _, nodes := range []nemesis.Selector{nemesis.All, nemesis.Majority} {
		for _, kind := range []string{"broken-disk", "full-disk"} {
			if w.may(kind) && !w.diskless.Load() {
				steps = append(steps, fmt.Sprintf("{%s: %s, for: 1s}", kind, nodes), w.recovery(1))
			}
		}
	}
	return steps
}

// manyWrites lets a node fall behind by thousands of writes, to hundreds of keys.
func (w *writer) manyWrites() []string {
	if w.registers() {
		w.choose("workload.keys", 500)
		w.try("workload.write-once=10%")
	}
	if !w.has("load") || len(w.lessons.set) > 0 { // the hunt has had to ease the load
		return w.catchingUp("")
	}
	return w.catchingUp("load: 2k/s")
}

// catchingUp takes a node out for long. When it is back, it or the leader fails several times, at
// short intervals: some of them fall into the transfer of the data, or into the recovery from it.
func (w *writer) catchingUp(load string) (steps []string) {
	const rounds, strikes, behind = 2, 3, 4 * time.Second
	for range rounds {
		e := w.newEpisode(nemesis.One)
		away, ok := e.deposing()
		if !ok {
			return nil
		}
		// In a slow link, a cut is likely to catch a message on its way.
		slow, pace := "", time.Duration(0)
		if w.has("delay") && w.has("partition") && w.chance(50) {
			pace = w.slight(unnoticed / 2)
			slow = e.fault(form("delay", fmt.Sprintf("{by: %v, links: $nodes<->rest}", pace)), same)
			away = form("partition", isolations["partition"])
		}
		absence := fmt.Sprintf("{wait: %v}", max(behind, w.time(failover)))
		if load != "" {
			absence = during(load, absence)
		}
		round := []string{during(e.fault(away, same), absence)}
		for range strikes {
			gap := time.Duration(pick(w.random, []int{0, 20, 50, 100, 200, 400, 800})) * time.Millisecond
			kind, nodes := away, same
			if slow == "" {
				kind, _ = e.deposing()
			}
			if w.aims() && w.chance(25) {
				nodes = nemesis.Leader
			}
			if gap += time.Duration(w.random.IntN(6)) * pace; gap > 0 {
				round = append(round, fmt.Sprintf("{wait: %v}", gap))
			}
			round = append(round, fmt.Sprintf("{%s, for: %v}", e.fault(kind, nodes), w.time(pick(w.random,
				[]float64{unnoticed, 1}))))
		}
		if slow != "" {
			round = []string{during(slow, round...)}
		}
		steps = slices.Concat(steps, round, []string{w.recovery(1)}, e.rely())
	}
	return steps
}

func form(kind, text string) nemesis.Kind {
	return nemesis.Kind{Name: kind, Form: nemesis.Form{Text: text}}
}

// failingMaintenance transfers the leadership to a node that is down or cut off, and restarts all
// nodes in turn while one is cut off.
func (w *writer) failingMaintenance() (steps []string) {
	if len(w.calm.Nodes()) < fewestNodes {
		return nil
	}
	if w.has("transfer") && w.elects {
		steps = w.failingTransfers()
	}
	if w.has("rolling-restart") && w.has("partition") && (steps == nil || w.chance(50)) {
		e := w.newEpisode(nemesis.One)
		if w.aims() && w.chance(50) {
			e.victims = nemesis.Leader
		}
		cut := e.fault(form("partition", isolations["partition"]), same)
		steps = append(steps, during(cut, w.wait(pick(w.random, []float64{unnoticed, failover})),
			"{rolling-restart: all}"), w.recovery(1))
	}
	return steps
}

// failingTransfers keeps the node away until a write succeeds: its return could complete a transfer
// that would else never end.
func (w *writer) failingTransfers() (steps []string) {
	written := w.demandWrite()
	for range 3 {
		e := w.newEpisode(nemesis.One)
		kind, ok := e.deposing()
		if !ok {
			return nil
		}
		fault := e.fault(kind, same)
		inner := []string{"{transfer: nodes of " + e.name() + "}", w.wait(unnoticed)}
		if w.chance(70) {
			inner = append(inner, written...)
		}
		steps = append(steps, during(fault, inner...), w.recovery(1))
	}
	return steps
}

// replicas returns the nodes, if they are enough for a failover, and each of them serves reads of
// registers or lists and holds data.
func (w *writer) replicas() []string {
	nodes := w.calm.Nodes()
	if w.registers(); len(nodes) < fewestNodes || len(w.calm.Readers()) < len(nodes) ||
		len(w.calm.Layout().DataAt) > 0 || w.calm.Workload.Mix.Read == 0 {
		return nil
	}
	return nodes
}

// takeover returns the steps in which the others replace a leader that has failed, and write.
func (w *writer) takeover() []string {
	if until := w.untilWritten(); w.elects && until != nil {
		return until
	}
	return []string{w.wait(failover + 1)}
}

func readAll(at string, timeout time.Duration, more string) string {
	return fmt.Sprintf("{ask: {f: read, every-key: true, at: %s, retry: none, timeout: %v%s}}", at, timeout, more)
}

// pausedLeader sends reads to a frozen leader after the others have overwritten the values. The
// leader finds them when it continues, perhaps before it learns that it no longer leads. Sometimes
// a partition keeps it from learning that.
func (w *writer) pausedLeader() (steps []string) {
	victims := w.replicas()
	if victims == nil || !w.has("pause") {
		return nil
	}
	if w.aims() { // else one of all nodes is the leader
		victims = slices.Repeat([]string{string(nemesis.Leader)}, 4)
	}
	w.choose("workload.keys", 1)
	w.choose("workload.timeout", "500ms") // clients may hang at a node that forwards to the frozen one
	for _, victim := range victims {
		e := w.newEpisode(nemesis.Selector(victim))
		pause := e.fault(form("pause", "$nodes"), same)
		name := e.name()
		read := readAll("nodes of "+name, 3*time.Second, ", background: true")
		inner := append(w.takeover(), read, read, read, "{wait: 500ms}")
		if w.has("partition") && w.chance(50) {
			cut := e.fault(form("partition", isolations["partition"]), same)
			inner = []string{during(cut, append(inner, "{end: "+name+"}", w.wait(unnoticed))...)}
		}
		steps = append(steps, during(pause, inner...), w.recovery(1))
	}
	return steps
}

// eachLeads follows ordinary episodes with a read of all keys at each node while it leads. Where
// only the leader answers, nothing else shows what the others hold.
//
// No command makes a node lead on every system, but this does. One minority is down while the
// others write. A second one goes down before the first is back. Of the nodes that are up then,
// only one has all writes, and only that one may be elected. It is in the next minority to go down.
func (w *writer) eachLeads() []string {
	nodes := w.replicas()
	kinds := slices.DeleteFunc([]string{"kill", "partition", "pause"}, func(k string) bool { return !w.has(k) })
	if nodes == nil || len(kinds) == 0 {
		return nil
	}
	w.choose("workload.rate", "150/s")
	w.writeOnce(50)
	var written []string
	// An election that never ends, or a node that follows no more, shows when a write needs it.
	if w.calm.Timeouts.Election > 0 || w.elects && w.can("transfer") {
		written = w.demandWrite()
		if len(nodes) > fewestNodes+1 {
			written = w.demandOfAnyMajority()
		}
		if len(kinds) > 1 && kinds[0] == "kill" { // a restart would repair that node
			kinds = kinds[1:]
		}
	}
	steps := w.episodeSteps()
	for i := 0; i < len(nodes) && written == nil; i++ {
		steps = append(steps, w.newEpisode(nemesis.Selector(nodes[i])).rely()...)
	}
	kind, e := pick(w.random, kinds), w.newEpisode(same)
	text := cmp.Or(isolations[kind], "$nodes")
	size, ring := (len(nodes)-1)/2, slices.Concat(nodes, nodes)
	minority := func(turn int) []string { return ring[turn*size%len(nodes):][:size] }
	var down func(turn int) string
	down = func(turn int) string {
		inner := slices.Clone(written)
		if inner == nil {
			inner = w.takeover()
		}
		if turn > 0 {
			read := readAll(minority(turn + 1)[0], max(w.time(2*failover), 3*time.Second)+w.lessons.start, "")
			if w.can("load") { // else new keys may come faster than a slow system reads them
				read = during("load: 0/s", read)
			}
			inner = slices.Concat([]string{"{end: " + e.name() + "}"}, written, []string{read, w.wait(1)})
		}
		fault := e.fault(form(kind, text), nemesis.Selector("["+strings.Join(minority(turn), ", ")+"]"))
		if turn < len(nodes) {
			inner = append(inner, down(turn+1))
		}
		return during(fault, inner...)
	}
	return append(steps, down(0), w.recovery(1))
}

// usualSlowest is a time-out that many libraries have.
const usualSlowest = 30 * time.Second

// longOutage outlasts the slowest time-out of the system. The clients wait even longer, so a
// request that a node sends again still counts. The slower the time-out, the rarer the run.
func (w *writer) longOutage() []string {
	slowest := cmp.Or(w.calm.Timeouts.Slowest, usualSlowest)
	kind, ok := w.kind(nemesis.CutsLinks, nemesis.StopsNodes)
	if !ok || w.round%int((slowest+usualSlowest-1)/usualSlowest) != 0 {
		return nil
	}
	span := (slowest + slowest/10 + w.time(failover)).Round(100 * time.Millisecond)
	w.prefer("append", "{read: 1, append: 4}") // a list shows each duplicate
	w.choose("workload.rate", "40/s")
	w.patientClients(span + 10*time.Second)
	e := w.newEpisode(w.selector())
	steps := []string{fmt.Sprintf("{%s, for: %v}", e.fault(kind, same), span), w.recovery(failover)}
	// A node that is down refuses connections at once, so its peers use up their attempts much sooner.
	if w.has("kill") && !slices.Contains(effects(kind.Name), "kill") {
		steps = append(steps, fmt.Sprintf("{kill: one, for: %v}", span), w.recovery(failover))
	}
	return steps
}
