package commands

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"schism/clients/inline"
	"schism/cluster"
	"schism/configs/strictyaml"
)

// A request is repeated for each of its nodes until it succeeds. One about a member goes to the
// first node.
func TestSetup_Request(t *testing.T) {
	for setup, want := range map[string][]string{
		"{http: 'POST /{{.Node}}'}":                              {"/n1", "/n1"},
		"{http: 'POST /{{.Node}}', at: all}":                     {"/n1", "/n2", "/n1"},
		"{http: 'POST /{{.Node}}', at: all} # n1 alone serves":   {"/n1", "/n1"},
		"{http: 'POST /{{.Node}}/{{.Member.Name}}', at: others}": {"/n1/n2", "/n1/n2"},
	} {
		requests := make(chan string, 10)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if requests <- r.URL.Path; len(requests) == 1 {
				http.Error(w, "not yet", http.StatusServiceUnavailable)
			}
		}))
		defer server.Close()
		var q inline.Questions
		if err := strictyaml.Decode("test", []byte("setup: "+setup), &q).Err(); err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(setup, "serves") {
			q.Setup.Serving = []string{"n1"}
		}
		ready, nodes := GiveWith(ordered{}, q).Program("").Ready, operated{address: server.Listener.Addr().String()}
		var errs, got []string
		for _, name := range slices.Repeat([]string{"n1", "n2"}, 3) {
			if err := ready.Setup(t.Context(), cluster.Node{Name: name, Cluster: nodes}); err != nil {
				errs = append(errs, err.Error())
			}
		}
		for len(requests) > 0 {
			got = append(got, <-requests)
		}
		if !slices.Equal(got, want) || len(errs) != 1 || !strings.Contains(errs[0], "503 not yet") {
			t.Errorf("%s sent %q, want %q; the errors are %q", setup, got, want, errs)
		}
	}
}
