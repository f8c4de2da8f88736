package simulation

import (
	"fmt"
	"testing"
	"time"
)

// A viewer cannot tell equal running counts apart, so the check of I7 takes one for all of them.
func TestEqualRunningCounts(t *testing.T) {
	count := func(total int) string { return fmt.Sprintf(`{"video_uid":"cat","total":%d}`, total) }
	for name, tc := range map[string]struct {
		written, got []int
		violations   int
	}{
		"both arrive":          {[]int{1, 1}, []int{1, 1}, 0},
		"one arrives":          {[]int{1, 1}, []int{1}, 0},
		"two are repeated":     {[]int{1, 2, 1, 2}, []int{2}, 0},
		"a newer one is lost":  {[]int{1, 1, 2}, []int{1, 1}, 1},
		"the last one is lost": {[]int{1, 2, 1}, []int{1, 2}, 1},
	} {
		at := time.Unix(1, 0)
		l := &series{offsets: make(map[string][]int)}
		for i, total := range tc.written {
			l.values = append(l.values, seriesValue{what: count(total), visible: at})
			l.offsets[count(total)] = append(l.offsets[count(total)], i)
		}
		one := &visit{life: &gatewayLife{ready: at}, rooms: []stay{{video: "cat", from: at}}}
		for _, total := range tc.got {
			one.received = append(one.received, received{at, `["live_counts",` + count(total) + `]`})
		}
		r := visitJudge{
			j: &judge{w: new(world), now: at.Add(time.Minute)}, one: one,
			allSeries: map[seriesName]*series{{"live_counts", "cat"}: l}, last: make(map[seriesName][]arrival),
		}
		r.checkOrder()
		r.checkComplete()
		if len(r.j.verdict) != tc.violations {
			t.Errorf("%s: got %q, want %d violations", name, r.j.verdict, tc.violations)
		}
	}
}
