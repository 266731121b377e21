package importers

import (
	"strings"
	"testing"
)

// All events of a file are in memory at once, so they must not keep the forms of long lists.
func TestFold(t *testing.T) {
	const text = `{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:r 1 [1 2 3]]]}`
	_, all, err := readMaps(strings.NewReader(text), model(t, "list-append"), false)
	if err != nil {
		t.Fatal(err)
	}
	if step := all[1].value.items[0]; step.items != nil {
		t.Errorf("the event keeps %+v", step)
	}
	if v, err := all[1].unfold([]byte(text)).value.value(); string(v) != `[[":r",1,[1,2,3]]]` {
		t.Errorf("unfolded: %s, %v", v, err)
	}
}
