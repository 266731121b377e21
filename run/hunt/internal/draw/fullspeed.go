package draw

import (
	"slices"
	"time"

	"schism/history"
	"schism/workload"
)

// measuring is the part of this opening that each shard and each night has for itself.
const measuring = "measuring"

// fullSpeed lets the clients of the next workload send as fast as answers come. The calm before
// shows the latency, and the burst the capacity.
func (e *episode) fullSpeed() steps {
	if e.lessons.Running[FullSpeed] > 0 { // two would share the processors
		return e.lacks("another run is at full speed")
	}
	if !e.can("load") {
		return e.lacks("it needs the fault load")
	}
	names := append([]string{"register", "counter", "append"}, workload.Names()...)
	first := e.opens(measuring)
	if !slices.ContainsFunc(names, func(name string) bool {
		if due := e.owns(name) && e.opens(name); !due && !first {
			return false
		}
		e.prefer(name, "")
		return e.base.Workload.Name == name
	}) {
		return e.lacks("each workload has had its turn")
	}
	e.propose("workload.mix", mixOf(e.base, func(f string) int {
		if f == history.Read { // lists grow long
			return 1
		}
		return 4
	}))
	e.propose("workload.watchers", false)
	e.propose("workload.keys", 2)
	e.propose("workload.clients", min(24, e.mostClients()))
	e.propose("workload.rate", "20/s")
	e.propose("workload.timeout", "10s")
	const operations = 1500 // more would keep the processors from the other runs
	span := time.Second
	if capacity := e.lessons.Pace.Capacity; capacity > 0 {
		span = min(max(time.Duration(operations/capacity*1000)*time.Millisecond, 500*time.Millisecond), 4*time.Second)
	}
	return join(wait(time.Second), lasting(e.strike("load: 100k/s"), span), e.untilWritten())
}
