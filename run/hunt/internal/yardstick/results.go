package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
)

// result is what one hunt has achieved, and a line of results.jsonl. Times are in seconds.
type result struct {
	Setup          string // a later call with the same setup does not repeat the hunt
	Dir            string
	Seconds        float64
	OwnCPU, AllCPU float64
	Faults         int // that were proved in the runs of the search
	Verdicts       map[string]int
	Recipes        map[string]account
	Bugs           map[string]*outcome
}

type outcome struct {
	Seen, Found     float64 // when a run first showed the bug, and when a finding did; 0: never
	Finding, Recipe string
	Dropped         bool // at the end, no finding showed it any more
}

type account struct {
	Runs, Vacuous, Findings int
	Seconds                 float64
}

// huntAll hunts for the bugs that have no result yet, and prints the results of all.
func (y *yardstick) huntAll(ctx context.Context, bugs []*bug) error {
	file, err := os.OpenFile(filepath.Join(y.store, "results.jsonl"), os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	earlier, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	binary, _ := filepath.EvalSymlinks(y.schism)
	common := fmt.Sprintf("schism %s, seed %d, for %v, full %t, system ", digest(binary), y.seed, y.limit, y.full)
	results := make(map[*bug]*result)
	note := func(r *result) {
		for _, b := range bugs {
			if r.Bugs[b.String()] != nil && r.Setup == common+digest(b.system.dir) {
				results[b] = r
			}
		}
	}
	for line := range bytes.Lines(earlier) {
		if r := new(result); json.Unmarshal(line, r) == nil {
			note(r)
		}
	}
	var failures []error
	for open := slices.Clone(bugs); ctx.Err() == nil; {
		if open = slices.DeleteFunc(open, func(b *bug) bool { return results[b] != nil }); len(open) == 0 {
			break
		}
		first := open[0]
		setup := common + digest(first.system.dir)
		r, err := y.hunt(ctx, slices.DeleteFunc(slices.Clone(open), func(b *bug) bool { return !b.sharesHunt(first) }))
		if err == nil {
			r.Setup = setup
			note(r)
			err = json.NewEncoder(file).Encode(r)
		}
		open, failures = slices.DeleteFunc(open, first.sharesHunt), append(failures, err)
	}
	report(os.Stdout, bugs, results)
	return errors.Join(append(failures, ctx.Err())...)
}

// report prints a row for each bug, the sums, and the accounts. A shared hunt counts once.
func report(out io.Writer, bugs []*bug, results map[*bug]*result) {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "bug\tfound after\trecipe\truns/min\tfaults/min\tproved nothing\tschism's CPU")
	sum, added := result{Verdicts: map[string]int{}, Recipes: map[string]account{}}, map[*result]bool{}
	found, hunted := map[bool]int{}, map[bool]int{} // by whether they are put aside
	for _, b := range bugs {
		r, name := results[b], b.String()
		if b.Aside {
			name += " (aside)"
		}
		if r == nil {
			fmt.Fprintf(table, "%s\tno result\t\t\t\t\t\n", name)
			continue
		}
		o := r.Bugs[b.String()]
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", name, o.when(r.Seconds), cmp.Or(o.Recipe, "-"), r.rates())
		if hunted[b.Aside]++; o.Found > 0 {
			found[b.Aside]++
		}
		if !added[r] {
			added[r] = true
			sum.add(r)
		}
	}
	fmt.Fprintf(table, "all, in %s\t%d of %d, aside %d of %d\t\t%s\n", clock(sum.Seconds),
		found[false], hunted[false], found[true], hunted[true], sum.rates())
	if len(sum.Recipes) > 0 {
		fmt.Fprintln(table, "\nrecipe\truns\tseconds\tvacuous\tfindings")
	}
	for _, name := range slices.Sorted(maps.Keys(sum.Recipes)) {
		a := sum.Recipes[name]
		fmt.Fprintf(table, "%s\t%d\t%.0f\t%d\t%d\n", name, a.Runs, a.Seconds, a.Vacuous, a.Findings)
	}
	table.Flush()
}

func (o *outcome) when(hunted float64) string {
	switch {
	case o.Dropped:
		return clock(o.Found) + ", later dropped"
	case o.Found > 0:
		return clock(o.Found)
	case o.Seen > 0:
		return "missed, but a run had it at " + clock(o.Seen)
	}
	return "missed in " + clock(hunted)
}

func clock(seconds float64) string { return fmt.Sprintf("%d:%02d", int(seconds)/60, int(seconds)%60) }

func (r *result) add(more *result) {
	r.Seconds, r.Faults = r.Seconds+more.Seconds, r.Faults+more.Faults
	r.OwnCPU, r.AllCPU = r.OwnCPU+more.OwnCPU, r.AllCPU+more.AllCPU
	for verdict, n := range more.Verdicts {
		r.Verdicts[verdict] += n
	}
	for name, a := range more.Recipes {
		b := r.Recipes[name]
		r.Recipes[name] = account{a.Runs + b.Runs, a.Vacuous + b.Vacuous, a.Findings + b.Findings, a.Seconds + b.Seconds}
	}
}

func (r *result) rates() string {
	runs := 0
	for _, n := range r.Verdicts {
		runs += n
	}
	minutes, wasted := max(r.Seconds, 1)/60, runs-r.Verdicts["valid"]-r.Verdicts["invalid"]
	return fmt.Sprintf("%.1f\t%.1f\t%d of %d, %d%%\t%.0f%%", float64(runs)/minutes, float64(r.Faults)/minutes,
		wasted, runs, 100*wasted/max(runs, 1), 100*r.OwnCPU/max(r.AllCPU, 0.01))
}
