package cli

import (
	"fmt"
	"math"

	"schism/checker"
	"schism/internal/luck"
	"schism/run/suite"
)

// confidence says what the runs of one scenario show about a bug that appears only now and then.
// Runs that decided nothing do not count.
func confidence(s *suite.Series) string {
	valid, invalid := s.Verdicts[checker.Valid], s.Verdicts[checker.Invalid]
	switch {
	case valid+invalid < 2:
		return ""
	case invalid == 0:
		share := math.Ceil(100 * (1 - math.Pow(luck.Most, 1/float64(valid))))
		return wrap(fmt.Sprintf("With 95%% confidence, this scenario fails in less than %.0f%% of its runs.", share), "")
	}
	return wrap(fmt.Sprintf("To show a fix with 95%% confidence, it takes %s in a row.",
		checker.ShowCount(luck.RunsForFix(valid, invalid), "valid run")), "")
}
