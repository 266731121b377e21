package inline

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/internal/reasons"
	"schism/workload"
)

// serveVersions is a correct store with versions: GET KEY, PUT KEY VALUE [VERSION].
func serveVersions(t *testing.T) string {
	var mu sync.Mutex
	values, versions := make(map[string]string), make(map[string]int)
	return serveRESP(t, func(w []string) string {
		mu.Lock()
		defer mu.Unlock()
		switch key := w[1]; {
		case w[0] == "GET" && versions[key] == 0:
			return "_|"
		case w[0] == "GET":
			return fmt.Sprintf("*2|+%s|:%d|", values[key], versions[key])
		case len(w) == 4 && w[3] != strconv.Itoa(versions[key]):
			return "-CHANGED|"
		}
		values[w[1]] = w[2]
		versions[w[1]]++
		return "+OK|"
	})
}

const byVersion = `
read: {resp: "GET {{.Key}}", value: ".[0]"}
write: {resp: "PUT {{.Key}} {{.Value}}", ok: OK}
cas:
  - {resp: "GET {{.Key}}", value: ".[0]", keep: {version: ".[1]"}}
  - {resp: "PUT {{.Key}} {{.Value}} {{or .Kept.version 0}}", ok: OK, mismatch: -CHANGED}
add:
  - {resp: "GET {{.Key}}", absent: nil, keep: {n: ".[0]", version: ".[1]"}}
  - {resp: "PUT {{.Key}} {{plus .Kept.n 1}} {{or .Kept.version 0}}", ok: OK, mismatch: -CHANGED}
`

// A write of the same value changes the version. A mismatch would claim that the value has changed.
func TestSteps_ConflictIsNoMismatch(t *testing.T) {
	address := serveVersions(t)
	c, other := dial(t, byVersion, address).(*client), dial(t, byVersion, address)
	expect(t, c, cas, "fail mismatch")
	expect(t, c, write, "ok 7")
	c.BeforeLastStep(func() { expect(t, other, write, "ok 7") })
	expect(t, c, cas, "fail "+reasons.Conflict)
	c.BeforeLastStep(nil)
	expect(t, c, cas, "ok [7,8]")
	expect(t, c, cas, "fail mismatch")
	expect(t, c, read, "ok 8")
}

// All other trials pass if the last request ignores the version, and a run would blame the store.
func TestSetup_Races(t *testing.T) {
	for _, c := range []struct{ model, old, new, want string }{
		{history.ModelCASRegister, "", "", ""},
		{history.ModelCounter, "", "", ""},
		{history.ModelCASRegister, " {{or .Kept.version 0}}", "", "✗ this cas has overwritten"},
		{history.ModelCounter, " {{or .Kept.version 0}}", "", "✗ this add has overwritten"},
	} {
		d, err := describe(strings.ReplaceAll(byVersion, c.old, c.new))
		if err != nil {
			t.Fatal(err)
		}
		d.Model, d.Mix = c.model, map[string]int{history.Write: 1, history.CAS: 1}
		s, err := d.Start(clients.Run{})
		if err != nil {
			t.Fatal(err)
		}
		s.(*session).lag = 0
		err = s.Setup(t.Context(), []cluster.Node{first(serveVersions(t))})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.model, err, c.want)
		}
	}
}

func TestSteps_Outcomes(t *testing.T) {
	const (
		two = `write: [{resp: "A {{.Key}}", keep: {id: .id}%s}, {resp: "B {{.Kept.id}} {{.Value}}", ok: OK}]` +
			"\nfail: -NO"
		take = `dequeue: [{resp: "A {{.Key}}", value: .v, keep: {id: .id}}, {resp: "B {{.Kept.id}}", ok: OK}]`
		id   = `+{"id":4,"v":9}|`
	)
	plain, changing := fmt.Sprintf(two, ""), fmt.Sprintf(two, ", changes: true")
	dequeue := workload.Op{F: history.Dequeue, Key: "x"}
	for _, c := range []struct {
		op               workload.Op
		text, a, b, want string
	}{
		{write, plain, id, "+OK|", "ok 7"},
		{write, plain, "EOF", "", "fail the node closed the connection"},
		{write, plain, "+{}|", "", "fail " + undescribed + "{}"},
		{write, plain, id, "EOF", "info the node closed the connection"},
		{write, plain, id, "-NO|", "fail refused: -NO"},
		{write, changing, "-NO|", "", "fail refused: -NO"},
		{write, changing, "EOF", "", "info the node closed the connection"},
		{write, changing, id, "-NO|", "info after a request with changes: refused: -NO"},
		{dequeue, take, id, "+OK|", "ok 9"},
		{dequeue, take, "_|", "", "ok null"},
		{dequeue, take, id, "-WHAT|", "info " + undescribed + "-WHAT"},
	} {
		expect(t, dial(t, c.text, serveRESP(t, func(words []string) string {
			if words[0] == "A" {
				return c.a
			} else if c.b == "" || words[1] != "4" {
				t.Errorf("after %s came %s", c.a, words)
			}
			return c.b
		})), c.op, c.want)
	}
}

// On another connection, the SET would not be in the transaction. On the same one, the next
// operation would be in it.
func TestSteps_OneConnection(t *testing.T) {
	const text = `write: [{resp: MULTI}, {resp: "SET {{.Key}} {{.Value}}", ok: QUEUED}, {resp: EXEC, ok: "/OK/"}]`
	var mu sync.Mutex
	var seen []string
	answers := []string{"+OK|EOF", "+OK|", "-OOM|", "+OK|", "+QUEUED|", "*1|+OK|"}
	address := serve(t, listen(t), func(conn net.Conn) {
		mu.Lock()
		seen = append(seen, "connect")
		mu.Unlock()
		answerRESP(func(words []string) (answer string) {
			mu.Lock()
			defer mu.Unlock()
			seen, answer, answers = append(seen, words[0]), answers[0], answers[1:]
			return answer
		})(conn)
	})
	c := dial(t, text, address)
	for _, want := range []history.Kind{history.Fail, history.Fail, history.OK} {
		if a := c.Do(t.Context(), write); a.Kind != want {
			t.Errorf("got %s, want %s", summary(a), want)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if got := strings.Join(seen, " "); got != "connect MULTI connect MULTI SET connect MULTI SET EXEC" {
		t.Errorf("the server saw %s", got)
	}
}
