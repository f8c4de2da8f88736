package pipeline_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// While likes come all the time, a like waits for half an interval on average, not for two
// halves. Under fake time, only waiting takes time.
func TestALikeWaitsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, network := broker(t)
		defer start(t, cfg)()
		time.Sleep(10*time.Second + 37*time.Millisecond)
		cl := reading(t, cfg, network, cfg.Topics.Live)
		const n, apart = 4000, time.Millisecond / 2
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), n*apart+time.Second)
		defer cancel()
		go func() {
			for i := range n {
				cl.Produce(ctx, &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: int32(i % 3), Value: fmt.Append(nil, i)}, nil)
				time.Sleep(apart)
			}
		}()
		seen, waited := 0, time.Duration(0)
		for ctx.Err() == nil {
			cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
				var i int
				counts, err := likes.ParseRunningCounts(r.Value)
				if _, bad := fmt.Sscan(string(r.Key), &i); err != nil || bad != nil {
					t.Fatal(err, bad)
				}
				seen++
				waited += counts.AsOf.Sub(began.Add(time.Duration(i) * apart))
			})
		}
		if mean := waited / n; seen != n || mean > cfg.CommitInterval*6/10 {
			t.Errorf("%d of %d likes are in running counts, after %v on average", seen, n, mean)
		}
	})
}
