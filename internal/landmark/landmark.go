// Package landmark lets an emulator stop at a time of the run.
//
// An emulator knows nothing of histories, but it can watch memory. So a recorded run reads the byte
// at Table+µs whenever it records an event, and every 10 ms in between. A watchpoint on the table,
// from a time on, stops the machine at the first of these reads.
package landmark

import (
	"sync"
	"time"

	"schism/internal/wait"
)

// These are addresses in the process of the run. Linux gives such addresses to no other mapping.
const (
	Table     = 0x5c41_0000_0000
	TableSize = 1 << 40 // twelve days
	// Leave is 0 in a replay. In a copy of the stopped machine, the host sets it to 1.
	Leave = Table - pageSize

	pageSize = 4096
)

var (
	memory []byte // from Leave on; nil unless the run is recorded
	leave  func()
	ticker sync.Once
)

// Enable takes the memory from Leave to the end of the table. Pass calls left when it finds Leave
// set.
func Enable(mapped []byte, left func()) {
	memory, leave = mapped, left
	memory[0] = 0 // it gets a page of its own, to which the host can write
}

// Pass reports that the run has reached a time.
func Pass(at time.Duration) {
	if memory == nil {
		return
	}
	ticker.Do(func() { go tick(time.Now().Add(-at)) })
	if memory[pageSize+at.Microseconds()] == 0 && memory[0] != 0 { // the machine stops between these reads
		leave()
	}
}

func tick(start time.Time) {
	for {
		time.Sleep(wait.Beat(10 * time.Millisecond))
		Pass(time.Since(start))
	}
}
