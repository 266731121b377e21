package draw

import (
	"strings"
	"testing"

	"schism/nemesis"
)

func TestWithRestarts(t *testing.T) {
	d, err := surveyed(t, store, everything...).newDraft(Lessons{Turns: make(Turns)}, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	w := d.writer()
	for given, want := range map[string]string{
		"leader written recovered":      "disk-error written kill written recovered",
		"followers written recovered":   "disk-error kill written recovered",
		"leader one written":            "disk-error disk-error kill kill written",
		"leader failover":               "disk-error kill written pause",
		"all blackout written":          "disk-error kill written",
		"all":                           "disk-error kill",
		"written failover blackout all": "written pause kill disk-error kill",
	} {
		e, list := &episode{writer: w, recipe: "test"}, steps(nil)
		for _, word := range strings.Fields(given) {
			switch word {
			case "written":
				list = join(list, e.untilWritten())
			case "recovered":
				list = join(list, e.untilRecovered())
			case "failover":
				list = join(list, during(e.strike("pause: leader"), e.untilReplaced()))
			case "blackout":
				list = join(list, lasting(e.strike("kill: all"), crashTime))
			default:
				list = append(list, e.strike("disk-error: {at: %s}", word))
			}
		}
		var got []string
		for _, s := range e.withRestarts(list) {
			if s.Fault != nil {
				got = append(got, s.Fault.Kind())
			} else if s.Until == nemesis.UntilWritten {
				got = append(got, "written")
			} else {
				got = append(got, "recovered")
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s became %q, want %q", given, got, want)
		}
	}
}
