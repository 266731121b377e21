package report

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"schism/internal/logtime"
)

// withLogs gives the first node a log with this many similar lines in each of 200 steps of the run.
// One other line comes just before the operation that broke the promise.
func withLogs(in Input, lines int, line string) Input {
	in.History.Header.Started = time.Unix(1e9, 0)
	node, focus := nodesOf(in)[0], focusOf(proof(in.History, in.Result.Anomalies[0])).CallTime
	var log, stamps bytes.Buffer
	for step := range time.Duration(200) {
		at := in.History.End * step / 200
		log.WriteString(strings.Repeat(fmt.Sprintln(line, int(step)), lines))
		if at <= focus && focus < in.History.End*(step+1)/200 {
			log.WriteString("lease <img src=x> kept, with hunter2\n")
		}
		fmt.Fprintln(&stamps, in.History.Header.Started.Add(at).UnixMicro(), log.Len(), node)
	}
	in.Logs = fstest.MapFS{logtime.File: {Data: stamps.Bytes()},
		"nodes/" + node + "/" + node + ".log": {Data: log.Bytes()}}
	in.Mask = strings.NewReplacer("hunter2", "${PASSWORD}").Replace
	return in
}

func TestLogs_InBrowser(t *testing.T) {
	p := open(t, withLogs(staleRead(t), 3, "applied entry"), desk())
	const line = "lease <img src=x> kept, with ${PASSWORD}"
	if got := p.text(".log.first"); !strings.HasSuffix(got, line) || strings.Contains(got, "applied") {
		t.Errorf("the lines that appear only near the anomaly are %q", got)
	}
	if got := p.text(".verdict .log"); !strings.HasSuffix(got, line) {
		t.Errorf("the lines beside the verdict are %q", got)
	}
	// The row that a click has marked, if it is on the screen.
	const here = `(() => { const row = document.querySelector(".log .here"), { x, y, height } = row.getBoundingClientRect();
		return row.contains(document.elementFromPoint(x + 20, y + height / 2)) ? row.textContent : "hidden"; })()`
	for _, v := range []view{desk(), {width: 390, height: 844, dark: true}} {
		p.emulate(v)
		for selector, want := range map[string]string{".faults tbody tr": "partition", ".op.focus": "ok: read",
			".ops .broken": "begins: read", ".log.first li": "applied"} {
			eval[bool](p, fmt.Sprintf("document.querySelector(%q).dispatchEvent(new MouseEvent('click'))", selector))
			if got := eval[string](p, here); !strings.Contains(got, want) {
				t.Errorf("%+v: a click on %s goes to %q, want %q", v, selector, got, want)
			}
		}
		if eval[bool](p, "document.documentElement.scrollWidth > innerWidth") {
			t.Errorf("%+v: the page is too wide", v)
		}
	}
	eval[bool](p, "!document.querySelector('#logs input').focus()")
	p.press("KEPT lease", 1) // t is also the key for the theme
	p.press(" with", 1)
	if got := p.text("#logs [role=status]"); got != "1 found" ||
		eval[bool](p, "'theme' in document.documentElement.dataset") {
		t.Errorf("the search says %q, or it has changed the theme", got)
	}
}

func TestLogs_Long(t *testing.T) {
	page := string(render(t, withLogs(staleRead(t), 60, strings.Repeat("<'+", 300))))
	for _, want := range []string{"kept, with ${PASSWORD}", "nearest to these events"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if len(page) > 5e6 {
		t.Errorf("the page has %d bytes", len(page))
	}
}

// BenchmarkLogs_Gigabyte makes a report for a gigabyte of logs, and reads them once as a peer.
func BenchmarkLogs_Gigabyte(b *testing.B) {
	in, dir := withLogs(staleRead(b), 50_000, strings.Repeat("applied entry ", 7)), filepath.Join(b.TempDir(), "run")
	must(b, os.CopyFS(dir, in.Logs))
	in.Logs = os.DirFS(dir)
	b.Run("report", func(b *testing.B) {
		var page bytes.Buffer
		for b.Loop() {
			page.Reset()
			must(b, Write(&page, in))
		}
		b.ReportMetric(float64(page.Len()), "bytes")
	})
	b.Run("read", func(b *testing.B) {
		for b.Loop() {
			_, err := fs.ReadFile(in.Logs, "nodes/n1/n1.log")
			must(b, err)
		}
	})
}
