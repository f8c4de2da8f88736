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

// A repair lowers all totals, the highest first. The feed keeps most of its time for running counts, and the ranking
// is whole soon afterwards.
func TestFallingTotalsLeaveTimeForCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const videos, step = 4000, 200
		r := newRig(t, slowScans{kvtest.New()}, 0, nil)
		set := func(video int, total int64) {
			r.Counts().SetRunning(&likes.RunningCounts{Video: likes.VideoID(fmt.Sprint(video)), Total: total})
		}
		for video := range videos {
			set(video, int64(2*videos-video))
		}
		r.saver.save()
		began := time.Now()
		for video := range videos - step {
			if set(video, 0); video%step == step-1 {
				r.must(r.upkeep())
			}
		}
		if waited := time.Since(began); waited > time.Second {
			t.Errorf("running counts have waited for %v, want one scan at most", waited)
		}
		time.Sleep(10 * time.Second)
		r.must(r.upkeep())
		if top := r.Counts().AllTime(); len(top) != counts.MaxTrending || top[0].Total != videos+step {
			t.Errorf("the ranking is %v, want %d videos from a total of %d on", top, counts.MaxTrending, videos+step)
		}
	})
}
