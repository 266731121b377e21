package importers

import (
	"strings"
	"testing"

	"schism/history"
)

// Jepsen's versions, and the tools around them, put different prefixes before an event.
func TestLog_Prefixes(t *testing.T) {
	events := []string{"0\t:invoke\t:write\t4", "0\t:info\t:write\t4\tindeterminate: it said:\n\n  no leader\nBye.",
		":nemesis\t:info\t:kill\tnil\tfailed:\n\tat jepsen.util$timeout", "1\t:invoke\t:read\tnil",
		"1\t:fail\t:read\tnil\t\nrefused", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t4"}
	for _, prefix := range []string{
		"",
		"INFO  LOGGER - ",
		"   INFO\t[jepsen worker 1] LOGGER: ",
		"2021-05-04 12:00:00,123{GMT}\tINFO\t[jepsen worker 1] LOGGER: ",
		"INFO [2021-05-04 12:00:00,123] jepsen worker 1 - LOGGER ",
		"control | INFO [2021-05-04 12:00:00,123] jepsen worker 1 - LOGGER ",
		"2021-05-04T12:00:00.1234567Z 12:00:00.123 [worker 1] \x1b[34mINFO\x1b[0m \x1b[36mLOGGER\x1b[0m - ",
		"21-05-04 12:00:00 control INFO [LOGGER:170] - ",
	} {
		for _, logger := range []string{"jepsen.util", "jepsen.print", "mytest.ops"} {
			text, others := "", 0
			for _, e := range events {
				text += strings.Replace(prefix, "LOGGER", logger, 1) + e + "\n"
			}
			if prefix != "" {
				other := strings.Replace(prefix, "LOGGER", "jepsen.core", 1)
				text, others = "Compiling mytest\n"+text+other+"Run complete\n{:valid? true}\n", 3
			}
			got, err := Read(strings.NewReader(text), "", model(t, "register"))
			if err != nil {
				t.Errorf("%q, %s: %v", prefix, logger, err)
				continue
			}
			ops := got.History.Operations
			if len(ops) != 3 || got.Nemesis != 1 || got.Others != others || ops[1].Error != "refused" ||
				ops[0].Error != "indeterminate: it said:\n\n  no leader\nBye." || string(ops[2].Output) != "4" {
				t.Errorf("%q, %s: %d other lines, and %+v", prefix, logger, got.Others, ops)
			}
		}
	}
}

// Only an error goes on in the next line, and it does not swallow a damaged event.
func TestLog_NoContinuation(t *testing.T) {
	for _, rest := range []string{"0\t:info\t:write\t4\n2\n", "0\t:ok\t:write\t4\n2\n",
		"0\t:info\t:write\t4\ttimeout\n\t:ok\t:read\t4\n"} {
		_, err := Read(strings.NewReader("0\t:invoke\t:write\t4\n"+rest), "", model(t, "register"))
		if err == nil || !strings.Contains(err.Error(), "line 3") {
			t.Errorf("%q: error %v", rest, err)
		}
	}
}

// Maelstrom calls the add of a set a broadcast.
func TestRead_Broadcast(t *testing.T) {
	const text = `{:index 0, :time 5, :type :invoke, :process 0, :f :broadcast, :value 7}
{:index 1, :time 6, :type :info, :process 0, :f :broadcast, :value 7, :error :net-timeout}
{:index 2, :time 7, :type :invoke, :process 1, :f :read, :value nil, :final? true}
{:index 3, :time 8, :type :ok, :process 1, :f :read, :value [7], :final? true}`
	got, err := Read(strings.NewReader(text), "", model(t, "set-full"))
	if err != nil || got.History.Operations[0].F != history.Add {
		t.Errorf("got %+v, error %v", got, err)
	}
	_, err = Read(strings.NewReader(text), "", model(t, "counter"))
	if err == nil || !strings.Contains(err.Error(), "models that have it: set, set-full") {
		t.Errorf("as a counter: error %v", err)
	}
}
