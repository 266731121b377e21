// Command yardstick measures hunts on real bugs of real software. README.md describes it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

type yardstick struct {
	schism, store, systems   string
	limit                    time.Duration
	seed                     uint64
	aside, full, show, build bool
}

func main() {
	var y yardstick
	flag.StringVar(&y.schism, "schism", "", "the binary to measure (default: build this checkout)")
	flag.StringVar(&y.store, "store", "store/yardstick", "the folder for hunts, runs and results")
	flag.StringVar(&y.systems, "systems", "run/hunt/internal/yardstick/systems", "the folder with the systems")
	flag.DurationVar(&y.limit, "for", 10*time.Minute, "the longest time of one hunt")
	flag.Uint64Var(&y.seed, "seed", 1, "the seed of each hunt")
	flag.BoolVar(&y.aside, "aside", false, "also hunt for the bugs that are put aside")
	flag.BoolVar(&y.full, "full", false, "let a hunt go on after it has found all its bugs")
	flag.BoolVar(&y.show, "show", false, "run each bug's own scenario and its control, and no hunt")
	flag.BoolVar(&y.build, "build", false, "only prepare the programs")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: yardstick [flags] [SYSTEM | SYSTEM/BUG]...")
		flag.PrintDefaults()
	}
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := y.run(ctx, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "yardstick:", err)
		os.Exit(1)
	}
}

// run prepares all systems first, so that no compiler disturbs a hunt.
func (y *yardstick) run(ctx context.Context, names []string) error {
	systems, err := loadSystems(y.systems)
	if err != nil {
		return err
	}
	bugs, err := choose(systems, names, y.aside || y.show || y.build)
	if err != nil {
		return err
	}
	if y.store, err = filepath.Abs(y.store); err != nil {
		return err
	}
	var failures []error
	for _, s := range systems {
		its := func(b *bug) bool { return b.system == s }
		if !slices.ContainsFunc(bugs, its) {
			continue
		}
		if err := s.prepare(ctx, y.folder(s)); err != nil {
			fmt.Printf("%s is skipped: %v\n", s.name, err)
			bugs = slices.DeleteFunc(bugs, its)
			if !errors.Is(err, errMissing) {
				failures = append(failures, fmt.Errorf("%s could not be prepared", s.name))
			}
		} else if y.build {
			fmt.Printf("%s is ready in %s\n", s.name, y.folder(s))
		}
	}
	if y.build || len(bugs) == 0 {
		return errors.Join(failures...)
	}
	if y.schism == "" {
		y.schism = filepath.Join(y.store, "schism")
		err = goTool(ctx, ".", "build", "-buildvcs=false", "-o", y.schism, "schism/cmd/schism")
	} else if y.schism, err = exec.LookPath(y.schism); err == nil {
		y.schism, err = filepath.Abs(y.schism)
	}
	if err == nil && y.show {
		err = y.showAll(ctx, bugs)
	} else if err == nil {
		err = y.huntAll(ctx, bugs)
	}
	return errors.Join(append(failures, err)...)
}

// folder has the scenarios of a system, with its programs.
func (y *yardstick) folder(s *system) string { return filepath.Join(y.store, "systems", s.name) }

// start starts schism in the folder of a system. It gets a new directory below the store, which has
// its output in schism.txt. The end of ctx interrupts it.
func (y *yardstick) start(ctx context.Context, s *system, args ...string) (*exec.Cmd, string, error) {
	dir, err := os.MkdirTemp(y.store, s.name+time.Now().Format("-150405-"))
	if err != nil {
		return nil, "", err
	}
	out, err := os.Create(filepath.Join(dir, "schism.txt"))
	if err != nil {
		return nil, "", err
	}
	defer out.Close()
	cmd := exec.CommandContext(ctx, y.schism, append(args, "--store", dir)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = y.folder(s), out, out, 3*time.Minute
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd, dir, cmd.Start()
}

// showAll runs the scenarios of the bugs. An anomaly must fit the signs of its bug, and no others.
func (y *yardstick) showAll(ctx context.Context, bugs []*bug) error {
	var failures []error
	for _, b := range bugs {
		for _, variant := range []string{"anomaly", "control"} {
			cmd, dir, err := y.start(ctx, b.system, "run", b.scenario(), "--variant", variant, "--stop-on-anomaly")
			if err != nil {
				return err
			}
			err = cmd.Wait()
			run, _ := filepath.Glob(filepath.Join(dir, "*", "latest"))
			var shown []string
			for _, other := range b.system.Bugs {
				if len(run) == 1 && other.sharesHunt(b) && len(other.shownBy(run[0])) > 0 {
					shown = append(shown, other.name)
				}
			}
			outcome := "as expected"
			if err != nil {
				outcome = "not as expected, " + err.Error()
			} else if variant == "anomaly" && !slices.Equal(shown, []string{b.name}) {
				outcome = "not as expected: it fits the signs of [" + strings.Join(shown, ", ") + "]"
			}
			fmt.Printf("%s, %s: %s (%s)\n", b, variant, outcome, dir)
			if outcome != "as expected" {
				failures = append(failures, fmt.Errorf("the %s of %s is not as expected", variant, b))
			}
		}
	}
	return errors.Join(failures...)
}
