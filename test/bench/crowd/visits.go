//go:build linux

package main

import (
	"context"
	"sync"
	"time"

	"distributed-counter/internal/wait"
)

// visit is a request that is repeated at a fixed interval.
type visit struct {
	pause   time.Duration
	request func(i int) error
}

// repeat makes visits in the background. The function that it returns ends that, and waits for the outstanding answers.
// A request never waits for an earlier one, or a slow server would be asked less often.
func repeat(ctx context.Context, fail func(error), visits ...visit) (stop func()) {
	sending, stopSending := context.WithCancel(ctx)
	var requests sync.WaitGroup
	for _, v := range visits {
		requests.Go(func() {
			began := time.Now()
			for i := 0; wait.Sleep(sending, time.Until(began.Add(time.Duration(i)*v.pause))); i++ {
				requests.Go(func() {
					if err := v.request(i); err != nil {
						fail(err)
					}
				})
			}
		})
	}
	return func() {
		stopSending()
		requests.Wait()
	}
}

// batching returns the size and the interval of the batches that carry so many likes a second.
func batching(rate int) (size int, pause time.Duration) {
	size = min(max(rate/viralBatches, 1), largestBatch)
	return size, time.Duration(size) * time.Second / time.Duration(rate)
}
