package draw

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/workload"
)

// Recipes for whole runs change what the clients do with these methods.

// prefer chooses a workload and its mix, as far as the user has left that open. An empty mix is the
// workload's usual one.
func (d *draft) prefer(name, mix string) {
	if !d.isOpen("workload.mix") || !d.isOpen("workload.name") && d.base.Workload.Name != name {
		return
	}
	other := *d
	other.drop("workload.aborts", "workload.mix", "workload.watchers") // these belong to the workload that was drawn
	settings := []string{"workload.name=" + name}
	if mix != "" {
		settings = append(settings, "workload.mix="+mix)
	}
	if other.try(settings...) {
		*d = other
		d.propose("workload.watchers", true)
	}
}

// registers lets the clients read and write registers, and reports whether they do.
func (d *draft) registers() bool {
	d.prefer("register", "{read: 1, write: 2}")
	mix := d.base.Workload.Mix
	return mix.Read > 0 && mix.Write > 0
}

// lists lets the clients append to many lists, and reports whether they do. A node may apply a
// write twice, because its snapshot was ahead of the index in it. A register would not show that.
func (d *draft) lists() bool {
	if d.excludes("append") || slices.Contains(d.lessons.Failing, "append") {
		return false
	}
	d.prefer("append", "{read: 1, append: 4}")
	mix := d.base.Workload.Mix
	if mix.Read == 0 || mix.Append == 0 {
		return false
	}
	d.propose("workload.keys", max(d.base.Workload.Keys, 100)) // so that the lists stay short
	return true
}

// listsOrRegisters keeps the lists of a run that has drawn them. It reports whether the clients
// have one of the two.
func (d *draft) listsOrRegisters() bool {
	return d.base.Workload.Name == "append" && d.lists() || d.registers()
}

// refusalFactor returns how many writes the clients send for each one that is served. That is more
// than one if followers refuse writes.
func (d *draft) refusalFactor() float64 {
	l, retry := d.lessons.Leader, d.base.Workload.Retry
	if l.Failover == 0 || l.Forwards || retry != "" && retry != workload.RetryNone {
		return 1
	}
	return float64(max(1, len(d.base.Layout().Serving(d.members()))))
}

// patientClients raises the time-out of operations, even one that the user has set. A longer one
// only leaves fewer outcomes unknown.
func (d *draft) patientClients(least time.Duration) {
	if d.base.Workload.Timeout < least {
		d.try(fmt.Sprintf("workload.timeout=%v", least))
	}
}

// writeOnce lets about so many operations a second go to keys that are written only once. Otherwise
// later writes cover what a node has lost. A slow system gets fewer: the run must read them all.
func (d *draft) writeOnce(perSecond float64) {
	perSecond *= d.lessons.usualRate() / highestRate
	if now := d.base.Workload; now.WriteOnce == 0 && now.Rate > 0 {
		d.try(fmt.Sprintf("workload.write-once=%.0f%%", min(max(100*perSecond/float64(now.Rate), 5), 80)))
	}
}

// pad lets the clients write values of up to this size. Half of them stay small, so a store that
// refuses large ones is still tested.
func (d *draft) pad(largest float64) {
	// The values are a seventh of this on average, so clients write at most about 2 MB a second.
	const largestTimesRate = 16 << 20
	if !d.registers() || d.base.Workload.Rate == 0 || d.base.Workload.LargestValue > 0 {
		return
	}
	d.writeOnce(100)
	d.patientClients(6 * time.Second)
	// A store may cut off or trim padding, and then a cas would not find what it expects.
	now := d.base.Workload
	served := float64(now.Rate) / d.refusalFactor()
	d.try(fmt.Sprintf("workload.mix={read: %d, write: %d}", now.Mix.Read, now.Mix.Write),
		fmt.Sprintf("workload.largest-value=%.0f", min(largest, largestTimesRate/served)))
}

// attempt returns how long a client that retries waits before it sends a request again.
func (d *draft) attempt() time.Duration {
	return cmp.Or(d.base.Workload.Attempt, d.base.Workload.Timeout/4)
}

// canRaiseLoad is false if the hunt has had to ease the load.
func (w *writer) canRaiseLoad() bool { return w.can("load") && w.lessons.Ease == 0 }

// atRate changes the rate of the clients during some steps.
func (e *episode) atRate(perSecond float64, inner ...steps) steps {
	return during(e.strike("load: %.0f/s", perSecond), inner...)
}

// awaitingLeader sets a load under which the next leader soon gets its first write: an old lease
// may outlast the election by only a moment. If followers refuse writes, clients try often. If they
// pass writes on, clients try seldom, or all of them would still wait for the old leader.
func (e *episode) awaitingLeader(inner steps) steps {
	load := e.base.Workload
	if !e.lessons.Leader.Forwards {
		if often := e.lessons.burst(200); e.canRaiseLoad() && 0 < load.Rate && float64(load.Rate) < often {
			return e.atRate(often, inner)
		}
		return inner
	}
	free := load.Clients
	if load.Watchers {
		free -= len(e.base.Readers())
	}
	seldom := max(2, float64(free)/min(load.Timeout, e.beats(failover)).Seconds())
	if !e.can("load") || 0 < load.Rate && float64(load.Rate) <= seldom {
		return inner
	}
	return e.atRate(seldom, inner)
}
