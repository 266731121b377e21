package cli

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/configs"
	"schism/configs/strictyaml"
	"schism/run/suite"
	"schism/scenario"
)

// loadScenario reads a scenario that the user names: a file, or one that comes with schism.
func loadScenario(name, variant string, set ...string) (*scenario.Scenario, error) {
	file, text, err := scenarioText(name)
	if err != nil {
		return nil, err
	}
	return scenario.ParseVariant(file, text, variant, set...)
}

// scenarioText returns the path and the content of a scenario that the user names.
func scenarioText(name string) (file string, text []byte, err error) {
	text, err = scenario.ReadFile(name, strictyaml.MaxBytes)
	if !errors.Is(err, fs.ErrNotExist) {
		return name, text, err
	}
	s, err := builtin(name)
	if err != nil {
		return "", nil, err
	}
	if err := compileServer(s); err != nil {
		return "", nil, err
	}
	return content(s)
}

// loadSuite reads all scenarios of the given files and folders, and of those that come with schism.
func loadSuite(names []string, set ...string) ([]*suite.Entry, error) {
	var all []*suite.Entry
	var errs []error
	for _, name := range names {
		if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
			entries, err := suite.Load([]string{name}, set...)
			all, errs = append(all, entries...), append(errs, err)
			continue
		}
		found := configs.Find(name)
		if len(found) == 0 {
			errs = append(errs, unknownScenario(name))
		}
		for _, s := range found {
			entries, err := loadBuiltin(s, set...)
			all, errs = append(all, entries...), append(errs, err, compileServer(s))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return all, nil
}

// loadBuiltin returns all variants of a scenario that comes with schism.
func loadBuiltin(s configs.Scenario, set ...string) ([]*suite.Entry, error) {
	file, text, err := content(s)
	if err != nil {
		return nil, err
	}
	variants, err := scenario.ParseVariants(file, text, set...)
	if err != nil {
		return nil, err
	}
	entries := make([]*suite.Entry, len(variants))
	for i, v := range variants {
		entries[i] = &suite.Entry{Path: s.Path, Scenario: v}
	}
	return entries, nil
}

// builtin finds the scenario that a name or a path means.
func builtin(name string) (configs.Scenario, error) {
	found := configs.Find(name)
	switch len(found) {
	case 0:
		return configs.Scenario{}, unknownScenario(name)
	case 1:
		return found[0], nil
	}
	names := namesOf(found)
	if len(names) > 5 { // a folder
		names = append(names[:3], "... (`schism list scenarios` shows them all)")
	}
	return configs.Scenario{}, fmt.Errorf("%s means %d scenarios: choose one of %s", name, len(found),
		strings.Join(names, ", "))
}

func unknownScenario(name string) error {
	hint := strictyaml.DidYouMean(path.Base(strings.TrimSuffix(name, ".yaml")), builtinNames())
	return fmt.Errorf("there is no scenario %s: no such file, and none of schism's own has this name; %s "+
		"`schism list scenarios` shows them all", name, hint)
}

func builtinNames() []string { return namesOf(configs.Scenarios()) }

func namesOf(scenarios []configs.Scenario) (names []string) {
	for _, s := range scenarios {
		names = append(names, s.Name)
	}
	return names
}

// content reads a scenario that comes with schism. The path is the one in the repository, unless
// the scenario uses other files: then all of them are written to the user's cache.
func content(s configs.Scenario) (file string, text []byte, err error) {
	text, err = configs.Read(s.Path)
	if err == nil && len(s.Beside()) > 0 {
		file, err = unpacked(s)
		return file, text, err
	}
	return s.Path, text, err
}

// unpacked writes a scenario and the files that it uses to a folder of the user's cache. Its name
// depends on their content, so that other versions of schism and other runs do not change it.
func unpacked(s configs.Scenario) (file string, err error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("%s uses other files: write them to a folder with `schism init --example %s` (%w)", s.Name,
			s.Name, err)
	}
	files, err := exampleFiles(s)
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	for _, f := range files {
		fmt.Fprintf(hash, "%q %q\n", f.name, f.content)
	}
	folder := filepath.Join(cache, "schism", fmt.Sprintf("%s-%x", path.Base(s.Name), hash.Sum(nil)[:8]))
	file = filepath.Join(folder, files[0].name)
	if _, err := os.Stat(folder); err == nil {
		return file, nil
	}
	if err := os.MkdirAll(filepath.Dir(folder), 0o755); err != nil {
		return "", err
	}
	draft, err := os.MkdirTemp(filepath.Dir(folder), ".new-*")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(draft)
	if err := writeNew(draft, files, false); err != nil {
		return "", err
	}
	if err := os.Rename(draft, folder); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	return file, nil
}

