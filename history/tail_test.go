package history

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// loaded is Load for a text. It returns nil after an error.
func loaded(t *testing.T, text []byte) *History {
	t.Helper()
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	h, _ := Load(path)
	if h != nil && len(h.Operations) == 0 {
		h.Operations = nil
	}
	return h
}

// Wherever the writer is, even within a line, a Tail has what Load has. And that stays as it is.
func TestTail_AgreesWithLoad(t *testing.T) {
	paths, _ := filepath.Glob("../cmd/cli/testdata/released/9345368a/*/*/history.jsonl")
	ofHunts, _ := filepath.Glob("../cmd/cli/testdata/released/*/hunt/runs/5/history.jsonl")
	if len(paths) == 0 || len(ofHunts) == 0 {
		t.Fatal("the stored runs are gone")
	}
	random := rand.New(rand.NewPCG(1, 1))
	for _, path := range append(paths, ofHunts...) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		tail, seen := Tail{Path: filepath.Join(t.TempDir(), "history.jsonl")}, make(map[int]*History)
		for n := 0; n < len(text); {
			n = min(n+random.IntN([]int{1, 50, len(text) / 3}[len(seen)%3]+1), len(text))
			if err := os.WriteFile(tail.Path, text[:n], 0o644); err != nil {
				t.Fatal(err)
			}
			seen[n], _ = tail.Load()
		}
		for n, got := range seen {
			if got != nil && len(got.Operations) == 0 {
				got.Operations = nil
			}
			if want := loaded(t, text[:n]); !reflect.DeepEqual(got, want) || n == len(text) && want == nil {
				t.Errorf("%s: the histories differ after %d bytes", path, n)
			}
		}
	}
}

func TestTail_ReadsEachLineOnce(t *testing.T) {
	const (
		header = `{"schism":1}` + "\n"
		call   = `{"index":0,"time":1,"process":0,"type":"invoke","f":"write","key":"x","value":1}` + "\n"
		answer = `{"index":1,"time":2,"process":0,"type":"ok","f":"write","key":"x","value":1}` + "\n"
	)
	tail := Tail{Path: filepath.Join(t.TempDir(), "history.jsonl")}
	load := func(text string) (*History, error) {
		if err := os.WriteFile(tail.Path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return tail.Load()
	}
	if _, err := load(header + call); err != nil {
		t.Fatal(err)
	}
	erased := string(make([]byte, len(header+call)))
	if h, err := load(erased + answer); err != nil || h.Operations[0].Outcome != OK {
		t.Errorf("after the answer: %+v, %v", h, err)
	}
	if _, err := load(erased + answer + answer); err == nil {
		t.Error("a second answer is no error")
	}
	if h, err := load(header + call); err != nil || h.Operations[0].Outcome != Info {
		t.Errorf("after the error: %+v, %v", h, err)
	}
}
