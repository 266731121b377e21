package scenario

import (
	"io"
	"maps"
	"os"
	"strings"

	"schism/configs/strictyaml"
)

// Load reads a scenario. The error lists all its mistakes, one on each line. Each set is a path and
// a value that override the file: "workload.rate=500/s".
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

// variants returns the names of a file's variants. Parse reports the mistakes of the file.
func variants(file string, data []byte) []string {
	o := &strictyaml.Overlays{Field: variantsField}
	_ = strictyaml.DecodeOverlaid(file, data, Defaults(), o, nil).Err()
	return o.Names()
}

// parse reads a scenario over its defaults, with one combination of the settings that vary.
func (s *Scenario) parse(
	file string, data []byte, variant string, vary *strictyaml.Vary, set ...string,
) (*Scenario, error) {
	d := s.decode(file, data, variant, vary, set...)
	if d.Failures() == 0 {
		s.complete(d)
		for _, check := range checks(s) {
			check(s, d)
		}
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	return s, nil
}

// decode lays the YAML over the defaults. It starts no program.
func (s *Scenario) decode(
	file string, data []byte, variant string, vary *strictyaml.Vary, set ...string,
) *strictyaml.Document {
	s.Workload.Mix = Mix{}                             // what is given is the whole mix
	s.Client = ClientSpec{recorded: s.Client.recorded} // the system chooses the driver
	o := &strictyaml.Overlays{Field: variantsField, Choice: variant}
	d := strictyaml.DecodeOverlaid(file, data, s, o, vary, set...)
	if vary != nil && vary.Choice != nil {
		s.Choice = vary.Choice
	}
	maps.DeleteFunc(s.Choice, func(path, _ string) bool { return strictyaml.IsSet(path, set) }) // a repeated run
	if variant != "" {
		s.Name += "-" + variant
	} else if names := o.Names(); len(names) > 0 && d.Failures() == 0 {
		d.Errorf("--variant "+names[0]+", for example", []any{s}, "the scenario has variants, of which one is run: %s",
			strings.Join(names, ", "))
	}
	return d
}
