package causes

import (
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenario"
)

// A trait is something that a cause may need of a run: the effect of a fault, such as "kill", or
// the path of a setting that has an unusual value, such as "workload.retry". The files at whose
// calls a fault strikes count as a setting, such as "files.wal/*".

const filesPrefix = "files."

// Files returns a trait for each kind of file at whose calls the faults of a scenario strike, or
// which they have met in a run.
func Files(s *scenario.Scenario, met ...string) (traits []string) {
	add := func(files string) {
		if files != "" && files != "*" && files != "." {
			traits = append(traits, filesPrefix+files)
		}
	}
	for _, files := range met {
		add(files)
	}
	s.Nemesis.Each(func(step *nemesis.Step) {
		if m := step.Until.Moment(); m != nil {
			add(m.Files)
		}
		switch f := step.Fault.(type) {
		case *nemesis.DiskError:
			add(f.Files)
		case *nemesis.DiskHang:
			add(f.Files)
		}
	})
	slices.Sort(traits)
	return slices.Compact(traits)
}

// WithoutFiles returns the traits that name no files.
func WithoutFiles(traits []string) []string {
	return slices.DeleteFunc(slices.Clone(traits), func(t string) bool { return strings.HasPrefix(t, filesPrefix) })
}

// OfFiles returns the traits that name files.
func OfFiles(traits []string) []string {
	return slices.DeleteFunc(slices.Clone(traits), func(t string) bool { return !strings.HasPrefix(t, filesPrefix) })
}

// Faults returns the kind of each fault of a scenario.
func Faults(s *scenario.Scenario) (kinds []string) {
	for _, p := range s.Nemesis.Faults(s.Workload.Duration) {
		kinds = append(kinds, p.What.Fault.Kind())
	}
	return kinds
}

// Effects returns the traits of some kinds of faults, each once.
func Effects(kinds ...string) (traits []string) {
	for _, name := range kinds {
		kind, _ := nemesis.Find(name)
		for _, effect := range kind.Effects() {
			if !slices.Contains(traits, effect) {
				traits = append(traits, effect)
			}
		}
	}
	return traits
}

// MayCause reports whether a setting may be the cause of an anomaly. The others only change how
// likely the clients are to see one.
func MayCause(path string) bool {
	ofClients := []string{"mix", "watchers", "timeout", "once", "write-once"}
	return strings.Contains(path, ".") && !slices.Contains(ofClients, strings.TrimPrefix(path, "workload."))
}

// IsFeature reports whether a setting makes clients do something special, such as retries.
func IsFeature(path string) bool { return strings.HasPrefix(path, "workload.") && MayCause(path) }

// IsOption reports whether a setting is one of the cluster.
func IsOption(path string) bool { return strings.HasPrefix(path, "cluster.") }

// OfFaults returns the traits that are no settings.
func OfFaults(traits []string) []string { return slices.DeleteFunc(slices.Clone(traits), MayCause) }

// WithoutOptions returns the traits that are no settings of the cluster.
func WithoutOptions(traits []string) []string {
	return slices.DeleteFunc(slices.Clone(traits), IsOption)
}

// Essential leaves out the traits that only make a race more likely, if another fault remains.
func Essential(traits []string) []string {
	rest := slices.DeleteFunc(slices.Clone(traits), func(trait string) bool {
		kind, _ := nemesis.Find(trait)
		return kind.Traits.Incidental
	})
	if len(OfFaults(rest)) == 0 {
		return traits
	}
	return rest
}

// OnlyLoad reports whether a change of the load is the only fault among some traits.
func OnlyLoad(traits []string) bool { return slices.Equal(OfFaults(traits), []string{"load"}) }

// Subset reports whether all has each element of part.
func Subset(part, all []string) bool {
	return !slices.ContainsFunc(part, func(one string) bool { return !slices.Contains(all, one) })
}

// Overlap reports whether two lists share an element.
func Overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(one string) bool { return slices.Contains(b, one) })
}

// Strongest returns the essential faults among some traits. A power loss or a disk error stands for
// its kill.
func Strongest(traits []string) []string {
	faults := OfFaults(Essential(traits))
	return slices.DeleteFunc(slices.Clone(faults), func(milder string) bool { return len(beyond(milder, faults)) > 0 })
}

// damage returns the traits that drop or damage the data of a node.
func damage(traits []string) []string { return beyond("kill", traits) }

// beyond returns the traits that stop a node as a milder fault does, and also drop some of its
// data, or that damage its data before that fault. They have bugs of their own, which those of the
// milder fault must not hide.
func beyond(milder string, traits []string) []string {
	return slices.DeleteFunc(slices.Clone(traits), func(trait string) bool {
		k, _ := nemesis.Find(trait)
		drops := k.Traits.Includes == milder && k.Form.Class == nemesis.StopsNodes && k.Form.Text != "" && !k.Traits.MayExit
		return !drops && k.Traits.Worsens != milder
	})
}
