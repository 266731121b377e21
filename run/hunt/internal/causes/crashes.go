package causes

import (
	"regexp"
	"strings"

	"schism/checker"
	"schism/internal/lazy"
	"schism/internal/logline"
)

// A node that crashes often says why. That sets causes apart better than the faults do.

var (
	// Quoted text after a space is a value. In a line of JSON, it follows a colon.
	values    = lazy.Regexp(` "[^"]*"| '[^']*'|[\w.-]*[\d/][\w./-]*`)
	plainWord = lazy.Regexp(`[A-Za-z]{3,}`)
	// Some programs have one message for all causes, and a number for each. A negative one after a
	// colon is such a code too.
	errorCode = lazy.Regexp(`\b(?:error |(?:errno|code|ret|rc)[:=]? ?|: -)(-?\d{1,5})(?:$|[\s,)])`)
	// Any bug can end like this. A wrong index or pointer also fails in other words at each place
	// that uses it.
	vague      = lazy.Regexp(`runtime error|NullPointer|Segmentation fault`)
	outOfRange = lazy.Regexp(`(?i)out( |of)(range|bounds)`)
)

// LastWords returns those of the nodes that crashed in a run.
func LastWords(r *checker.Result) (all []string) {
	for _, a := range r.Anomalies {
		all = append(all, a.LastWords...)
	}
	return all
}

// in marks the function of a runtime error in a reason, or the error that has led to it.
const in = "@"

// crashReasons returns the beginning of each node's last words, without numbers, paths and values.
// It keeps the code and the root of an error. Lines that name no cause may be chance, and are
// returned apart.
func crashReasons(lastWords []string) (reasons, chance []string) {
	for _, line := range lastWords {
		line, standsOut := strings.CutSuffix(line, logline.Unshared)
		_, first, _ := strings.Cut(line, logline.After)
		line, _, _ = strings.Cut(line, "; ")
		line, function := logline.CutPlace(logline.Gist(line))
		words := wordsOf(line)
		if logline.NamesFunction(line) {
			reasons = append(reasons, line)
		} else if logline.Abort(line) != "" { // it may begin with the long signature of a function
			reasons = append(reasons, strings.Join(words, " "))
		} else if words = words[:min(len(words), enough)]; !logline.Complains(line) && !standsOut {
			chance = append(chance, strings.Join(words, " "))
		} else {
			root := wordsOf(rootOf(line))
			words = append(words, root[:min(len(root), enough/3)]...)
			if code := errorCode().FindStringSubmatch(line); code != nil {
				words = append(words, code[1])
			}
			if function != "" {
				words = append(words, in+function)
			} else if cause := wordsOf(logline.Gist(first)); cause != nil {
				words = append(words, in+strings.Join(cause[:min(len(cause), enough)], " "))
			}
			reasons = append(reasons, strings.Join(words, " "))
		}
	}
	return reasons, chance
}

// enough is how many words set a line apart from the others of its program.
const enough = 12

// rootOf returns the innermost error of a long line such as "start: open the store: read the log:
// wrong checksum". All causes may share the words before it. It is empty if they are few.
func rootOf(line string) string {
	i := strings.LastIndex(line, ": ")
	if i < 0 || len(wordsOf(line)) <= enough {
		return ""
	}
	root, _, _ := strings.Cut(line[i+len(": "):], `"`)
	return root
}

func wordsOf(line string) []string {
	return plainWord().FindAllString(values().ReplaceAllString(line, " "), -1)
}

// NameAnError reports whether last words say why a node crashed.
func NameAnError(lastWords []string) bool {
	reasons, _ := crashReasons(lastWords)
	return len(reasons) > 0
}

// SameCrash compares the last words of two crashes. sure is false unless one names its cause, and
// the other has a last line too. Without that rule, a frequent exit that names none would pass for
// each rarer crash.
func SameCrash(a, b []string) (same, sure bool) {
	ours, ourChance := crashReasons(a)
	theirs, theirChance := crashReasons(b)
	if Overlap(ours, theirChance) || Overlap(theirs, ourChance) { // it stood out in only one run
		return true, true
	}
	sure = len(ours)+len(theirs) > 0 && len(a) > 0 && len(b) > 0 && !Overlap(ourChance, theirChance)
	for _, one := range ours {
		for _, other := range theirs {
			if one == other && (logline.NamesFunction(one) || strings.Contains(one, in) || !vague().MatchString(one)) {
				return true, true
			}
			if one == other || lacksPlace(one, other) || lacksPlace(other, one) ||
				outOfRange().MatchString(one) && outOfRange().MatchString(other) ||
				strings.HasPrefix(one, logline.Segfault) && strings.HasPrefix(other, logline.Segfault) {
				same, sure = true, false
			}
		}
	}
	return same, sure
}

// lacksPlace reports whether a reason only names the error with which another one begins.
func lacksPlace(reason, other string) bool {
	bare := strings.HasSuffix(reason, "Error") || strings.HasSuffix(reason, "Exception")
	return bare && strings.HasPrefix(other, reason) || strings.HasPrefix(other, reason+" "+in)
}

// ErrorPatterns returns an entry of expect.exits for each of some last words that sets its crash
// apart from all others. It matches the same error with other numbers, paths and values.
func ErrorPatterns(lastWords []string) (patterns []string) {
	for _, words := range lastWords {
		if same, sure := SameCrash([]string{words}, []string{words}); !same || !sure {
			continue
		}
		patterns = append(patterns, "/"+errorPattern(words)+"/")
	}
	return patterns
}

// errorPattern keeps the code and the function of an error, and ends where its words do.
func errorPattern(words string) (pattern string) {
	const end = "(;|$)"
	if last, first, ok := strings.Cut(words, logline.After); ok {
		return strings.TrimSuffix(errorPattern(last), end) + ".*" + logline.After + ".*" + errorPattern(first)
	}
	kindOf := func(text string) string { return logline.Kind(values().ReplaceAllString(text, logline.Wildcard)) }
	line, _, _ := strings.Cut(words, "; ")
	if logline.NamesFunction(line) {
		return regexp.QuoteMeta(line) + end
	}
	line, function := logline.CutPlace(logline.Gist(line))
	root := logline.Pattern(kindOf(rootOf(line)))
	if code := errorCode().FindStringSubmatchIndex(line); code != nil {
		pattern = logline.Pattern(kindOf(line[:code[0]])) + ".*" + regexp.QuoteMeta(line[code[0]:code[3]]) + `\b.*`
		line = line[code[3]:]
	}
	kind := kindOf(line)
	pattern += logline.Pattern(kind)
	if longer := pattern + ".*" + root; root != "" && regexp.MustCompile(longer).MatchString(words) {
		pattern = longer // the kind of a long line has only its beginning
	}
	switch {
	case function != "":
		return pattern + ".* " + regexp.QuoteMeta(function) + end
	case strings.HasSuffix(kind, logline.Wildcard):
		return pattern
	}
	return pattern + end
}
