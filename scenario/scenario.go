// Package scenario reads and checks scenarios: the YAML files that say which system to test, with
// which clients and faults, and what to expect. It also explains the names that they can use.
package scenario

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/liveness"
	"schism/checker/staleness"
	raftclient "schism/clients/raftkv"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/nemesis"
	"schism/systems/commands"
	"schism/systems/compose"
	"schism/systems/pods"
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
	// Seed fixes the operations and the choices of the faults; the timing inside the system it
	// cannot fix. 0: a random one, which the run writes down.
	Seed uint64 `yaml:"seed"`
	// Choice has the values that the seed chose for the settings that vary. They also stand in their
	// places.
	Choice       checker.Choice `yaml:"choice,omitempty"`
	combinations []*Scenario    // nil: nothing varies
	// Alone keeps a suite from running anything beside it: its limits mean nothing on a machine that
	// others keep busy.
	Alone    bool             `yaml:"alone,omitempty"`
	Cluster  ClusterSpec      `yaml:"cluster"`
	Client   ClientSpec       `yaml:"client,omitempty"`
	Workload WorkloadSpec     `yaml:"workload"`
	Nemesis  nemesis.Schedule `yaml:"nemesis,omitempty"`
	// Isolation is what the transactions of the workload are promised; empty: the strictest level.
	Isolation string          `yaml:"isolation,omitempty"`
	Checks    []string        `yaml:"checks,flow"`
	Limits    liveness.Limits `yaml:"limits,omitempty"` // of the check liveness
	// Staleness is how stale reads may be, to the check of that name.
	Staleness staleness.Limits `yaml:"staleness,omitempty"`
	Require   Require          `yaml:"require,omitempty"`
	Expect    judge.Expect     `yaml:"expect"`
}

// Require states what makes a run worth anything; below it the run is vacuous.
type Require struct {
	OKRate  workload.Rate  `yaml:"ok-rate,omitempty"` // successful operations a second
	Retried int            `yaml:"retried,omitempty"` // operations that succeeded after an attempt that did not
	During  []judge.During `yaml:"during,omitempty,flow"`
	// By the names of operations of the schedule: how many nodes held their entries on their disks
	// when that was counted, and what the answer to them was.
	Holders map[string]int          `yaml:"holders,omitempty,flow"`
	Answers map[string]history.Kind `yaml:"answers,omitempty,flow"`
	Fired   []string                `yaml:"fired,omitempty,flow"` // failpoints that announced themselves
	// Refused are the nodes that did not start from logs which the schedule had damaged.
	Refused []string `yaml:"refused,omitempty,flow"`
}

// MaxNodes bounds a cluster: every node has a process and links to all others.
const MaxNodes = 50

// Load reads a scenario. Everything that is wrong with it is in the error, a line each. Each set is
// a path and a value that replace what stands in the file: "workload.rate=500/s".
//
// If settings vary, the result has the first value of each, and a run has those that its seed
// chooses. To change a field of such a scenario, call Resolve first, and change what that returns.
func Load(path string, set ...string) (*Scenario, error) { return LoadVariant(path, "", set...) }

// LoadVariant reads one variant of a scenario; of a file that has variants one must be chosen.
func LoadVariant(path, variant string, set ...string) (*Scenario, error) {
	data, err := ReadFile(path, strictyaml.MaxBytes)
	if err != nil {
		return nil, err
	}
	return ParseVariant(path, data, variant, set...)
}

// LoadVariants reads every variant of a scenario, or the only one there is.
func LoadVariants(path string, set ...string) ([]*Scenario, error) {
	data, err := ReadFile(path, strictyaml.MaxBytes)
	if err != nil {
		return nil, err
	}
	return ParseVariants(path, data, set...)
}

// LoadRecorded reads the scenario of a run that is over. The program that ran it may have had a
// driver that this one does not have.
func LoadRecorded(path string) (*Scenario, error) {
	data, err := ReadFile(path, strictyaml.MaxBytes)
	if err != nil {
		return nil, err
	}
	s := Defaults()
	s.Client.recorded = true
	return s.parse(path, data, "", nil)
}

// ReadFile reads a file, but only one byte more than limit: a device or a pipe may never end.
// Whoever parses the content refuses what is longer.
func ReadFile(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, limit+1))
}

// Parse reads a scenario from memory; the file's name is for the errors.
func Parse(file string, data []byte, set ...string) (*Scenario, error) {
	return ParseVariant(file, data, "", set...)
}

// ParseVariants reads every variant of a scenario from memory, or the only one there is.
func ParseVariants(file string, data []byte, set ...string) ([]*Scenario, error) {
	names := variants(file, data)
	if len(names) == 0 {
		s, err := Parse(file, data, set...)
		return []*Scenario{s}, err
	}
	all := make([]*Scenario, len(names))
	for i, name := range names {
		s, err := ParseVariant(file, data, name, set...)
		if err != nil { // it may be wrong with all of them
			return nil, err
		}
		all[i] = s
	}
	return all, nil
}

