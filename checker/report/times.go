package report

import (
	"strconv"
	"time"

	"schism/checker"
)

// instant formats a time since the start of the run: in seconds, with milliseconds.
func instant(t time.Duration) string { return checker.ShowTime(t) }

// span formats a duration with three significant digits, in a suitable unit.
func span(d time.Duration) string { return checker.ShowSpan(d) }

// axisSteps are the possible distances between two labels of a time axis.
var axisSteps = []time.Duration{
	time.Millisecond, 2 * time.Millisecond, 5 * time.Millisecond,
	10 * time.Millisecond, 20 * time.Millisecond, 50 * time.Millisecond,
	100 * time.Millisecond, 200 * time.Millisecond, 500 * time.Millisecond,
	time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 20 * time.Second, 30 * time.Second,
	time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 20 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 6 * time.Hour, 12 * time.Hour, 24 * time.Hour,
}

// axisStep is the smallest of axisSteps that fits at most n times into a length.
func axisStep(length time.Duration, n int) time.Duration {
	for _, s := range axisSteps {
		if length <= s*time.Duration(n) {
			return s
		}
	}
	return length
}

// axisText is the label of a time on an axis with labels at this distance.
func axisText(t, step time.Duration) string {
	digits := 0
	for s := step; s%time.Second != 0 && digits < 3; digits++ {
		s *= 10
	}
	return strconv.FormatFloat(t.Seconds(), 'f', digits, 64)
}
