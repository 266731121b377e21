package hunt

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// stateFile holds what a hunt knows, in its directory.
const stateFile = "hunt.json"

// State is all that a hunt needs to go on after an interrupt.
type State struct {
	Format  int      `json:"format"`
	File    string   `json:"file"` // of the user's scenario, for its relative paths
	Text    string   `json:"text"`
	Variant string   `json:"variant,omitempty"`
	Set     []string `json:"set,omitempty"`
	Without []string `json:"without,omitempty"`
	With    []string `json:"with,omitempty"`
	Only    []string `json:"only,omitempty"`   // the recipes that it uses; empty: all
	Ignore  []string `json:"ignore,omitempty"` // anomalies that are no findings
	Runtime string   `json:"runtime"`
	Context string   `json:"context,omitempty"` // of kubectl
	Seed    uint64   `json:"seed"`
	// RecipeFiles has the user's own recipes: the texts of their files, by their paths.
	RecipeFiles map[string]string `json:"recipe_files,omitempty"`
	// Shard is the part of the search that this hunt does.
	Shard Shard `json:"shard,omitzero"`
	// Known are the findings in the user's folder KnownDir.
	Known    []*Known `json:"known,omitempty"`
	KnownDir string   `json:"known_dir,omitempty"`

	Name string `json:"name,omitempty"` // of the scenario
	// Binaries has the digests of schism and of the system's programs, by their names.
	Binaries map[string]string `json:"binaries,omitempty"`
	// Recordable is true if `schism record` takes its findings.
	Recordable bool `json:"recordable,omitempty"`
	// Gaps say what a merged hunt lacks.
	Gaps []string `json:"gaps,omitempty"`

	For      time.Duration  `json:"for"`
	Spent    time.Duration  `json:"spent"`
	Runs     int            `json:"runs"` // the number of the last run
	Verdicts map[string]int `json:"verdicts"`
	Findings []*Finding     `json:"findings"`
	// Recipes has the account of each recipe that has had a run, by its name.
	Recipes map[string]*Account `json:"recipes,omitempty"`
	// Undecided are the runs with the verdict unknown, or without a verdict.
	Undecided []int `json:"undecided,omitempty"`
	// Bypassed is the first proof that the nodes go around a fault of links; empty: there is none.
	Bypassed string `json:"bypassed,omitempty"`
	// Vacuous is the last vacuous run, with its reason.
	Vacuous string `json:"vacuous,omitempty"`
	// Wasted counts the runs that proved nothing, by their causes.
	Wasted map[string]waste `json:"wasted,omitempty"`
	// Panics are those that nodes have survived.
	Panics []panicKind `json:"panics,omitempty"`
	// Cut is the last run that the end of the hunt has cut short; 0: there is none.
	Cut int `json:"cut,omitempty"`
	// Seen has what each run found, by its number. Learned has what the runs showed about the
	// system, and Harmless the errors in the logs of valid runs. These are for the hunt alone.
	Seen     map[int]*sighting `json:"seen,omitempty"`
	Learned  experience        `json:"learned,omitzero"`
	Harmless []string          `json:"harmless,omitempty"`

	stalled int // runs of the search that now wait unusually long for their system
}

