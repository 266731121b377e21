package txn

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"schism/checker"
	"schism/history"
)

// The property tests read every message as a user would, and compare each claim with the history.
// A message must consist of the forms in claims, so a new sentence needs a new entry.

// spread puts a millisecond between events, so that the times in messages identify operations.
func spread(ops []history.Operation) []history.Operation {
	for i := range ops {
		ops[i].CallTime, ops[i].ReturnTime = ms(int(ops[i].Call)), ms(int(ops[i].Return))
	}
	return ops
}

// account is a message whose transactions are called #0, #1, ..., by their index in the history.
type account struct {
	all     []refTxn
	level   Level
	anomaly checker.Anomaly
}

// found has the parts of a message that match the placeholders of a form.
type found struct {
	t []refTxn // #
	k []string // KEY
	v []string // VAL
	n []int    // NUM
}

// claim is a form of words, and the test whether the history agrees with it.
type claim struct {
	form string
	is   func(a *account, f found) bool
}

func claims() []claim {
	return slices.Concat(readClaims(), cycleClaims(), []claim{
		{`# appended VAL to KEY(?: and was acknowledged at NUM ms)?(?:, and client NUM read it at NUM ms)?, but ` +
			`# read KEY = VAL, without VAL(?:, although it had gone on to VAL)?, and no later read showed it` +
			`(?:; NUM appends to KEY are lost)?`, (*account).isLost},
	})
}

