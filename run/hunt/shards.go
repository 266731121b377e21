package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/checker"
)

// shard is the directory of a hunt that is to be merged.
type shard struct {
	*State
	dir    string
	offset int // its run n is run offset+n of the merged hunt
}

func (s *shard) String() string {
	if s.Shard.Of == 0 {
		return "the hunt in " + s.dir
	}
	return fmt.Sprintf("shard %v in %s", s.Shard, s.dir)
}

// findShards reads the hunts in some folders and below them. The gaps name those that it cannot
// read.
func findShards(folders []string) (all []*shard, gaps []string, err error) {
	seen := make(map[string]bool)
	for _, folder := range folders {
		err := filepath.WalkDir(folder+string(filepath.Separator), func(dir string, e fs.DirEntry, err error) error {
			if err != nil || !e.IsDir() || !exists(filepath.Join(dir, stateFile)) {
				return err
			}
			real, _ := filepath.EvalSymlinks(dir) // it has just been read
			if real, _ = filepath.Abs(real); seen[real] {
				return fs.SkipDir
			}
			seen[real] = true
			if s, err := LoadState(dir); err != nil {
				gaps = append(gaps, fmt.Sprintf("A hunt is left out: %v.", err))
			} else {
				all = append(all, &shard{State: s, dir: filepath.Clean(dir)})
			}
			return fs.SkipDir
		})
		if err != nil {
			return nil, nil, err
		}
	}
	if len(all) == 0 {
		return nil, nil, errors.New(strings.TrimSpace(fmt.Sprintf("there is no hunt in %s. %s", checker.ShowList(folders),
			strings.Join(gaps, " "))))
	}
	slices.SortStableFunc(all, func(a, b *shard) int { return a.Shard.Index - b.Shard.Index })
	return withoutCopies(all), gaps, nil
}

// withoutCopies keeps one of each hunt. An archive may have the folder behind the link latest
// twice.
func withoutCopies(all []*shard) []*shard {
	seen := make(map[string]bool)
	return slices.DeleteFunc(all, func(s *shard) bool {
		key := fmt.Sprint(s.Shard, s.Seed, int64(s.Spent), s.Runs, s.search())
		defer func() { seen[key] = true }()
		return seen[key]
	})
}

// search returns what decides the runs of a hunt, apart from chance.
func (s *State) search() string {
	text := strings.ReplaceAll(s.Text, "\r\n", "\n")
	return fmt.Sprintf("%q", []any{text, s.Variant, s.Set, s.Without, s.With, s.Only, s.Ignore,
		slices.Sorted(maps.Values(s.RecipeFiles))})
}

// usual returns the first of the shards that share the most frequent value.
func usual(all []*shard, value func(*shard) string) *shard {
	times := make(map[string]int)
	for _, s := range all {
		times[value(s)]++
	}
	return slices.MinFunc(all, func(a, b *shard) int { return times[value(b)] - times[value(a)] })
}

// checkShards returns the shards that belong together, and says which are missing or differ.
func checkShards(all []*shard) (_ []*shard, gaps []string) {
	search := usual(all, (*shard).search).search()
	all = slices.DeleteFunc(all, func(s *shard) bool {
		if s.search() != search {
			gaps = append(gaps, fmt.Sprintf("%s has another scenario or other flags, so it is left out with its %s.",
				upper(s.String()), checker.ShowCount(len(s.Ranked()), "finding")))
		}
		return s.search() != search
	})
	binaries := usual(all, func(s *shard) string { return fmt.Sprint(s.Binaries) }).Binaries
	of := usual(all, func(s *shard) string { return fmt.Sprint(s.Shard.Of) }).Shard.Of
	ended := make(map[Shard]bool)
	for _, s := range all {
		ended[s.Shard] = ended[s.Shard] || s.Spent >= s.For
	}
	for _, s := range all {
		gaps = append(gaps, s.Gaps...)
		for _, name := range slices.Sorted(maps.Keys(binaries)) {
			if own := s.Binaries[name]; own != binaries[name] && s.Runs > 0 {
				gaps = append(gaps, fmt.Sprintf("%s had another binary of %s.", upper(s.String()), name))
			}
		}
		if !ended[s.Shard] { // else it was started again
			gaps = append(gaps, fmt.Sprintf("%s was cut short after %v of %v.", upper(s.String()),
				s.Spent.Round(time.Second), s.For.Round(time.Second)))
		}
	}
	var missing []string
	for i := range of {
		if _, there := ended[Shard{i, of}]; !there {
			missing = append(missing, Shard{i, of}.String())
		}
	}
	if len(missing) > 0 {
		gaps = append(gaps, cmp.Or(map[int]string{1: "This shard is"}[len(missing)], "These shards are")+" missing: "+
			checker.ShowList(missing)+".")
	}
	return all, gaps
}

func upper(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
