package reasons

import (
	"fmt"
	"strings"
	"testing"

	"schism/internal/secrets"
)

func TestCount_RoutineRefusalHidesNothing(t *testing.T) {
	var c Count
	for i := range 27 {
		key := []string{"x", "e", "a/b"}[i%3]
		c.Add("n3", key, fmt.Sprintf("ValueError: bad value %d for key '%s'", 10+i, key))
		for _, node := range []string{"n1", "n2"} {
			c.Add(node, key, "not leader; try "+[]string{"10.0.0.3:7001", "db-c:80"}[i%2])
		}
	}
	const real, routine = "27× ValueError: bad value 10 for key 'x'", "54× not leader; try 10.0.0.3:7001"
	if got, want := c.String(), real+", "+routine; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, want := c.ByNode(), "n3: "+real+"; n1, n2: "+routine; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestShape_KeepsWords(t *testing.T) {
	for _, pair := range [][2]string{
		{"sqlite3.OperationalError", "sqlite3.IntegrityError"},
		{`{"code":5,"error":"full"}`, `{"code":5,"error":"busy"}`},
	} {
		if Shape(pair[0]) == Shape(pair[1]) {
			t.Errorf("%q have one shape", pair)
		}
	}
}

func TestLine(t *testing.T) {
	const password = "open  sesame"
	secrets.Add(password, "${REASONS_PASSWORD}")
	got := Line("\x1b]0;x\a\r\n"+strings.Repeat("frame\n", 50)+"wrong password "+password, 70)
	if want := `\u001b]0;x\u0007 frame frame frame …wrong password ${REASONS_PASSWORD}`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
