// Package luck says whether valid runs show a fix of a bug that appears only now and then.
package luck

// Most is the chance below which a result does not count as luck.
const Most = 0.05

// Chance returns how likely more valid runs in a row are after these ones, without a fix. It is
// Fisher's exact test: each run is then as likely to be an invalid one, so all of these came before
// the change only by chance.
func Chance(valid, invalid, more int) float64 {
	chance := 1.0
	for i := 1; i <= more; i++ {
		chance *= float64(valid+i) / float64(valid+invalid+i)
	}
	return chance
}

// RunsForFix returns how many valid runs in a row are no luck after these ones. One of them must be
// invalid.
func RunsForFix(valid, invalid int) (more int) {
	for Chance(valid, invalid, more) > Most {
		more++
	}
	return more
}