func readClaims() []claim {
	const saw = `# read KEY = VAL, `
	// afterRead returns a claim about what follows the read.
	afterRead := func(form string, is func(a *account, f found, t refTxn, key string, r readAt) bool) claim {
		return claim{saw + form, func(a *account, f found) bool {
			return slices.ContainsFunc(f.t[0].readsOf(f.k[0], f.v[0]), func(r readAt) bool {
				return f.t[0].Call == a.anomaly.Focus && is(a, f, f.t[0], f.k[0], r)
			})
		}}
	}
	return []claim{
		afterRead(`(?:with VAL in it, )?which no transaction ever asked to (?:write|append) to KEY`,
			func(a *account, f found, _ refTxn, key string, r readAt) bool {
				v := cmp.Or(f.v[1], f.v[0])
				return f.k[1] == key && r.shows(v) && !slices.ContainsFunc(a.all, func(d refTxn) bool { return d.wrote(key, v) })
			}),
		afterRead(`(?:with VAL in it, )?although # (?:wrote|appended) it and was aborted`,
			func(_ *account, f found, _ refTxn, key string, r readAt) bool {
				v := cmp.Or(f.v[1], f.v[0])
				return r.shows(v) && f.t[1].wrote(key, v) && f.t[1].Outcome == history.Fail
			}),
		afterRead(`although # overwrote it itself`, func(_ *account, f found, _ refTxn, key string, _ readAt) bool {
			all := written(f.t[1].steps, key)
			return len(all) > 1 && slices.Contains(all[:len(all)-1], f.v[0])
		}),
		afterRead(`with VAL in it but not VAL, although # appended both`,
			func(_ *account, f found, _ refTxn, key string, r readAt) bool {
				return r.shows(f.v[1]) && !r.shows(f.v[2]) && f.t[1].wrote(key, f.v[1]) && f.t[1].wrote(key, f.v[2])
			}),
		afterRead(`with VAL in it twice, although # appended it once`,
			func(_ *account, f found, _ refTxn, key string, r readAt) bool {
				return occurrences(r.elements, f.v[1]) > 1 && occurrences(written(f.t[1].steps, key), f.v[1]) == 1
			}),
		afterRead(`# read the same, and both then (?:wrote|appended) to it`,
			func(_ *account, f found, t refTxn, key string, r readAt) bool {
				return f.t[1].Call != t.Call && len(r.later) > 0 &&
					slices.ContainsFunc(f.t[1].readsOf(key, f.v[0]), func(o readAt) bool { return len(o.later) > 0 })
			}),
		afterRead(`# read the same apart from invalid elements, and both then appended to it`,
			func(a *account, f found, t refTxn, key string, r readAt) bool {
				return f.t[1].Call != t.Call && len(r.later) > 0 && slices.ContainsFunc(f.t[1].readsOf(key, ""),
					func(o readAt) bool { return len(o.later) > 0 && slices.Equal(a.valid(key, o), a.valid(key, r)) })
			}),
		afterRead(`although it had written VAL before`, func(_ *account, f found, _ refTxn, _ string, r readAt) bool {
			return len(r.earlier) > 0 && r.earlier[len(r.earlier)-1] == f.v[1] && f.v[0] != f.v[1]
		}),
		afterRead(`which it wrote only later`, func(_ *account, f found, _ refTxn, _ string, r readAt) bool {
			return slices.Contains(r.later, f.v[0]) && !slices.Contains(r.earlier, f.v[0])
		}),
		afterRead(`although it had read KEY = VAL before, and its own (?:writes|appends) do not explain the difference`,
			func(_ *account, f found, t refTxn, key string, r readAt) bool {
				return f.k[1] == key && slices.ContainsFunc(t.readsOf(key, f.v[1]), func(o readAt) bool {
					return o.at < r.at && !slices.Equal(slices.Concat(o.elements, r.earlier[len(o.earlier):]), r.elements)
				})
			}),
		afterRead(`without one of its own earlier appends: STEPS`,
			func(_ *account, f found, t refTxn, _ string, r readAt) bool {
				return slices.ContainsFunc(r.earlier, func(v string) bool { return !r.shows(v) }) && t.did(f.v[1])
			}),
		afterRead(`with an element that it appended only later: STEPS`,
			func(_ *account, f found, t refTxn, _ string, r readAt) bool {
				return slices.ContainsFunc(r.later, r.shows) && t.did(f.v[1])
			}),
		afterRead(`with an append of # after its own`, func(_ *account, f found, t refTxn, key string, r readAt) bool {
			return len(r.earlier) > 0 && f.t[1].Call != t.Call && slices.ContainsFunc(written(f.t[1].steps, key),
				func(v string) bool { return r.shows(v) && r.firstOf(r.earlier[len(r.earlier)-1], v) })
		}),
		afterRead(`with VAL in it, but not after the earlier appends of #: STEPS`,
			func(_ *account, f found, _ refTxn, key string, r readAt) bool {
				all := written(f.t[1].steps, key)
				at := slices.Index(all, f.v[1])
				return at > 0 && r.firstOf(f.v[1], all[at-1]) && f.t[1].did(f.v[2])
			}),
		afterRead(`although # read KEY = VAL: neither list is a prefix of the other`+
			`(?:, because one has VAL where the other has VAL)?`,
			func(_ *account, f found, _ refTxn, key string, r readAt) bool {
				return f.k[1] == key && slices.ContainsFunc(f.t[1].readsOf(key, f.v[1]), func(o readAt) bool {
					for i := range min(len(r.elements), len(o.elements)) {
						if x, y := r.elements[i], o.elements[i]; x != y && (f.v[2] == "" || x == f.v[2] && y == f.v[3]) {
							return true
						}
					}
					return false
				})
			}),
	}
}

