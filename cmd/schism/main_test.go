package main

import "testing"

// Every command pays for building all commands, so that must not parse or look up anything. One
// bundled scenario takes about 500 allocations to parse.
func TestRootCommand_Cheap(t *testing.T) {
	if n := testing.AllocsPerRun(1, func() { rootCommand() }); n > 1500 {
		t.Errorf("building the commands takes %.0f allocations: move the work to the command that needs it", n)
	}
}
