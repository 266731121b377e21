package register

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

func TestPicture_Window(t *testing.T) {
	var b strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&b, "%d c1 n1 write x %d\n%d.1 c1 ok\n", i+1, i+1, i+1)
	}
	fmt.Fprintf(&b, "1000.2 c2 n2 write x 5000\n1000.3 c2 info\n1000.4 c3 n3 read x\n1000.5 c3 ok 1000\n")
	fmt.Fprintf(&b, "2000 c7 n2 read x\n2000.1 c7 ok 400\n")
	h := script(t, b.String())
	c := Checker{}.Check(t.Context(), h)
	if len(c.Anomalies) != 1 || c.Anomalies[0].Name != checker.StaleRead {
		t.Fatalf("want one stale read: %+v", c)
	}
	var page bytes.Buffer
	if err := (Checker{}).Picture(&page, h, c.Anomalies[0]); err != nil {
		t.Fatal(err)
	}
	got := page.String()
	for _, want := range []string{"read → 400", "write 400", "write 401", "x = 400", "client 7 at n2",
		c.Anomalies[0].Message} {
		if !strings.Contains(got, want) {
			t.Errorf("the picture does not show %q", want)
		}
	}
	if n := strings.Count(got, `"OriginalStart"`); n > engine.PictureOps || n < engine.PictureOps/2 {
		t.Errorf("the picture has %d operations, want about %d", n, engine.PictureOps)
	}
	if strings.Contains(got, "write 100 ") || strings.Contains(got, `"write 100"`) {
		t.Error("the picture shows an operation that is far away")
	}
}

func TestPicture_NoOperations(t *testing.T) {
	h := script(t, "1 c1 n1 write x 1\n2 c1 ok")
	err := Checker{}.Picture(new(bytes.Buffer), h, checker.Anomaly{Name: checker.Fractured, Key: "x",
		Ops: []int64{70, 71}, Focus: 71})
	if err == nil || !strings.Contains(err.Error(), checker.Fractured) {
		t.Errorf("error %v, want one that names %s", err, checker.Fractured)
	}
	h.Operations = append(h.Operations, history.Operation{F: "append", Key: "y", Call: 3, Return: 4})
	if err := (Checker{}).Picture(new(bytes.Buffer), h, checker.Anomaly{Key: "y", Ops: []int64{3},
		Focus: 3}); err == nil {
		t.Error("no error for operations that do not belong to a register")
	}
}

// Many writes that overlap have too many orders. The picture leaves them out at once.
func TestPicture_ManyOrders(t *testing.T) {
	var calls, returns strings.Builder
	for i := range 30 {
		fmt.Fprintf(&calls, "1 c%d n1 write x %d\n", i, i+1)
		fmt.Fprintf(&returns, "2 c%d ok\n", i)
	}
	h := script(t, calls.String()+returns.String()+"3 c1 n1 read x\n4 c1 ok null")
	a := Checker{Limits: checker.Limits{Once: true}}.Check(t.Context(), h).Anomalies[0]
	synctest.Test(t, func(t *testing.T) { // time stands still here, so a limit on time would never end the search
		if err := (Checker{}).Picture(new(bytes.Buffer), h, a); err != nil {
			t.Error(err)
		}
	})
}
