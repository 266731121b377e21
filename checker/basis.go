package checker

import (
	"fmt"
	"time"
)

// Basis says what a verdict rests on: how much the clients did, and how well the faults kept to the
// schedule. A change of the load does not count as a fault here.
type Basis struct {
	Faults int `json:"faults"` // that struck
	Silent int `json:"silent"` // faults during which no operation was sent
	// Sent counts the operations that began during a fault. Answered are those of them that the system
	// served before this fault ended.
	Sent     int `json:"sent"`
	Answered int `json:"answered"`
	// Unwritten counts the writes that were sent after the last fault, if the system served none of
	// them.
	Unwritten int `json:"unwritten,omitempty"`
	// Uncovered says which gross failures the checks of the run allow, in one sentence each.
	Uncovered []string `json:"uncovered,omitempty"`

	Load *Load     `json:"load,omitempty"` // nil: the workload has no rate
	Late []Overrun `json:"late,omitempty"` // faults that struck late, the worst first
	Long []Overrun `json:"long,omitempty"` // faults that lasted ten times as long as planned, the worst first
}

// Load compares what the clients sent with the rate of the workload, in the first Seconds of a run.
type Load struct {
	Sent    int     `json:"sent"`
	Planned int     `json:"planned"`
	Seconds float64 `json:"seconds"`
}

// Overrun is a time of a fault that exceeded the plan, in seconds.
type Overrun struct {
	Fault   string  `json:"fault"`
	Planned float64 `json:"planned"`
	Actual  float64 `json:"actual"`
}

// Sentences returns the basis in a few sentences. It returns none for nil.
func (b *Basis) Sentences() (all []string) {
	if b == nil {
		return nil
	}
	say := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	switch faults := ShowCount(b.Faults, "fault"); {
	case b.Faults == 0:
		say("The run had no fault.")
	case b.Sent == 0:
		say("Clients sent no operation during %s, only before or afterwards.", faults)
	case b.Silent > 0:
		say("Clients sent %s during %d of %s, and %d succeeded in that time.", ShowCount(b.Sent, "operation"),
			b.Faults-b.Silent, faults, b.Answered)
	default:
		say("Clients sent %s during %s, and %d succeeded in that time.", ShowCount(b.Sent, "operation"), faults,
			b.Answered)
	}
	if b.Unwritten > 0 {
		say("After the last fault, clients sent %s, and none succeeded. Only the check recovery waits for one.",
			ShowCount(b.Unwritten, "write"))
	}
	if l := b.Load; l != nil && l.Planned > 0 {
		say("Clients sent %d%% of the planned load: %d of %s in %s.", min(100, 100*l.Sent/l.Planned), l.Sent,
			ShowCount(l.Planned, "operation"), showSeconds(l.Seconds))
	}
	if len(b.Late) > 0 {
		o := b.Late[0]
		say("%s came late: %s struck at %s instead of %s.", ShowCount(len(b.Late), "fault"), o.Fault,
			showSeconds(o.Actual), showSeconds(o.Planned))
	}
	if len(b.Long) > 0 {
		o := b.Long[0]
		say("%s lasted at least ten times as long as planned: %s was over after %s instead of %s.",
			ShowCount(len(b.Long), "fault"), o.Fault, showSeconds(o.Actual), showSeconds(o.Planned))
	}
	return append(all, b.Uncovered...)
}

func showSeconds(s float64) string {
	if s == 0 {
		return "0 s"
	}
	return ShowSpan(time.Duration(s * float64(time.Second)))
}