// Finding is one cause of anomalies.
type Finding struct {
	Name string `json:"name"` // "lost-write-1"
	// Anomalies are all that it has caused. The first one names it, and its scenario must show
	// that.
	Anomalies []string          `json:"anomalies"`
	Message   string            `json:"message"`          // of the first anomaly
	Others    map[string]string `json:"others,omitempty"` // the messages of the others, by their names
	Runs      []int             `json:"runs"`             // that found it; its scenario comes from the first
	// Again counts the runs that ended early, because their system seemed stuck in the same way, and
	// those that allowed its crash and had it.
	Again int `json:"again,omitempty"`
	// Lags is true if its first run waited long for replicas: before it called their writes lost, or
	// before it called the system unavailable, because large values may have been on their way.
	Lags bool `json:"lags,omitempty"`
	// Early is true if the run in its folder misses only writes that were seen, but never answered.
	Early bool `json:"early,omitempty"`
	// LastWords are those of the nodes that crashed, if one of its anomalies is a crash.
	LastWords []string `json:"last_words,omitempty"`
	// Suspect names the fault that its proof points to. If its scenario lacks it, the last one is.
	Suspect string `json:"suspect,omitempty"`
	// Recipe has written that fault; without faults, it is that of its run. It may change while the
	// faults shrink. It is empty if an earlier version made the finding.
	Recipe string `json:"recipe,omitempty"`
	// Earlier are the runs that had used the cluster of the first one. Their faults may be a cause.
	Earlier []int `json:"earlier,omitempty"`
	// After is the time of the hunt at which the first of them found it.
	After time.Duration `json:"after"`
	// Share is the part of the repetitions of its first scenario that found it; 0: it has not come
	// back.
	Share float64 `json:"share,omitempty"`
	// Stage is how many stages of its examination are over.
	Stage int `json:"stage,omitempty"`
	// Rechecked is true if the hunt has tested that share a second time.
	Rechecked bool `json:"rechecked,omitempty"`
	// Missed counts the repetitions that did not find it before it came back.
	Missed int `json:"missed,omitempty"`
	// Ready is true once it has its fewest faults, and the hunt has looked for its control.
	Ready bool `json:"ready,omitempty"`
	// Split is true if the hunt has tested whether the faults that it does not need show it too.
	Split bool `json:"split,omitempty"`
	// Unshrunk is true if it has its first scenario again, because the smallest one never failed.
	Unshrunk bool `json:"unshrunk,omitempty"`
	// Spent is how long its examination has taken so far.
	Spent time.Duration `json:"spent,omitempty"`
	// Took is the longest time that a run of its scenario needed to find it.
	Took time.Duration `json:"took,omitempty"`
	// Calm is the longest time that such a run had waited for its next fault, or for the anomaly.
	Calm time.Duration `json:"calm,omitempty"`
	// Examined is false until the hunt has the smallest scenario, or knows that there is none.
	Examined bool `json:"examined"`
	// Failed of Of runs of its scenario, as it is now, found the first anomaly.
	Failed int `json:"failed"`
	Of     int `json:"of"`
	// Has are the kinds of faults and the settings of its scenario. It needs no others.
	Has []string `json:"has,omitempty"`
	// Needs are the kinds of faults and the settings that its scenario is known to need. Shows are
	// the anomalies of that scenario. Aliases are those that follow from them, and those of the
	// findings that were merged into this one.
	Needs   []string `json:"needs,omitempty"`
	Shows   []string `json:"shows,omitempty"`
	Aliases []string `json:"aliases,omitempty"`
	// Control is the change after which the scenario is valid; empty: none is known. Allows are the
	// anomalies of other findings that it may have even then.
	Control string   `json:"control,omitempty"`
	Allows  []string `json:"allows,omitempty"`
	// Known is the name of the known finding that it is; empty: it is new. Tested are the other
	// faults of its runs. If it is known, they have run without its own. If not, a run with them
	// has also shown it without them.
	Known  string   `json:"known,omitempty"`
	Tested []string `json:"tested,omitempty"`
	// Rejected are the changes that were tried in vain in this stage.
	Rejected []Attempt `json:"rejected,omitempty"`

	doing   string            // what the step that examines it now tries; empty: there is no such step
	tallies map[series]*tally // of its repetitions; only that step uses them
}

// The stages of an examination. Faults and features come first, because they set causes apart.
const (
	shrinkingFaults = iota
	shrinkingSettings
	counting
	controlling
)

// format is the version of the state file.
const format = 1

func (s *State) save(dir string) error {
	text, err := json.MarshalIndent(s, "", "  ")
	if err == nil {
		err = replace(filepath.Join(dir, stateFile), append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("save the state of the hunt: %w", err)
	}
	return nil
}

// replace writes a file beside the old one and renames it, so that neither a kill nor a full disk
// can destroy it.
func replace(path string, text []byte) error {
	if err := os.WriteFile(path+".new", text, 0o644); err != nil {
		return errors.Join(err, os.RemoveAll(path+".new"))
	}
	return os.Rename(path+".new", path)
}

// LoadState reads the state of a hunt from its directory.
func LoadState(dir string) (*State, error) {
	text, err := os.ReadFile(filepath.Join(dir, stateFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%s is not the directory of a hunt: it has no %s", dir, stateFile)
	}
	if err != nil {
		return nil, err
	}
	s := new(State)
	if err := json.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("read %s: %w", filepath.Join(dir, stateFile), err)
	}
	if s.Format != format {
		return nil, fmt.Errorf("%s has format %d, and this schism knows format %d", filepath.Join(dir, stateFile), s.Format,
			format)
	}
	upgradeState(s)
	return s, nil
}
