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

// A repair lowers all totals, the highest first. Running counts wait for no scan, and the ranking is whole soon
// afterwards, also with what has changed during a scan.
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
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("running counts have waited for %v", waited)
		}
		r.refill.running.Wait()
		wantWhole("after the first scan")
		lower()
		r.saver.save()
		r.must(r.upkeep())
		if r.refill.done != nil {
			t.Error("a second scan has begun without a rest")
		}
		time.Sleep(restFactor * time.Second)
		r.must(r.upkeep())
		synctest.Wait()
		set(lowered, 0) // the scan has passed the memory, and finds the old total on the disk
		lowered++
		r.refill.running.Wait()
		wantWhole("after the second scan")
	})
}
