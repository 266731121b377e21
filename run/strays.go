package run

import (
	"fmt"

	"schism/checker"
	"schism/history"
)

// strayLister is an optional interface of a cluster whose nodes see the files of the machine.
type strayLister interface {
	StrayFiles(node string) []string
}

// warnOfStrayFiles names the files that a node keeps outside its data folder. They may be harmless,
// such as a log, so the run goes on.
func (r *run) warnOfStrayFiles() {
	lister, ok := r.cluster.(strayLister)
	if !ok || r.o.Hunt.Answered { // an earlier run of the hunt has looked
		return
	}
	for _, node := range r.s.Nodes() {
		files := lister.StrayFiles(node)
		if len(files) == 0 {
			continue
		}
		warning := fmt.Sprintf("%s writes to %s outside its data folder, such as %s. Other runs share such files, "+
			"and disk faults miss them. If they hold data, verdicts may be wrong: move them below {{.Data}}",
			node, checker.ShowCount(len(files), "file"), history.PlainLine(files[0]))
		if r.log.Printf("! %s", warning); r.o.Hunt.Strays != nil {
			r.o.Hunt.Strays(warning)
		}
		return
	}
}
