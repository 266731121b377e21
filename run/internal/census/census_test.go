package census

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/history"
)

type pair struct {
	cluster.Cluster
	cluster.DiskCalls
	dir   string
	calls map[string]map[string]int
}

func (p *pair) Nodes() []string            { return []string{"east", "west"} }
func (p *pair) LogFile(node string) string { return filepath.Join(p.dir, node) }

func (p *pair) CountDiskCalls(_ context.Context, node string) (map[string]int, error) {
	defer delete(p.calls, node)
	return p.calls[node], nil
}

func (p *pair) log(node, line string) {
	f, _ := os.OpenFile(p.LogFile(node), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	defer f.Close()
	fmt.Fprintln(f, line)
}

func TestTaker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &pair{dir: t.TempDir(), calls: map[string]map[string]int{"east": {"fsync first": 1}}}
		p.log("east", "started")
		p.log("west", "started")
		taker := Take(p, true, func() string { return "east t1" })
		note := func(id int, text string, phase history.Phase) {
			time.Sleep(950 * time.Millisecond)
			taker.Note(history.Event{Process: history.Nemesis, F: "kill", Value: history.Encode(history.Fault{
				ID: id, Phase: phase, Text: text, What: "east",
				Targets: map[string][]string{"nodes of a": {"east"}}, Effects: history.On([]string{"east"}, history.Down),
			})})
			synctest.Wait()
		}
		p.log("east", "applied 6")
		p.log("west", "applied 7\napplied 8\n\tat a stack frame\n12:00")
		note(1, "kill: nodes of a", history.FaultStart)
		p.log("west", "lost east")
		note(2, "maintain: {}", history.FaultStart)
		note(1, "", history.FaultEnd)
		p.calls["east"] = map[string]int{"truncate east/wal": 3}
		dir := history.RunDir(p.dir)
		if err := taker.End(dir); err != nil {
			t.Fatal(err)
		}
		c, err := Load(dir)
		got := ""
		for _, k := range c.Kinds {
			got += fmt.Sprintln(k.Line+k.Call, k.Count, k.Causes)
		}
		got += fmt.Sprintln(len(c.Occasions), "occasions")
		const want = "truncate */wal 3 [{kill: leader 2s 100ms true true 1 0}]\napplied * 3 [{ 0s 1s false false 1 0}]\n" +
			"lost * 1 [{kill: leader 0s 1s false false 1 0}]\n5 occasions\n"
		if err != nil || got != want {
			t.Errorf("got\n%swant\n%s%v", got, want, err)
		}
	})
}
