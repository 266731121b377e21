// Package hunt searches for the schedule that breaks a system, and makes it small.
//
// A hunt is a loop over ordinary runs:
//
//	draw a scenario     choose.go asks internal/draw, whose recipes write the faults
//	run it              search.go; up to four runs in turn use one cluster (reuse.go)
//	learn from it       learn.go, leadership.go and moments.go; recipes.go keeps the accounts
//	group its anomalies findings.go asks internal/causes which finding explains them
//	shrink a finding    examiner.go runs the smaller scenarios that internal/shrink proposes
//	find its control    control.go
//
// Hunts work together through files alone: merge.go joins shards, known.go reads the findings of
// earlier hunts, and memory.go what they have learned. workers.go runs shards on Kubernetes.
//
// The three packages below it run nothing and keep no state. This package has the jobs (jobs.go),
// the State, and the directory with its page. The search keeps at least half of the jobs while the
// examiner works.
//
// Everything that a hunt knows is in its State, which one lock guards. Each change is saved at
// once, so a hunt that is killed can go on (resume.go). The hunt decides by the codes in a result,
// never by its sentences; oldfiles.go alone reads those of earlier versions, which lack the codes.
package hunt
