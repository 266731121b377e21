package scenario

import (
	"cmp"
	"math/rand/v2"
	"time"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/liveness"
	"schism/checker/staleness"
	raftclient "schism/clients/raftkv"
	"schism/history"
	"schism/nemesis"
	"schism/systems/raftkv"
	"schism/workload"
)

// Scenario is one test: which system, which clients, which faults, what is promised and what should
// be found. Its fields are those of the YAML.
type Scenario struct {
	Name        string `yaml:"name"`
	Description string `yaml:"description"`
	// Source links to where the anomaly that the scenario finds is published.
	Source string `yaml:"source,omitempty"`
	// Seed fixes the operations and the choices of the faults, but not the timing inside the system.
	// 0 means a random seed, which the run records.
	Seed uint64 `yaml:"seed"`
	// Choice has the values that the seed chose for the settings that vary. The settings
	// themselves have these values, too.
	Choice       checker.Choice `yaml:"choice,omitempty"`
	combinations []*Scenario    // nil: nothing varies
	services     []string       // of a compose file, which are no nodes, and which faults name
	byChecks     bool           // the file names no workload, and its checks have chosen one
	// Alone makes a suite run nothing else at the same time, because the limits of the scenario only
	// hold on an idle machine.
	Alone    bool             `yaml:"alone,omitempty"`
	Cluster  ClusterSpec      `yaml:"cluster"`
	Client   ClientSpec       `yaml:"client,omitempty"`
	Timeouts Timeouts         `yaml:"timeouts,omitempty"` // of the system
	Workload WorkloadSpec     `yaml:"workload"`
	Nemesis  nemesis.Schedule `yaml:"nemesis,omitempty"`
	// Isolation is the isolation level that the system promises. The default is the strictest one.
	Isolation string          `yaml:"isolation,omitempty"`
	Checks    []string        `yaml:"checks,flow"`
	Limits    liveness.Limits `yaml:"limits,omitempty"` // of the check liveness
	// Staleness limits how stale a read may be. The check staleness uses it.
	Staleness staleness.Limits `yaml:"staleness,omitempty"`
	Require   Require          `yaml:"require,omitempty"`
	Expect    judge.Expect     `yaml:"expect"`
}

// Require lists what must happen in a run. If something does not, the run is vacuous.
type Require struct {
	OKRate  workload.Rate  `yaml:"ok-rate,omitempty"` // successful operations a second
	Retried int            `yaml:"retried,omitempty"` // operations that succeeded on a retry
	Changes int            `yaml:"changes,omitempty"` // additions and removals of members that happen
	During  []judge.During `yaml:"during,omitempty,flow"`
	// The keys of Holders and Answers are names of operations in the schedule. Holders is how many
	// nodes had the entry on disk when a step counted them. Answers is the outcome.
	Holders map[string]int          `yaml:"holders,omitempty,flow"`
	Answers map[string]history.Kind `yaml:"answers,omitempty,flow"`
	Fired   []string                `yaml:"fired,omitempty,flow"` // failpoints that must fire
	// Refused are the nodes that must refuse to start after the schedule damaged their logs.
	Refused []string `yaml:"refused,omitempty,flow"`
}

// MaxNodes bounds a cluster: every node has a process and links to all others.
const MaxNodes = 50

// Defaults returns a scenario with the default of every optional field.
func Defaults() *Scenario {
	return &Scenario{
		Cluster: ClusterSpec{Runtime: "auto", Nodes: 5, System: "raft-kv", Options: raftkv.New()},
		Client:  ClientSpec{Driver: "raft-kv", Options: raftclient.New(), usual: true},
		Workload: WorkloadSpec{
			Name: "register", Clients: 5 * clientsPerNode, Keys: 3, Duration: 10 * time.Second, Timeout: time.Second,
			Mix: Mix{Read: 5, Write: 4, CAS: 1}, // of register
		},
		Checks: judge.UsualChecks(judge.Linearizable),
		Expect: judge.Expect{Verdict: checker.Valid},
	}
}

// Nodes are the names of the cluster's nodes, with its spares.
func (s *Scenario) Nodes() []string {
	if system, ok := s.Cluster.external(); ok {
		return system.NodeNames()
	}
	return s.Cluster.numbered()
}

// Resolve returns the scenario with a seed, and with the values that this seed chooses. An empty
// runtime and a seed of 0 keep those of the scenario.
func (s *Scenario) Resolve(runtime string, seed uint64) *Scenario {
	c := *s
	c.Cluster.Runtime = cmp.Or(runtime, c.Cluster.Runtime)
	c.Seed = cmp.Or(seed, c.Seed)
	for c.Seed == 0 {
		c.Seed = uint64(rand.Uint32()) // short enough to be typed
	}
	if n := uint64(len(s.combinations)); n > 0 {
		chosen := *s.combinations[c.Seed%n]
		chosen.Seed, chosen.Cluster.Runtime = c.Seed, c.Cluster.Runtime
		return &chosen
	}
	return &c
}

// Encode is the scenario as YAML. Load reads it back.
func (s *Scenario) Encode() ([]byte, error) { return yaml.Marshal(s) }

// Shortest is the minimum time for which clients send operations, if the run goes as planned.
func (s *Scenario) Shortest() time.Duration {
	d := s.Workload.Duration
	if s.Workload.Stop == StopAfterFaults {
		return min(d, s.Nemesis.Shortest(d))
	}
	return d
}
