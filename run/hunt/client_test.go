package hunt

import (
	"fmt"
	"testing"

	"schism/workload"
)

func TestLimitClient(t *testing.T) {
	var kinds []workload.Kind
	for _, name := range []string{"register", "counter", "queue"} {
		kind, _ := workload.Find(name)
		kinds = append(kinds, kind)
	}
	got := fmt.Sprint(limitClient(kinds, map[int]string{0: "cas: info", 2: "enqueue: info"}, t.Logf))
	if want := "[client.workloads=[register, counter] client.operations=[add, read, write]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
