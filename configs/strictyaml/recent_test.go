package strictyaml

import "testing"

// An assignment changes the nodes of the file, and those of earlier assignments.
func TestDecode_Again(t *testing.T) {
	type pair struct {
		A int `yaml:"a"`
		B int `yaml:"b"`
	}
	for _, c := range []struct {
		set  []string
		want pair
	}{
		{[]string{"p.a=3"}, pair{3, 2}},
		{nil, pair{1, 2}},
		{[]string{"p={a: 4, b: 5}", "p.b=6"}, pair{4, 6}},
		{[]string{"p={a: 4, b: 5}"}, pair{4, 5}},
	} {
		for range 2 {
			var got struct {
				P pair `yaml:"p"`
			}
			if err := Decode("f", []byte("p: {a: 1, b: 2}"), &got, c.set...).Err(); err != nil || got.P != c.want {
				t.Errorf("with %q: got %v, want %v: %v", c.set, got.P, c.want, err)
			}
			if Decode("f", []byte("p: {}\n---\np: {}"), &got).Err() == nil {
				t.Error("the second document is no longer an error")
			}
		}
	}
}
