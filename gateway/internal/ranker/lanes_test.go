package ranker

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestLanes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const width, patience = 2, 8 * time.Second
		lanes := NewLanes(width, patience)
		var scans, refused atomic.Int32
		var long sync.WaitGroup
		for range 30 {
			long.Go(func() {
				err := lanes.Run(t.Context(), 20_000, func() error {
					scans.Add(1)
					time.Sleep(time.Minute)
					return nil
				})
				if errors.Is(err, ErrBusy) {
					refused.Add(1)
				}
			})
		}
		synctest.Wait()
		if scans.Load() != width || refused.Load() != 5 {
			t.Errorf("%d scans run, and %d were refused at once; want %d and 5", scans.Load(), refused.Load(), width)
		}
		began := time.Now()
		for _, ids := range []int{0, 20, 500, 5000} {
			if err := lanes.Run(t.Context(), ids, func() error { return nil }); err != nil || time.Since(began) > 0 {
				t.Errorf("a list of %d: %v after %v", ids, err, time.Since(began))
			}
		}
		time.Sleep(patience + time.Second)
		if refused.Load() != 30-width {
			t.Errorf("%d were refused, want all that had to wait", refused.Load())
		}
		long.Wait()
		if err := lanes.Run(t.Context(), 20_000, func() error { return nil }); err != nil {
			t.Errorf("after the crowd: %v", err)
		}
	})
}
