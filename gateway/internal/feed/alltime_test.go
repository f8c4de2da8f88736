package feed

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// slowScans is a store that takes a second for each scan.
type slowScans struct{ kv.Store }

func (s slowScans) Scan(begin, end []byte, use func(key, value []byte)) error {
	time.Sleep(time.Second)
	return s.Store.Scan(begin, end, use)
}

// A repair lowers all totals, the highest first. Running counts wait for no scan meanwhile, and the ranking is whole
// soon afterwards. A flood that goes on does not leave it empty for good.
func TestFallingTotalsLeaveTimeForCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const videos, step = 6 * manyUnsaved, manyUnsaved
		r := newRig(t, slowScans{kvtest.New()}, 0, nil)
		r.cursor.phase = live
		set := func(video int, total int64) {
			r.Counts().SetRunning(&likes.RunningCounts{Video: likes.VideoID(fmt.Sprint(video)), Total: total})
		}
		for video := range videos {
			set(video, int64(videos-video))
		}
		r.saver.save()
		r.must(r.upkeep())
		lowered := 0
		lower := func() {
			for range step {
				set(lowered, 0)
				lowered++
			}
			r.must(r.upkeep())
		}
		wantWhole := func(when string) {
			if top := r.Counts().AllTime(); len(top) != counts.MaxTrending || top[0].Total != int64(videos-lowered) {
				t.Errorf("%s, the ranking is %v, want it to begin at %d", when, top, videos-lowered)
			}
		}
		began := time.Now()
		for range 4 {
			lower()
			r.saver.save()
			r.must(r.upkeep())
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("running counts have waited for %v", waited)
		}
		time.Sleep(2 * time.Second)
		r.must(r.upkeep())
		wantWhole("after the flood")
		time.Sleep(time.Minute)
		lower()
		wantWhole("in a flood, a minute after the last refill")
	})
}
