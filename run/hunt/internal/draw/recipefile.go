package draw

import (
	"cmp"
	"embed"
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/internal/lazy"
	"schism/nemesis"
)

//go:embed recipes
var embedded embed.FS

func embeddedFiles() map[string]string {
	files := make(map[string]string)
	paths, _ := fs.Glob(embedded, "recipes/*.yaml") // nothing here can fail: the files are in the binary
	for _, path := range paths {
		text, _ := embedded.ReadFile(path)
		files[path] = string(text)
	}
	return files
}

// recipeFile is what the file of a recipe says, once its choices and placeholders are replaced.
type recipeFile struct {
	Name   string   `yaml:"name"`
	Weight int      `yaml:"weight"`
	Needs  []string `yaml:"needs"`
	Set    settings `yaml:"set"` // it makes the recipe a theme
	Times  int      `yaml:"times"`
	Steps  steps    `yaml:"steps"`
}

// settings are values of a scenario as YAML, by their paths.
type settings map[string]string

// DecodeYAML reads both {workload.rate: 5/s} and {workload: {rate: 5/s}}.
func (s *settings) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	*s = make(settings)
	s.read("", n, d)
}

func (s *settings) read(prefix string, n *yaml.Node, d *strictyaml.Document) {
	for _, f := range d.Fields(n) {
		path := prefix + f.Key.Value
		if !strings.Contains(path, ".") && f.Value.Kind == yaml.MappingNode {
			s.read(path+".", f.Value, d)
			continue
		}
		text, _ := yaml.Marshal(f.Value) // it was read from YAML
		(*s)[path] = string(text)
		if f.Value.Kind == yaml.ScalarNode {
			(*s)[path] = f.Value.Value
		}
		d.Place(strictyaml.Entry(s, path), f.Key)
	}
}

// recipeName leaves room for a number in the name of a step.
var recipeName = lazy.Regexp(`^[a-zA-Z][a-zA-Z0-9-]{0,23}$`)

// decodeRecipe reads a text without choices and placeholders. The document has its mistakes.
func decodeRecipe(path, text string) (*recipeFile, *strictyaml.Document) {
	f := &recipeFile{Name: strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), Times: 1}
	d := strictyaml.Decode(path, []byte(text), f)
	if d.Failures() > 0 {
		return f, d
	}
	if !d.Has(&f.Weight) {
		f.Weight = 10 // that of a usual episode
		if d.Has(&f.Set) {
			f.Weight = 1
		}
	}
	f.check(d)
	return f, d
}

func (f *recipeFile) check(d *strictyaml.Document) {
	if !recipeName().MatchString(f.Name) {
		d.Errorf("give it a name of up to 24 letters, digits and hyphens, as in name: late-heir", []any{&f.Name},
			"%q cannot be the name of a recipe", f.Name)
	}
	if f.Weight < 1 {
		d.Errorf("to leave the recipe out, use --without "+f.Name, []any{&f.Weight}, "weight must be 1 or more")
	}
	for i, name := range f.Needs {
		if _, known := needs[name]; !known {
			d.Errorf(strictyaml.DidYouMean(name, slices.Sorted(maps.Keys(needs))), []any{&f.Needs[i], &f.Needs},
				"unknown need %q", name)
		}
	}
	for path := range f.Set {
		if !within(path, "workload") && !within(path, "limits") {
			d.Errorf("list other settings under vary in the scenario", []any{strictyaml.Entry(&f.Set, path)},
				"a recipe can set only the workload and the limits, as in workload.rate; found %s", path)
		}
	}
	const mostTimes = 100
	if f.Times < 1 || f.Times > mostTimes {
		d.Errorf("", []any{&f.Times}, "times must be between 1 and %d, found %d", mostTimes, f.Times)
	} else if f.Times > 1 && !d.Has(&f.Set) {
		d.Errorf("add set: {}, which makes it a theme", []any{&f.Times}, "an episode has its steps only once")
	}
	if len(schedule(f.Steps).Faults(0)) == 0 {
		d.Errorf("write steps: [{kill: leader, for: 1s}]", []any{&f.Steps}, "the recipe has no fault")
	}
}

// sampleDraws is how often a user's file is read with other choices, to find the mistakes in all.
const sampleDraws = 100

// samples calls check for several readings of a file, until it has found a mistake.
func samples(path, text string, draws int, check func(*recipeFile, *strictyaml.Document)) error {
	random, seen := rand.New(rand.NewPCG(0, 0)), make(map[string]bool)
	for range draws {
		one := sample(text, random)
		if seen[one] {
			continue
		}
		seen[one] = true
		f, d := decodeRecipe(path, one)
		if d.Failures() == 0 {
			check(f, d)
		}
		if err := d.Err(); err != nil {
			return err
		}
	}
	return nil
}

// addFiles adds the recipes in some files to a list.
func addFiles(all []*Recipe, files map[string]string, draws int) ([]*Recipe, error) {
	var errs []error
	for _, path := range slices.Sorted(maps.Keys(files)) {
		r := &Recipe{Scope: Episode, About: leadingComment(files[path]), Path: path, Text: files[path]}
		r.write = func(e *episode) steps { return e.fromFile(r) }
		errs = append(errs, samples(path, r.Text, draws, func(f *recipeFile, d *strictyaml.Document) {
			r.Name, r.Weight, r.Needs, r.faults = f.Name, f.Weight, f.Needs, outsideChoices(r.Text, faultsOf(f.Steps))
			if d.Has(&f.Set) {
				r.Scope = Theme
			}
			if slices.Contains(append(names(all), nemesis.KindNames()...), f.Name) {
				d.Errorf("give it another name", []any{&f.Name}, "there is already a recipe or a fault named %s", f.Name)
			}
		}))
		all = append(all, r)
	}
	return all, errors.Join(errs...)
}

// leadingComment returns the comment at the top of a file, as one line.
func leadingComment(text string) string {
	var words []string
	for line := range strings.Lines(strings.TrimSpace(text)) {
		comment, ok := strings.CutPrefix(line, "#")
		if !ok {
			break
		}
		words = append(words, strings.Fields(comment)...)
	}
	return cmp.Or(strings.Join(words, " "), "Its file has no comment.")
}
