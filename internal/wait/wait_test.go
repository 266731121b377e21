package wait

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestBackOff(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ waited, round, want time.Duration }{
		{ms, ms, 100 * ms}, {2000 * ms, ms, 500 * ms}, {time.Minute, ms, 1000 * ms},
		{300 * ms, 300 * ms, 1200 * ms}, {time.Minute, time.Minute, 2000 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			now := time.Now()
			if !BackOff(t.Context(), now.Add(-c.waited), now.Add(-c.round)) || time.Since(now) != c.want {
				t.Errorf("%+v: the pause is %v", c, time.Since(now))
			}
		})
	}
}
