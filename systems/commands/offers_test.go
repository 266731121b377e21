package commands

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"schism/clients/inline"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/nemesis"
)

// operated is a cluster whose nodes share one server. Its commands fail, and print their arguments.
type operated struct {
	cluster.Cluster
	address string
}

func (c operated) Address(_, _ string) string { return c.address }

func (c operated) View(node string) (cluster.View, error) {
	return cluster.View{Node: node, Nodes: []string{"n1", "n2"}, Listen: map[string]string{"client": c.address}}, nil
}

func (operated) Exec(_ context.Context, _ string, args []string) (string, error) {
	return "", cluster.CommandError(args[:1], "exit status 1", "", strings.Join(args[1:], " "))
}

func TestOffers_Transfer(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /members", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "17=n1 42=n2") })
	mux.HandleFunc("POST /leader/42", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /busy", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "busy", http.StatusConflict)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	const lookup = `lookup: {http: GET /members, value: '/(\d+)={{.Member.Name}}/'}`
	for _, c := range []struct {
		transfer, says string
		misdescribed   bool
	}{
		{"{" + lookup + ", http: 'POST /leader/{{.Answer}}'}", "<nil>", false},
		{"{" + lookup + ", command: 'ctl not now for {{.Answer}}'}", "not now for 42", false},
		{"{lookup: {http: GET /members, value: /n3/}, command: ctl}", "the lookup found nothing", false},
		{"{http: POST /busy}", "409 busy", false},
		{"{http: POST /leadr}", "404", true},
		{"{http: GET /busy}", "405", true},
		{"ctl unknown flag --to", "unknown flag", true},
	} {
		var q inline.Questions
		if err := strictyaml.Decode("test", []byte("transfer: "+c.transfer), &q).Err(); err != nil {
			t.Fatal(err)
		}
		leader := cluster.Node{Name: "n1", Cluster: operated{address: server.Listener.Addr().String()}}
		err := (&able{asks: q}).Offers().Transfer(t.Context(), leader, "n2")
		if !strings.Contains(fmt.Sprint(err), c.says) || errors.Is(err, nemesis.ErrMisdescribed) != c.misdescribed {
			t.Errorf("%s: %v, want %q, misdescribed: %t", c.transfer, err, c.says, c.misdescribed)
		}
	}
}
