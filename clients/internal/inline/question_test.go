package inline

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

func questions(t *testing.T, text string) (q Questions) {
	t.Helper()
	doc := strictyaml.Decode("cluster.yaml", []byte(text), &q)
	if q.Check(nil, doc); doc.Err() != nil {
		t.Fatal(doc.Err())
	}
	return q
}

// answering returns the first node of a cluster whose nodes always give these answers.
func answering(t *testing.T, answers ...string) cluster.Node {
	var addresses []string
	for _, answer := range answers {
		addresses = append(addresses, serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			if answer == "" {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			fmt.Fprint(w, answer)
		}))
	}
	return first(addresses...)
}

// outcome is the error if there is one, else the value.
func outcome(v any, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s.", v)
}

func TestLeader(t *testing.T) {
	for _, c := range []struct{ fields, answer, want string }{
		{``, "n2\n", "n2."},
		{``, `"10.0.0.2:8300"`, "n2."},
		{``, "10.0.0.2:8300:0", "n2."},
		{``, "10.0.0.2:8300:3888:participant", "n2."},
		{``, "10.0.0.2:8300/0", "n2."},
		{``, "10.0.0.9:7000", "GET /: 10.0.0.9:7000 is not a node"},
		{``, "", "GET /: 503"},
		{`value: .leader`, `{"leader":"http://10.0.0.2:7000"}`, "n2."},
		{`value: .leader`, `{"leader":""}`, "."},
		{`value: .leader`, `{"leader":2}`, "GET /: 2 is not a node (say how the system names its nodes"},
		{`value: .leader, id: "{{.Number}}"`, `{"leader":2}`, "n2."},
		{`value: .leader, id: "{{.Number}}"`, `{"leader":0}`, "."},
		{`value: .leader, id: "{{.Index}}"`, `{"leader":0}`, "n1."},
		{`leads: .state == "Leader"`, `{"state":"Leader"}`, "n1."},
		{`leads: .state == Leader`, `{"state":"Follower"}`, "."},
		{`leads: .leader == .id`, `{"leader":"7","id":7}`, "n1."},
		{`leads: .leader == .id`, `{}`, "."},
		{`leads: 200`, "", "."},
	} {
		l := questions(t, "leader: {http: /, "+c.fields+"}").Leader
		n := answering(t, c.answer, "")
		if _, err := l.Ask(t.Context(), n); c.want == "." && (err == nil || !strings.Contains(err.Error(), c.answer)) {
			t.Errorf("%s: before any leader, the error must show the answer %s: %v", c.fields, c.answer, err)
		}
		l.found.Store(true)
		if got := outcome(l.Ask(t.Context(), n)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s of %s: got %q, want %q", c.fields, c.answer, got, c.want)
		}
	}
}

func TestState(t *testing.T) {
	for _, c := range []struct{ fields, answer, want string }{
		{`value: .kv`, `{"kv":{"x":"3","y":[1,"2"],"z":"ask:2","gone":null}}`, `{"x":3,"y":[1,2],"z":"ask:2"}.`},
		{`each: .v | base64`, `{"x":{"v":"Mw=="}}`, `{"x":3}.`},
		{``, `{}`, `{}.`},
		{`value: .kvs, key: .k | base64, each: .v`, `{"kvs":[{"k":"eA==","v":3}]}`, `{"x":3}.`},
		{`value: .kvs, key: .key, each: .v`, `{"kvs":[{"k":"x","v":3}]}`, "GET /: the answer has no JSON object"},
		{``, `{"x":"Mw=="}`, "GET /: the entry x has no value that a client writes"},
		{`each: .value`, `{"x":{"v":3}}`, "GET /: the entry x has no value that a client writes"},
		{`value: .kv`, `{"x":3}`, "GET /: the answer has no JSON object"},
		{``, `{"error":"busy"}`, "GET /: the answer has no JSON object"},
	} {
		s := questions(t, "state: {http: /, "+c.fields+"}").State
		s.Asks = []string{"ask"}
		state, err := s.Ask(t.Context(), answering(t, c.answer))
		if got := outcome(history.Encode(state), err); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s of %s: got %q, want %q", c.fields, c.answer, got, c.want)
		}
	}
}

func TestSettled(t *testing.T) {
	for _, c := range []struct{ fields, n1, n2, want string }{
		{`ok: .applied == .commit`, `{"applied":3,"commit":3}`, "", "."},
		{`ok: .applied == .commit`, `{"applied":2,"commit":3}`, "", "GET /: the answer is not ok"},
		{`same: .applied`, `{"applied":3}`, `{"applied":3}`, "."},
		{`same: .applied`, `{"applied":3}`, `{"applied":4}`, ".applied is 3 at n1, and 4 at n2"},
		{`same: .applied`, `{"applied":3}`, "", "n2: GET /: the answer is not ok: 503"},
		{`same: .index`, `{"applied":3}`, `{"applied":4}`, "GET /: the answer has no .index"},
	} {
		err := questions(t, "settled: {http: /, "+c.fields+"}").Settled.Ask(t.Context(), answering(t, c.n1, c.n2))
		if got := outcome("", err); !strings.HasPrefix(got, c.want) || c.want == "." && err != nil {
			t.Errorf("%s: got %q, want %q", c.fields, got, c.want)
		}
	}
}