func cycleClaims() []claim {
	acknowledged := func(a, b refTxn) bool { return before(RealTime, a, b) }
	gap := func(a, b refTxn, ms int) bool {
		return acknowledged(a, b) && (b.CallTime-a.ReturnTime).Milliseconds() == int64(ms)
	}
	misses := func(f found) bool {
		return slices.ContainsFunc(f.t[0].readsOf(f.k[0], f.v[0]), func(r readAt) bool { return !r.shows(f.v[1]) }) &&
			f.t[1].wrote(f.k[0], f.v[1])
	}
	bothWrote := func(f found) bool {
		return f.k[0] == f.k[1] && f.t[0].wrote(f.k[0], f.v[0]) && f.t[1].wrote(f.k[0], f.v[1])
	}
	const overwrote = `# wrote KEY = VAL before # wrote KEY = VAL, because `
	return []claim{
		{`# was acknowledged NUM ms before # was invoked`, func(a *account, f found) bool {
			return a.level.Order == RealTime && gap(f.t[0], f.t[1], f.n[0])
		}},
		{`client NUM got the answer to # NUM ms before it began #`, func(a *account, f found) bool {
			return a.level.Order != NoOrder && int(f.t[0].Process) == f.n[0] && f.t[1].Process == f.t[0].Process &&
				gap(f.t[0], f.t[1], f.n[1])
		}},
		{`# read KEY = VAL, with #'s (?:write|append) of VAL`, func(_ *account, f found) bool {
			return f.t[0].saw(f.k[0], f.v[0], f.v[1]) && f.t[1].wrote(f.k[0], f.v[1])
		}},
		{`# read KEY = VAL, without #'s (?:write|append) of VAL`, func(_ *account, f found) bool { return misses(f) }},
		{`# read KEY = VAL, without #'s write of VAL, which began after the write of VAL was acknowledged`,
			func(a *account, f found) bool {
				return misses(f) && f.v[2] == f.v[0] &&
					a.proves(func(d refTxn) bool { return d.wrote(f.k[0], f.v[0]) && before(a.level.Order, d, f.t[1]) })
			}},
		{`# appended VAL to KEY before # appended VAL to KEY`, func(a *account, f found) bool {
			return bothWrote(f) && a.proves(func(d refTxn) bool {
				return slices.ContainsFunc(d.readsOf(f.k[0], ""), func(r readAt) bool { return r.firstOf(f.v[0], f.v[1]) })
			})
		}},
		{`# wrote KEY = VAL before # wrote KEY = VAL`, func(a *account, f found) bool {
			return bothWrote(f) &&
				(f.t[1].sawWriteOf(f.t[0], f.k[0]) || a.level.Forbidden(checker.LostUpdate) && f.t[0].saw(f.k[0], "nil", ""))
		}},
		{overwrote + `# began after # was acknowledged and read #'s write`, func(a *account, f found) bool {
			return bothWrote(f) && f.t[3].Call == f.t[0].Call && f.t[4].Call == f.t[1].Call &&
				before(a.level.Order, f.t[0], f.t[2]) && f.t[2].sawWriteOf(f.t[1], f.k[0])
		}},
		{overwrote + `# saw a write of # and read #'s write`, func(_ *account, f found) bool {
			return bothWrote(f) && f.t[3].Call == f.t[0].Call && f.t[4].Call == f.t[1].Call &&
				f.t[2].sawWriteOf(f.t[0], "") && f.t[2].sawWriteOf(f.t[1], f.k[0])
		}},
		{`# STEPS`, func(_ *account, f found) bool { return f.t[0].did(f.v[0]) }},
	}
}

// isLost checks the message about a lost append.
func (a *account) isLost(f found) bool {
	writer, reader, key, lost := f.t[0], f.t[1], f.k[0], f.v[0]
	var last readAt
	var missing []string // in the last read
	for _, d := range a.all {
		if all := d.readsOf(key, ""); len(all) > 0 {
			last = all[len(all)-1]
		}
		missing = append(missing, written(d.steps, key)...)
	}
	missing = slices.DeleteFunc(missing, last.shows)
	return writer.wrote(key, lost) && f.k[1] == key && f.v[2] == lost && f.n[3] <= len(missing) &&
		!slices.ContainsFunc(a.all, func(d refTxn) bool { return d.Call > reader.Call && d.saw(key, "", lost) }) &&
		(f.n[0] == none || writer.ok() && writer.ReturnTime == ms(f.n[0])) &&
		(f.n[1] == none || a.proves(func(d refTxn) bool {
			return int(d.Process) == f.n[1] && d.CallTime == ms(f.n[2]) && d.saw(key, "", lost)
		})) &&
		slices.ContainsFunc(reader.readsOf(key, f.v[1]), func(r readAt) bool {
			return !r.shows(lost) && (f.v[3] == "" || r.shows(f.v[3]))
		})
}

// proves reports whether a transaction of the proof has a property.
func (a *account) proves(is func(refTxn) bool) bool {
	return slices.ContainsFunc(a.all, func(d refTxn) bool { return slices.Contains(a.anomaly.Ops, d.Call) && is(d) })
}

// valid returns the elements of a list that may have been committed.
func (a *account) valid(key string, r readAt) []string {
	return slices.DeleteFunc(slices.Clone(r.elements), func(v string) bool {
		return !slices.ContainsFunc(a.all, func(d refTxn) bool { return d.Outcome != history.Fail && d.wrote(key, v) })
	})
}

