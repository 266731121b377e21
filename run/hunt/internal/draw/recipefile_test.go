package draw

import (
	"encoding/binary"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"schism/nemesis"
)

func own(text string, set ...string) Base {
	return Base{Path: "store.yaml", Runtime: capable{}, Text: []byte(store), Set: set, Only: []string{"mine"},
		Recipes: map[string]string{"dir/mine.yaml": text}}
}

// Every choice of schism's own files is right, and editors can read them.
func TestEmbedded(t *testing.T) {
	files := embeddedFiles()
	if _, err := addFiles(inGo(), files, sampleDraws); err != nil || len(files) < 20 {
		t.Errorf("%d files: %v", len(files), err)
	}
	for path, text := range files {
		if err := yaml.Unmarshal([]byte(text), new(any)); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestOwnRecipe_Mistakes(t *testing.T) {
	const kill = "steps: [{kill: one, for: 1s}]\n"
	for text, want := range map[string]string{
		"":                                       "mine.yaml:1:1: ",
		"steps: [{wait: 1s}]":                    "mine.yaml:1:8: the recipe has no fault",
		"# a\nwieght: 2\n" + kill:                `mine.yaml:2:1: unknown field "wieght"`,
		kill + "weight: 0":                       "mine.yaml:2:9: weight must be 1 or more",
		kill + "needs: [election]":               `mine.yaml:2:9: unknown need "election"`,
		kill + "name: my_own":                    `mine.yaml:2:7: "my_own" cannot be the name`,
		kill + "name: nested":                    "mine.yaml:2:7: there is already a recipe",
		kill + "name: pause":                     "mine.yaml:2:7: there is already a recipe or a fault",
		kill + "times: 2":                        "mine.yaml:2:8: an episode has its steps only once",
		kill + "set: {}\ntimes: 0":               "mine.yaml:3:8: times must be between",
		kill + "set: {seed: 5}":                  "mine.yaml:2:7: a recipe can set only",
		kill + "set:\n  workload:\n    rat: 5/s": `mine.yaml:4:5: unknown field "rat"`,
		kill + "set:\n  workload.timeout: 1s\n  workload.rate: no": "mine.yaml:4:3: ",
		"steps:\n  - kill: one\n  - $(kill|kill|kill|puase): one":  `mine.yaml:3:5: unknown fault "puase"`,
		"steps:\n  - kill: one\n  - wait: $beat(1)":                "mine.yaml:3:11: ",
		"steps:\n  - kill: one\n  - wait: $beats":                  "mine.yaml:3:11: ",
		"steps:\n  - kill: one\n  - kill: laeder":                  `mine.yaml:3:11: "laeder" is neither`,
		"steps:\n  - kill: one\n  - kill: $(one|one|laeder)":       `mine.yaml:3:11: "laeder" is neither`,
		"steps:\n  - kill: one\n  - kill: nodes of a":              "mine.yaml:3:11: the schedule has no step named a",
		"steps:\n  - kill: one\n  - end: a":                        "mine.yaml:3:10: no fault around this step",

		"steps:\n  - kill: one\n  - failpoint: {name: nowhere, at: one, action: crash}": "mine.yaml:3:5: the scenario",
		"steps:\n  - {pause: one, name: a}\n  - {run: a (b, at: nodes of a}":            "mine.yaml:3:5: the scenario",
	} {
		if _, err := Survey(own(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: the error is %v, want %s", text, err, want)
		}
	}
}

// What one system lacks is no mistake in a recipe that says so, or whose faults say so.
func TestOwnRecipe_DoesNotApply(t *testing.T) {
	for text, want := range map[string]string{
		"needs: [five-nodes]\nsteps: [{partition: ring, for: 1s}]": "it needs at least five nodes",
		"steps: [{corrupt: {of: 5%, links: n1->n2}, for: 1s}]":     "it needs the fault corrupt",
	} {
		_, err := tryRecipe(t, surveyOf(t, own(text, "cluster.nodes=3")), "mine", Lessons{}, 1)
		if err == nil || reason(err) != want {
			t.Errorf("%q: the error is %v, want %s", text, err, want)
		}
	}
}

// A run may have a recipe many times, with any step of the language, and with names of its own.
func TestOwnRecipe_Names(t *testing.T) {
	s := surveyOf(t, own(`
steps:
  - {ask: {f: write, key: x, at: leader, name: mine-2, background: true}}
  - {restart: one, name: mine-1}
  - {until: answered mine-2, within: $patience}
  - {run: "sh -c 'test $HOME = $(pwd)'", at: nodes of mine-1}
`, "workload.name=register"))
	text := inLine(firstRuns(t, s, Lessons{}, 1)[0].Nemesis[0].Steps...)
	for _, want := range []string{"restart: one, name: mine-2; until: answered mine-1", "at: nodes of mine-2",
		"test $HOME = $(pwd)"} {
		if !strings.Contains(text, want) || strings.Count(text, "restart:") < 2 {
			t.Errorf("the steps lack %q or a second episode: %s", want, text)
		}
	}
}

// A theme changes what the user has left open.
func TestOwnRecipe_Set(t *testing.T) {
	s := surveyOf(t, own(`
set: {workload: {name: counter, rate: 33/s}, workload.keys: 2}
times: 3
steps: [{$failure: [n1], for: $beats( 2. )}]
`))
	for _, one := range firstRuns(t, s, Lessons{}, 4) {
		if w := one.Workload; w.Name != "counter" || w.Rate != 33 || w.Keys != 7 || len(faults(one.Scenario)) != 3 {
			t.Errorf("the run has %+v and the faults %v", w, faults(one.Scenario))
		}
		one.Nemesis.Each(func(step *nemesis.Step) {
			if step.Fault != nil && (step.For != 2*one.ElectionTimeout() || !step.Names("n1")) {
				t.Errorf("the run has the step %s", step)
			}
		})
	}
}

func TestReadFolder(t *testing.T) {
	const text = "# Kills. It shows bugs.\nsteps:\n  - $failure: one\n    for: $beats(1)\n"
	utf16 := []byte{0xff, 0xfe}
	for _, c := range text {
		utf16 = binary.LittleEndian.AppendUint16(utf16, uint16(c))
	}
	dir := t.TempDir()
	if _, err := ReadFolder(dir); err == nil {
		t.Error("an empty folder is no error")
	}
	write := func(name, content string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("a.yaml", text)
	write("b.YML", "\ufeff"+strings.ReplaceAll(text, "\n", "\r\n"))
	write("c.yml", string(utf16))
	write("._a.yaml", "\x00") // macOS leaves such files
	write("README.md", "Our recipes")
	files, err := ReadFolder(dir)
	if err != nil || len(files) != 3 {
		t.Fatalf("%d files: %v", len(files), err)
	}
	for path, got := range files {
		if got != text {
			t.Errorf("%s reads as %q", path, got)
		}
	}
	write("d.yaml", strings.Repeat("#", largestFile+1))
	if _, err := ReadFolder(dir); err == nil || !strings.Contains(err.Error(), "d.yaml is larger") {
		t.Errorf("the error is %v", err)
	}
}

func TestDecide(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var got []string
	for range 50 {
		got = append(got, decks{}.decide("$(random(2)|$beats($(1 | 2))) $(date) $(a|\nb)", random))
	}
	const rest = " $(date) $(a|\nb)"
	want := []string{"$beats(1)" + rest, "$beats(2)" + rest, "random(2)" + rest}
	if got = slices.Compact(slices.Sorted(slices.Values(got))); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The manual has every placeholder and every need, and its example is a recipe.
func TestDocs(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/recipes.md")
	if err != nil {
		t.Fatal(err)
	}
	for name := range placeholders {
		if !strings.Contains(string(page), "`$"+name) {
			t.Errorf("the manual lacks the placeholder $%s", name)
		}
	}
	for name := range needs {
		if !strings.Contains(string(page), "`"+name+"`") {
			t.Errorf("the manual lacks the need %s", name)
		}
	}
	_, example, _ := strings.Cut(string(page), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	text := inLine(byRecipe(t, surveyOf(t, own(example)), "mine", Lessons{}, 1).Nemesis[0].Steps...)
	if !strings.Contains(text, "(end: mine-1; wait") {
		t.Errorf("the example writes %s", text)
	}
}
