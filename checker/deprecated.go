package checker

// Expect is the expected result of a scenario. It is an unnamed type with the fields of
// judge.Expect, so each can be assigned to the other. Package judge imports this one, which rules
// out an alias of that type itself.
//
// Deprecated: Use judge.Expect.
type Expect = struct {
	Verdict   Verdict          `yaml:"verdict"`
	Anomalies []string         `yaml:"anomalies,omitempty,flow"`
	Allow     []string         `yaml:"allow,omitempty,flow"`
	Exits     []string         `yaml:"exits,omitempty,flow"`
	Effects   map[string]Times `yaml:"effects,omitempty,flow"`
}