// readAt is a read, with the writes of its transaction to the same key.
type readAt struct {
	at                       int
	elements, earlier, later []string
}

func (r readAt) shows(v string) bool { return slices.Contains(r.elements, v) }

// firstOf reports whether the read shows a, and b later or not at all.
func (r readAt) firstOf(a, b string) bool {
	at := slices.Index(r.elements, a)
	return at >= 0 && !slices.Contains(r.elements[:at], b)
}

// printsAs reports whether a message may print the read as text.
func (r readAt) printsAs(text string) bool {
	all := strings.Join(r.elements, ",")
	if n := len(r.elements); n > 8 {
		return text == fmt.Sprintf("[…,%s] (%d elements)", strings.Join(r.elements[n-8:], ","), n)
	}
	return text == "["+all+"]" || text == cmp.Or(all, "nil")
}

// readsOf returns the reads of a key whose result is printed as text, or all if text is empty.
func (d refTxn) readsOf(key, text string) (all []readAt) {
	for i, m := range d.steps {
		if m.writes || m.key != key || !d.ok() {
			continue
		}
		r := readAt{i, m.elements(), written(d.steps[:i], key), written(d.steps[i:], key)}
		if text == "" || r.printsAs(text) {
			all = append(all, r)
		}
	}
	return all
}

// saw reports whether one of these reads shows v. Any read will do if v is empty.
func (d refTxn) saw(key, text, v string) bool {
	return slices.ContainsFunc(d.readsOf(key, text), func(r readAt) bool { return v == "" || r.shows(v) })
}

// sawWriteOf reports whether d read what another transaction wrote to a key, or to any key.
func (d refTxn) sawWriteOf(writer refTxn, key string) bool {
	return slices.ContainsFunc(writer.steps, func(m refStep) bool {
		return m.writes && m.key == cmp.Or(key, m.key) && d.saw(m.key, "", m.value)
	})
}

func (d refTxn) wrote(key, v string) bool { return slices.Contains(written(d.steps, key), v) }

func (m refStep) elements() []string {
	return strings.FieldsFunc(m.saw, func(c rune) bool { return c == ',' })
}

func written(steps []refStep, key string) (values []string) {
	for _, m := range steps {
		if m.writes && m.key == key {
			values = append(values, m.value)
		}
	}
	return values
}

func occurrences(all []string, v string) int {
	return len(slices.DeleteFunc(slices.Clone(all), func(o string) bool { return o != v }))
}

const (
	valueForm = `nil|\d+|\[[^\]]*\](?: \(\d+ elements\))?`
	stepForm  = `(?:(?:read|wrote|write) \w+ = (?:` + valueForm + `)|(?:appended|append) \d+ to \w+)`
)

var oneStep = regexp.MustCompile(stepForm)

// did reports whether the transaction has these steps, in this order.
func (d refTxn) did(steps string) bool {
	at := 0
	for _, text := range oneStep.FindAllString(steps, -1) {
		w := strings.SplitN(text, " ", 4)
		for is := false; !is; at++ {
			if at == len(d.steps) {
				return false
			}
			switch m := d.steps[at]; {
			case w[0] == "read":
				is = d.ok() && !m.writes && m.key == `"`+w[1]+`"` && readAt{elements: m.elements()}.printsAs(w[3])
			case w[2] == "to":
				is = m.writes && m.key == `"`+w[3]+`"` && m.value == w[1]
			default:
				is = m.writes && m.key == `"`+w[1]+`"` && m.value == w[3]
			}
		}
	}
	return true
}

// compiledClaims has the pattern of each claim. The name of a group says where its match belongs.
var compiledClaims = sync.OnceValue(func() map[*regexp.Regexp]claim {
	placeholders := strings.NewReplacer("#", `#(?P<t>\d+)`, "KEY", `(?P<k>\w+)`, "VAL", `(?P<v>`+valueForm+`)`,
		"NUM", `(?P<n>\d+)`, "STEPS", `(?P<v>`+stepForm+`(?:(?:, | and )`+stepForm+`)*)`)
	all := make(map[*regexp.Regexp]claim)
	for _, c := range claims() {
		all[regexp.MustCompile("^"+placeholders.Replace(c.form)+"$")] = c
	}
	return all
})

