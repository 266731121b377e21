// Package clustertest has the tests that every cluster.Runtime must pass. They run a small node
// program on the runtime. They make sure that a scenario means the same on every runtime.
package clustertest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"schism/cluster"
)

// Times of the suite. Tests wait generously for what must happen. They watch for what must not
// happen during the time silence.
const (
	silence = 400 * time.Millisecond
	prompt  = 5 * time.Second
	// An engine has needed most of a minute to start one container.
	patience = 2 * time.Minute
	// After a cut, the kernel resumes a TCP connection with its next retransmission. The interval
	// between retransmissions doubles, so after a cut of 2 s this can take another 3 s.
	resume = 20 * time.Second
)

// Parallel marks a test that starts clusters. The test is skipped with -short, and runs in parallel
// with others. The flag -parallel limits their number.
func Parallel(t *testing.T) {
	t.Helper()
	Alone(t)
	t.Parallel()
}

// Alone marks a test that starts clusters and must not run in parallel. It is skipped with -short.
func Alone(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts a cluster")
	}
}

// Run runs the conformance suite. Tests that run at the same time use different clusters.
func Run(t *testing.T, runtime cluster.Runtime) {
	program := Program(t)
	shared := &pool{suite: t, runtime: runtime, program: program}
	for _, c := range cases() {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b := shared.take(t)
			defer shared.giveBack(t, b)
			c.run(t, b)
		})
	}
	for _, c := range startCases() {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.run(t, runtime, program)
		})
	}
}

type testCase struct {
	name string
	run  func(*testing.T, *bench)
}

// cases returns the tests that get a running cluster.
func cases() []testCase {
	return []testCase{
		{"start", started},
		{"addresses stay", addresses},
		{"log grows over restarts", logs},
		{"kill", kill},
		{"kill takes children", killChildren},
		{"shutdown", shutdown},
		{"restart with data", restartWithData},
		{"exit by itself", exitByItself},
		{"disk", diskFiles},
		{"commands on nodes", commands},
		{"pause and resume", pause},
		{"kill a paused node", killPaused},
		{"names that do not exist", unknownNames},
		{"cut both ways", cutBothWays},
		{"cut one way", cutOneWay},
		{"cut the other way", cutOtherWay},
		{"cut twice, heal once", cutTwice},
		{"overlapping cuts", overlappingCuts},
		{"kill and start during a cut", restartBehindCut},
		{"an end behind a cut", endBehindCut},
		{"a death behind a cut", deathBehindCut},
		{"stream across a cut", streamAcrossCut},
		{"full stream across a cut", fullStreamAcrossCut},
		{"stream across many cuts", streamAcrossManyCuts},
		{"probe", probe},
		{"probe of dead nodes", probeDead},
		{"traffic", traffic},
		{"memory", memory},
		{"processor time", work},
		{"rate limit", rateLimit},
		{"loss", harmed("loss", cluster.Impairment{Loss: 0.3})},
		{"wrong wall clock", wrongClock},
		{"delay", delay},
		{"late data", lateData},
		{"reset connections", resetConnections},
		{"corrupt", harmed("corrupt", cluster.Impairment{Corrupt: 0.3})},
	}
}

type startCase struct {
	name string
	run  func(*testing.T, cluster.Runtime, cluster.Program)
}

// startCases returns the tests that start their own clusters.
func startCases() []startCase {
	return []startCase{
		{"close", closeTwice},
		{"two clusters", twoClusters},
		{"start failing", startFailing},
		{"binary missing", binaryMissing},
		{"ready late", readyLate},
		{"never ready", neverReady},
		{"power loss", losePower},
		{"failing disk", failDisk},
		{"renew", renew(false)},
		{"renew on a disk that can fail", renew(true)},
	}
}

// bench is a started cluster of test nodes, with the incidents that it reported.
type bench struct {
	cluster.Cluster
	runtime cluster.Runtime
	spec    cluster.Spec
	n1      *Node
	n2      *Node
	n3      *Node

	mu        sync.Mutex
	incidents []cluster.Incident
}

func start(t *testing.T, runtime cluster.Runtime, program cluster.Program) *bench {
	t.Helper()
	return startSpec(t, runtime, Spec(t, program))
}

func startSpec(t *testing.T, runtime cluster.Runtime, spec cluster.Spec) *bench {
	t.Helper()
	b := launch(t, runtime, spec)
	t.Cleanup(func() { closeCluster(t, b) })
	return b
}

// launch leaves it to the caller to close the cluster.
func launch(t *testing.T, runtime cluster.Runtime, spec cluster.Spec) *bench {
	t.Helper()
	b := &bench{runtime: runtime, spec: spec}
	b.spec.Report = func(i cluster.Incident) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.incidents = append(b.incidents, i)
	}
	c, err := runtime.Start(t.Context(), b.spec)
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	must(t, err)
	b.Cluster = c
	b.n1, b.n2, b.n3 = At(c, "n1"), At(c, "n2"), At(c, "n3")
	for _, name := range (cluster.View{Nodes: spec.Nodes, Spares: spec.Spares}).Founders() {
		At(c, name).AwaitUp(t)
	}
	return b
}

func closeCluster(t *testing.T, c cluster.Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // the test's own context has ended
	defer cancel()
	if err := c.Close(ctx); err != nil {
		t.Errorf("close: %v", err)
	}
}

// Spec describes a cluster of three test nodes with a unique run name and its own directory.
func Spec(t *testing.T, program cluster.Program) cluster.Spec { return testSpec(t, program) }

func testSpec(t testing.TB, program cluster.Program) cluster.Spec {
	t.Helper()
	return cluster.Spec{
		Run:     fmt.Sprintf("t%x", time.Now().UnixNano()),
		Nodes:   cluster.Names(3),
		Program: program,
		Dir:     t.TempDir(),
		Report:  func(cluster.Incident) {},
		Log:     t.Logf,
	}
}

func (b *bench) nodes() []*Node { return []*Node{b.n1, b.n2, b.n3} }

// reported returns all incidents so far.
func (b *bench) reported() []cluster.Incident {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]cluster.Incident(nil), b.incidents...)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantMentioned checks that an error has each of these texts.
func wantMentioned(t *testing.T, err error, texts ...string) {
	t.Helper()
	for _, want := range texts {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not mention %q: %v", want, err)
		}
	}
}

// Eventually polls until ok is true. After the time within, it fails with what was missing and the
// last state.
func Eventually(t *testing.T, what string, within time.Duration, poll func() (ok bool, state string)) {
	t.Helper()
	deadline := time.Now().Add(within)
	for {
		ok, state := poll()
		if ok {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("waited %v in vain for: %s; last seen: %s", within, what, state)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// never polls during the time silence, and fails as soon as the event happens.
func never(t *testing.T, what string, poll func() (happened bool, state string)) {
	t.Helper()
	for deadline := time.Now().Add(silence); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if happened, state := poll(); happened {
			t.Fatalf("%s: %s", what, state)
		}
	}
}