// writeExample writes a scenario that comes with schism, so that the user can change it.
func writeExample(out io.Writer, name, dir string, force bool) error {
	s, err := builtin(name)
	if err != nil {
		return err
	}
	files, err := exampleFiles(s)
	if err == nil {
		err = writeNew(dir, files, force)
	}
	if err != nil {
		return err
	}
	for _, f := range files {
		fmt.Fprintf(out, "wrote %s: %s\n", filepath.Join(dir, f.name), f.about)
	}
	use := filepath.Join(dir, files[0].name) + variantFlag(s)
	fmt.Fprintln(out, "\nnext:")
	if server := serverOf(s); server != "" {
		fmt.Fprintln(out, "  go", strings.Join(buildArguments(dir, server), " "))
	}
	fmt.Fprintf(out, "  schism plan %s\n  schism run %s\n", use, use)
	return nil
}

// exampleFiles are a scenario that comes with schism, and the files beside it.
func exampleFiles(s configs.Scenario) ([]starterFile, error) {
	text, err := configs.Read(s.Path)
	if err != nil {
		return nil, err
	}
	files := []starterFile{{path.Base(s.Name) + ".yaml", "the scenario", text}}
	for _, other := range s.Beside() {
		content, err := configs.Read(other)
		if err != nil {
			return nil, err
		}
		name, err := filepath.Rel(path.Dir(s.Path), other)
		if err != nil {
			return nil, err
		}
		files = append(files, starterFile{moduleFile(name), "the scenario uses this file", content})
	}
	return files, nil
}

// header has the fields of a scenario that `schism list` and `schism explain` show.
type header struct {
	Description string    `yaml:"description"`
	Variants    yaml.Node `yaml:"variants"`
}

func headerOf(s configs.Scenario) (h header) {
	text, err := configs.Read(s.Path)
	if err == nil {
		err = yaml.Unmarshal(text, &h)
	}
	if err != nil { // a bug: the file is embedded
		panic(err)
	}
	return h
}

// variants are the names of a scenario's variants, if it has any.
func (h header) variants() (names []string) {
	for i := 0; i < len(h.Variants.Content); i += 2 {
		names = append(names, h.Variants.Content[i].Value)
	}
	return names
}

// variantFlag chooses the first variant of a scenario, if it has any.
func variantFlag(s configs.Scenario) string {
	if names := headerOf(s).variants(); len(names) > 0 {
		return " --variant " + names[0]
	}
	return ""
}

// builtinTopics lists the scenarios that come with schism. It parses all of them, which is slow.
func builtinTopics() []scenario.Topic {
	var topics []scenario.Topic
	for _, s := range configs.Scenarios() {
		h := headerOf(s)
		first, rest, _ := strings.Cut(h.Description, ". ")
		paragraphs := nonEmpty(rest)
		if names := h.variants(); len(names) > 0 {
			paragraphs = append(paragraphs, "Variants: "+strings.Join(names, ", ")+".")
		}
		paragraphs = append(paragraphs, "Run it: schism run "+s.Name+variantFlag(s),
			"Write it to a folder, to change it: schism init --example "+s.Name)
		topics = append(topics, scenario.Topic{Group: "scenarios", Name: s.Name, About: strings.TrimSuffix(first, "."),
			More: strings.Join(paragraphs, "\n\n")})
	}
	return topics
}