// check returns the form of a clause, and an error unless the clause is true.
func (a *account) check(clause string) (form string, err error) {
	for pattern, c := range compiledClaims() {
		parts := pattern.FindStringSubmatch(clause)
		if parts == nil {
			continue
		}
		var f found
		for i, name := range pattern.SubexpNames() {
			n, _ := strconv.Atoi(cmp.Or(parts[i], "-1"))
			switch name {
			case "t":
				f.t = append(f.t, a.all[n])
			case "k":
				f.k = append(f.k, `"`+parts[i]+`"`)
			case "v":
				f.v = append(f.v, parts[i])
			case "n":
				f.n = append(f.n, n)
			}
		}
		if !c.is(a, f) {
			return c.form, fmt.Errorf("%q is false", clause)
		}
		return c.form, nil
	}
	return "", fmt.Errorf("%q has no known form", clause)
}

var (
	inSeconds = regexp.MustCompile(`(\d+)\.(\d{3}) s\b`)
	namedRead = regexp.MustCompile(`client (\d+) (read \w+ = (?:` + valueForm + `)) in its transaction at`)
	readAfter = regexp.MustCompile(`\{(.*?)\} (#\d+)`)
	namedTxn  = regexp.MustCompile(`client (\d+)'s transaction at (\d+) ms`)
	inLegend  = regexp.MustCompile(`(?:\. |, | and )(T\d+) is #(\d+)( \(outcome unknown\))?`)
	shortName = regexp.MustCompile(`T\d+`)
	leftOut   = regexp.MustCompile(` The proof also needs (\d+) transactions? between T\d+ and T\d+\.$`)
)

// clauses returns the clauses of the message, without its title and legend. Each transaction that
// the message names must be a part of the proof.
func (a *account) clauses() (all []string, err error) {
	text, titled := strings.CutPrefix(a.anomaly.Message, checker.KindOf(a.anomaly.Name).Title+": ")
	if !titled {
		return nil, fmt.Errorf("the title is not that of %s", a.anomaly.Name)
	}
	text = namedRead.ReplaceAllString(inSeconds.ReplaceAllString(text, "$1$2 ms"), "{$2} client $1's transaction at")
	text = namedTxn.ReplaceAllStringFunc(text, func(name string) string {
		var client, time int
		fmt.Sscanf(name, "client %d's transaction at %d", &client, &time)
		at := slices.IndexFunc(a.all, func(d refTxn) bool { return int(d.Process) == client && d.CallTime == ms(time) })
		if at < 0 || !slices.Contains(a.anomaly.Ops, a.all[at].Call) {
			err = fmt.Errorf("%s is no part of the proof", name)
		}
		return fmt.Sprint("#", max(at, 0))
	})
	names := make(map[string]string)
	for _, entry := range inLegend.FindAllStringSubmatch(text, -1) {
		names[entry[1]] = "#" + entry[2]
		if at, _ := strconv.Atoi(entry[2]); a.all[at].Outcome == history.Fail || a.all[at].ok() != (entry[3] == "") {
			err = fmt.Errorf("%s has another outcome", entry[1])
		}
	}
	if more := leftOut.FindStringSubmatch(text); more != nil && more[1] == fmt.Sprint(len(a.anomaly.Ops)-len(names)) {
		text = strings.TrimSuffix(text, more[0])
	}
	text = readAfter.ReplaceAllString(inLegend.ReplaceAllString(text, ""), "$2 $1")
	text = shortName.ReplaceAllStringFunc(strings.TrimSuffix(text, "."), func(name string) string { return names[name] })
	if len(names) == 0 {
		return []string{text}, err
	}
	return strings.Split(text, "; "), err
}

// checkSentences compares the claims of an anomaly with the history. It counts their forms.
func checkSentences(ops []history.Operation, l Level, anomaly checker.Anomaly, forms map[string]int) error {
	_, all := refTxns(ops)
	a := &account{all, l, anomaly}
	clauses, err := a.clauses()
	for _, clause := range clauses {
		form, wrong := a.check(clause)
		forms[form]++
		err = cmp.Or(err, wrong)
	}
	return err
}
