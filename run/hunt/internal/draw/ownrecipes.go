package draw

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/nemesis"
	"schism/scenario"
)

// The limits of the user's recipes. Their texts are a part of the state of a hunt.
const (
	mostFiles   = 200
	largestFile = 16 << 10
)

// ReadFolder returns the texts of the recipes in a folder, by their paths. It also takes one file.
func ReadFolder(folder string) (map[string]string, error) {
	paths := []string{folder}
	if entries, err := os.ReadDir(folder); err == nil {
		paths = nil
		for _, e := range entries {
			ext := strings.ToLower(filepath.Ext(e.Name()))
			if (ext == ".yaml" || ext == ".yml") && !strings.HasPrefix(e.Name(), ".") && !e.IsDir() {
				paths = append(paths, filepath.Join(folder, e.Name()))
			}
		}
	}
	if len(paths) == 0 || len(paths) > mostFiles {
		return nil, fmt.Errorf("%s has %d files that end in .yaml or .yml, but must have 1 to %d", folder, len(paths),
			mostFiles)
	}
	files := make(map[string]string)
	for _, path := range paths {
		text, err := scenario.ReadFile(path, largestFile)
		if err != nil {
			return nil, err
		}
		if len(text) > largestFile {
			return nil, fmt.Errorf("%s is larger than %d bytes, the limit for a recipe: split it", path, largestFile)
		}
		files[path] = strings.ReplaceAll(strings.TrimPrefix(string(strictyaml.AsUTF8(text)), "\ufeff"), "\r\n", "\n")
	}
	return files, nil
}

// checkOwnRecipes reports the mistakes of the user's recipes that only show with the scenario.
func (s *Space) checkOwnRecipes() error {
	var errs []error
	for _, r := range s.recipes {
		if _, own := s.Recipes[r.Path]; own {
			errs = append(errs, s.checkOwn(r))
		}
	}
	return errors.Join(errs...)
}

func (s *Space) checkOwn(r *Recipe) error {
	base, err := s.Parse()
	if err != nil {
		return err
	}
	refusal := s.alwaysRefuses(r)
	ofNodes := func(need string) bool { // such a recipe may name more nodes than this scenario has
		return need == "five-nodes" || need == "three-nodes" && len(base.Nodes()) < FewestNodes
	}
	return samples(r.Path, r.Text, sampleDraws, func(f *recipeFile, d *strictyaml.Document) {
		s.checkSet(f, d)
		if len(base.Nodes()) >= 5 || !slices.ContainsFunc(f.Needs, ofNodes) {
			schedule(f.Steps).CheckIn(base.Nodes(), base.Layout(), 0, d)
		}
		if refusal != nil && d.Failures() == 0 {
			d.Errorf("change the recipe, or use --without "+r.Name, []any{s.refusedStep(f.Steps, refusal), &f.Steps}, "%s",
				reason(refusal))
		}
	})
}

// alwaysRefuses returns the error with which the scenario rejects the steps of a recipe, if it does
// so in each of several groups, even once the hunt knows the leader.
func (s *Space) alwaysRefuses(r *Recipe) (refusal error) {
	const groups = 16
	for group := range groups {
		d, err := s.newDraft(Lessons{Leader: Leadership{Leads: true, Failover: time.Second}}, 0, 1+group*GroupSize)
		if err == nil {
			d.withDisks = true
			_, err = d.wholeRun(r)
		}
		if err == nil {
			return nil
		}
		if errors.Is(err, errRefused) || !errors.Is(err, ErrUnfit) {
			refusal = err
		}
	}
	return refusal
}

// refusedStep returns the first step for which the scenario has this refusal, or nil. It tries each
// one alone and at any node, since it may refer to others.
func (s *Space) refusedStep(list steps, refusal error) (found *step) {
	each(list, func(one *step) {
		for _, selector := range one.Selectors() {
			if strings.HasPrefix(string(*selector), string(nemesis.NodesOfStep(""))) {
				*selector = nemesis.One
			}
		}
		alone := *one
		if alone.Meanwhile != nil {
			alone.Meanwhile, alone.For = nil, time.Second
		}
		text, _ := yaml.Marshal(schedule(steps{alone})) // it was read from YAML
		_, err := s.Parse("nemesis=" + string(text))
		if found == nil && err != nil && strings.HasSuffix(refusal.Error(), firstMistake(err)) {
			found = one
		}
	})
	return found
}

// checkSet reports the settings of a theme that the scenario rejects, unless it decides them
// itself.
func (s *Space) checkSet(f *recipeFile, d *strictyaml.Document) {
	var settings []string
	for _, path := range slices.Sorted(maps.Keys(f.Set)) {
		if s.Free(path) && (path != "workload.mix" || s.Free("workload.name")) {
			settings = append(settings, path+"="+f.Set[path])
		}
	}
	_, err := s.Parse(settings...)
	var mistakes strictyaml.Errors
	errors.As(err, &mistakes)
	for _, m := range mistakes {
		d.Errorf(m.Hint, []any{strictyaml.Entry(&f.Set, strings.TrimPrefix(m.File, "--set ")), &f.Set}, "%s", m.Message)
	}
}

// firstMistake returns the first message of an error, without its place in a generated text.
func firstMistake(err error) string {
	if mistakes, ok := errors.AsType[strictyaml.Errors](err); ok {
		return mistakes[0].Message
	}
	first, _, _ := strings.Cut(err.Error(), "\n")
	return first
}
