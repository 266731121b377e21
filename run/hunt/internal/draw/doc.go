// Package draw makes the scenarios of a hunt. It runs nothing: a scenario depends only on the
// user's file, the seed, the number of the run, and the Lessons of the earlier runs.
//
// Survey finds out what can vary. For each run, Draw then chooses the settings (draft.go,
// dimensions.go), and lets a recipe write the faults. recipes.go has the table of all recipes, and
// choose.go the one function that chooses among them. A recipe that needs no loop or condition is a
// file in the folder recipes, in the format that users write too (recipefile.go, placeholders.go).
// Each other one has a Go file with its name.
//
// Most bugs that a plain sequence of faults misses need two faults at one node within one time-out.
// So most recipes write an episode: a few faults that belong together, mostly at the same nodes.
// The recipe "episodes" puts up to eight of them into one run, and lets the system recover between
// them (mix.go).
//
// All times are multiples of a beat: the time that the system takes to notice that a node is gone.
// Bugs hide just below and just above it.
//
// After an episode, a run waits for a write, and then until every node is back. If one is not, the
// run skips its other faults: a restart, an election or a snapshot might repair that node. A stuck
// follower may forward requests as a healthy one does, so some runs make writes depend on it.
//
// The recipe at-moments strikes at the log lines and disk calls of earlier runs, the rare ones
// first. It provokes each with a fault that came before it then. Its waits are optional, so a
// moment that does not come costs no run; shrinking removes such a wait or makes it required. A
// trigger fires only on the first matching call, so the recipe recoveries tries the later calls.
// in-maintenance and failing-calls provoke calls in the same way, but choose them at random.
//
// Each fault gets a name such as late-heir-3, which says which recipe wrote it. The names survive
// in the scenario of a run and of a finding, and the accounts of the recipes rest on them
// (account.go).
//
// The golden files in testdata pin the first 64 runs on three systems.
//
// Only half of the runs with episodes have disks that can fail. A full or broken disk and a wrong
// wall clock excuse a crash, so only the first run and every third have those faults. A run gets a
// new cluster if a user's recipe has faults that hunts never draw, or an ask that names a key.
package draw
