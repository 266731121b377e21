package etcd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

func TestUsePrefix(t *testing.T) {
	c := &client{driver: New()}
	c.driver.UsePrefix()
	for _, op := range []workload.Op{read, readList, write, push, cas, acquire, release, txn} {
		request, err := c.encode(op)
		if err != nil {
			t.Fatal(err)
		}
		for _, key := range regexp.MustCompile(`"(key|range_end)":"[^"]*`).FindAll(history.Encode(request), -1) {
			if !strings.Contains(string(key), encoded(`:"<schism-scratch/>`)) {
				t.Errorf("%s has %s", op.F, key)
			}
		}
	}
}

func TestRemove(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if want := encoded(`{"key":"<schism-scratch/>","range_end":"<schism-scratch0>"}`); string(body) != want {
			t.Errorf("%s, want %s", body, want)
		}
		reply(http.StatusForbidden, `{"message":"permission denied"}`)(w, r)
	}))
	defer server.Close()
	err := New().Remove(t.Context(), []cluster.Node{clustertest.Server(server.Listener.Addr().String())})
	if err == nil || !strings.Contains(err.Error(), "permission denied") {
		t.Error(err)
	}
}