// variantsField holds what a scenario is run as: each variant is laid over the rest of the file.
const variantsField = "variants"

// variants are the names of a file's variants. What is wrong with it Parse will tell.
func variants(file string, data []byte) []string {
	o := &strictyaml.Overlays{Field: variantsField}
	_ = strictyaml.DecodeOverlaid(file, data, Defaults(), o, nil).Err()
	return o.Names()
}

// parse reads a scenario over its defaults, with one combination of the settings that vary.
func (s *Scenario) parse(
	file string, data []byte, variant string, vary *strictyaml.Vary, set ...string,
) (*Scenario, error) {
	s.Workload.Mix = Mix{}                             // what is given is the whole mix
	s.Client = ClientSpec{recorded: s.Client.recorded} // the system chooses the driver
	o := &strictyaml.Overlays{Field: variantsField, Choice: variant}
	d := strictyaml.DecodeOverlaid(file, data, s, o, vary, set...)
	if vary != nil && vary.Choice != nil {
		s.Choice = vary.Choice
	}
	maps.DeleteFunc(s.Choice, func(path, _ string) bool { return strictyaml.IsSet(path, set) }) // a repeated run
	switch names := o.Names(); {
	case d.Failures() > 0:
	case variant == "" && len(names) > 0:
		d.Errorf("--variant "+names[0]+", for example", []any{s}, "the scenario has variants, of which one is run: %s",
			strings.Join(names, ", "))
	default:
		if variant != "" {
			s.Name += "-" + variant
		}
		s.check(filepath.Dir(file), d)
		if !s.Client.recorded { // to judge a run needs no password
			d.CheckVariables("cluster", "client", "nemesis")
		}
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	return s, nil
}

// Defaults is a scenario in which everything that may be left out has its value.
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

// Nodes are the names of the cluster's nodes.
func (s *Scenario) Nodes() []string {
	if p, ok := commands.Without(s.Cluster.Options).(*compose.Project); ok {
		return p.Nodes
	}
	if p, ok := commands.Without(s.Cluster.Options).(*pods.Pods); ok {
		return p.Names
	}
	return cluster.Names(s.Cluster.Nodes)
}

// check reports what each field alone cannot tell. The scenario stands in folder.
func (s *Scenario) check(folder string, d *strictyaml.Document) {
	if !scenarioName.MatchString(s.Name) {
		d.Errorf("name: stale-read, for example; the run's directory is called so", []any{&s.Name},
			"the scenario needs a name of lower-case letters, digits and hyphens, found %q", s.Name)
	}
	if names := RuntimeNames(); !slices.Contains(names, s.Cluster.Runtime) {
		d.Errorf(strictyaml.DidYouMean(s.Cluster.Runtime, names), []any{&s.Cluster.Runtime}, "unknown runtime %q",
			s.Cluster.Runtime)
	}
	if s.Cluster.Nodes < 1 || s.Cluster.Nodes > MaxNodes {
		d.Errorf(fmt.Sprintf("1 to %d", MaxNodes), []any{&s.Cluster.Nodes, &s.Cluster}, "a cluster of %d nodes",
			s.Cluster.Nodes)
		return // what follows speaks of the nodes
	}
	s.checkPods(d)
	s.composePort(d)
	if !s.Client.recorded { // else it was checked before the run
		s.Cluster.Options.Check(d)
	}
	s.checkRuntime(d)
	s.Client.choose(s.Cluster.System, d)
	if !d.Has(&s.Workload.Clients) {
		s.Workload.Clients = clientsPerNode * s.Cluster.Nodes
	}
	s.Workload.check(d)
	s.Workload.checkWatchers(s.Cluster.Nodes, d)
	s.Nemesis.Check(s.Nodes(), s.Workload.Duration, d)
	s.checkAbilities(d)
	s.checkPlaces(d)
	s.checkAsks(d)
	s.checkClient(d)
	s.checkTraces(d)
	s.checkProgram(folder, d)
	s.checkControl(d)
	s.checkIsolation(d)
	s.checkNames(d)
	s.checkLimits(d)
	s.checkStaleness(d)
	s.checkRequire(d)
}

func (s *Scenario) checkNames(d *strictyaml.Document) {
	if len(s.Checks) == 0 {
		d.Errorf("leave it out for the usual ones", []any{&s.Checks}, "a run without a check proves nothing")
	}
	for i := range s.Checks {
		c, known := judge.FindCheck(s.Checks[i])
		if !known {
			d.Errorf(strictyaml.DidYouMean(s.Checks[i], judge.CheckNames()), []any{&s.Checks[i]}, "unknown check %q",
				s.Checks[i])
		}
		if missing := s.lacks(c.Name); missing != "" {
			d.Errorf(s.wayOut(missing, "leave it out"), []any{&s.Checks[i]},
				"the check %s does not work with the system %s, which %s", c.Name, s.Cluster.Name(), missing)
		}
		if c.Models != nil && s.ModelName() != "" && !slices.Contains(c.Models, s.ModelName()) {
			d.Errorf("it supports "+strings.Join(c.Models, ", "), []any{&s.Checks[i]},
				"the check %s does not support the model %s", c.Name, s.ModelName())
		}
	}
	for _, list := range [][]string{s.Expect.Anomalies, s.Expect.Allow} {
		for i := range list {
			if !slices.Contains(checker.AnomalyNames(), list[i]) {
				d.Errorf(strictyaml.DidYouMean(list[i], checker.AnomalyNames()), []any{&list[i]}, "unknown anomaly %q", list[i])
			}
		}
	}
	for i := range s.Expect.Exits {
		if node := &s.Expect.Exits[i]; !slices.Contains(s.Nodes(), *node) {
			d.Errorf(strictyaml.DidYouMean(*node, s.Nodes()), []any{node}, "there is no node %q", *node)
		}
	}
	if len(s.Expect.Anomalies) > 0 && s.Expect.Verdict != checker.Invalid {
		d.Errorf("verdict: invalid", []any{&s.Expect.Verdict, &s.Expect},
			"anomalies are expected, but not the verdict invalid")
	}
	if some := len(s.Expect.Anomalies)+len(s.Expect.Allow) > 0; s.Expect.Verdict == checker.Invalid && !some {
		d.Errorf("anomalies: [stale-read], for example", []any{&s.Expect.Verdict, &s.Expect},
			"invalid is expected, and no anomaly is: whatever is found would not be as expected")
	}
}

func (s *Scenario) checkRequire(d *strictyaml.Document) {
	var kinds []string
	s.Nemesis.Each(func(step *nemesis.Step) {
		if step.Fault != nil {
			kinds = append(kinds, step.Fault.Kind())
		}
	})
	if r := &s.Require; r.Retried < 0 {
		d.Errorf("", []any{&r.Retried, r}, "a number of operations cannot be negative")
	} else if none := s.Workload.Retry == "" || s.Workload.Retry == workload.RetryNone; r.Retried > 0 && none {
		d.Errorf("retry: same-identity, in the workload", []any{&r.Retried, r}, "clients that try once retry nothing")
	}
	s.checkNamed(d)
	for i := range s.Require.Refused {
		if node := &s.Require.Refused[i]; !slices.Contains(s.Nodes(), *node) {
			d.Errorf(strictyaml.DidYouMean(*node, s.Nodes()), []any{node}, "there is no node %q", *node)
		} else if !slices.ContainsFunc(kinds, nemesis.LeavesDamage) {
			d.Errorf("add corrupt-tail: "+*node+" to the nemesis", []any{node}, "no fault damages the disk of %s", *node)
		}
	}
	for i := range s.Require.During {
		r := &s.Require.During[i]
		if !slices.Contains(kinds, r.Fault) {
			d.Errorf(strictyaml.DidYouMean(r.Fault, kinds), []any{&r.Fault, r}, "the nemesis has no fault %q", r.Fault)
		}
		if r.Asked < 0 || r.OK < 0 || r.OKAtMost != nil && *r.OKAtMost < 0 {
			d.Errorf("", []any{r}, "a number of operations cannot be negative")
		}
		if r.Asked == 0 && r.OK == 0 && r.OKAtMost == nil {
			d.Errorf("add asked: 20, ok: 1 or ok-at-most: 0", []any{r}, "this requires nothing")
		}
	}
}

// Resolve is the scenario with everything chosen that was left open. An empty runtime and a seed of
// 0 leave the scenario's own.
func (s *Scenario) Resolve(runtime string, seed uint64) *Scenario {
	c := *s
	if runtime != "" {
		c.Cluster.Runtime = runtime
	}
	if seed != 0 {
		c.Seed = seed
	}
	for c.Seed == 0 {
		var b [8]byte
		_, _ = rand.Read(b[:])                            // it never fails
		c.Seed = uint64(binary.LittleEndian.Uint32(b[:])) // short enough to be typed
	}
	if n := uint64(len(s.combinations)); n > 0 {
		chosen := *s.combinations[c.Seed%n]
		chosen.Seed, chosen.Cluster.Runtime = c.Seed, c.Cluster.Runtime
		return &chosen
	}
	return &c
}

// Encode is the scenario as YAML. Load reads it back.
func (s *Scenario) Encode() ([]byte, error) {
	return yaml.Marshal(s)
}

// Shortest is the least that the clients of a run that goes as ordered ask.
func (s *Scenario) Shortest() time.Duration {
	d := s.Workload.Duration
	if s.Workload.Stop == StopAfterFaults {
		return min(d, s.Nemesis.Shortest(d))
	}
	return d
}
