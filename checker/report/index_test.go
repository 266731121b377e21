package report

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"schism/checker"
)

// storeIndex has a run that goes on, three rows that need a look, and 250 valid runs.
func storeIndex() Index {
	stale := &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: checker.StaleRead}}}
	in := Index{Title: "store", Store: true, Rows: []IndexRow{
		{Name: "etcd", Page: "etcd/3/schism.log", Now: "3.0 s  ok 100/s"},
		{Name: "etcd", Page: "etcd/2/report.html", Result: stale, Began: time.Unix(2000, 0)},
		{Name: "hunt-etcd", Kind: "hunt", Page: "hunt/index.html", Result: stale},
		{Name: "<img src=x>" + strings.Repeat("long", 30), Page: "x/", Broken: true, Err: errors.New("<b>result.json")},
	}}
	for n := range 250 {
		in.Rows = append(in.Rows, IndexRow{Name: []string{"etcd", "redis"}[n%2], Page: fmt.Sprint(n, "/report.html"),
			Began: time.Unix(int64(250-n), 0), Result: &checker.Result{Verdict: checker.Valid, AsExpected: true}})
	}
	return in
}

func renderIndex(t *testing.T, in Index) []byte {
	t.Helper()
	var b bytes.Buffer
	must(t, WriteIndex(&b, in))
	return b.Bytes()
}

func (p *tab) wantRows(when string, want int) {
	p.t.Helper()
	if n := eval[int](p, "[...document.querySelectorAll('tbody tr')].filter((r) => r.offsetHeight).length"); n != want {
		p.t.Errorf("%s: %d rows are visible, want %d", when, n, want)
	}
}

func TestIndex_InBrowser(t *testing.T) {
	page := renderIndex(t, storeIndex())
	p := openHTML(t, page, desk())
	if got := p.text("h1"); got != "250 of 252 runs as expected" {
		t.Errorf("the heading is %q", got)
	}
	marks := eval[[]string](p, "[...document.querySelectorAll('.series dd')[1].children].map((a) => a.className)")
	if len(marks) != lastRuns || slices.Index(marks, "tag invalid") != lastRuns-1 {
		t.Errorf("etcd has the verdicts %v, and only its last run is invalid", marks)
	}
	p.wantRows("at first", 200)
	eval[bool](p, "!document.querySelector('#more').click()")
	p.wantRows("after a click", 254)
	p.press("/\b", 1) // the driver types a key even if the page has used it
	p.press("STALE etcd", 1)
	p.wantRows("after a search", 2)
	p.press("\t", 1)
	p.press("h", 1)
	p.wantRows("with only hunts", 1)
	for _, v := range []view{phone(), {width: 390, height: 844, dark: true}, {width: 1440, height: 900, dark: true}} {
		p.emulate(v)
		p.wantRows(fmt.Sprintf("at %+v", v), 1)
		if eval[bool](p, "document.documentElement.scrollWidth > innerWidth || !!document.querySelector('img')") {
			t.Errorf("at %+v the page is too wide, or a name became an image", v)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.errors) > 0 {
		t.Error(p.errors)
	}
}

func TestIndex_FollowsTheStore(t *testing.T) {
	needChromium(t)
	in := storeIndex()
	in.Live = true
	var page atomic.Value
	page.Store(renderIndex(t, in))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("ETag", fmt.Sprintf(`"%d"`, len(page.Load().([]byte))))
		w.Write(page.Load().([]byte))
	}))
	defer server.Close()
	p := openHTML(t, nil, desk())
	p.do(chromedp.Navigate(server.URL))
	p.press("/\bunknown", 1)
	p.wantRows("while it runs", 0)
	in.Rows[0].Now, in.Rows[0].Result = "", &checker.Result{Verdict: checker.Unknown}
	page.Store(renderIndex(t, in))
	for !strings.Contains(p.text("h1"), "of 253") { // the tab has a time limit
		time.Sleep(50 * time.Millisecond)
	}
	p.wantRows("after its end", 1)
}
