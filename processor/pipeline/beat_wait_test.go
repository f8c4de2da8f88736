package pipeline_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// Under a steady stream of likes, a typical like waits half a commit interval in total, not half an
// interval in each stage. Under fake time, work takes no time, so the test measures only waiting.
func TestALikeWaitsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(10*time.Second + 37*time.Millisecond)
		cl := pipelinetest.Reader(kafka, cfg.Topics.Live)
		const n, apart = 4000, 2 * time.Millisecond
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), n*apart+time.Second)
		defer cancel()
		go func() {
			for i := range n {
				cl.Produce(ctx, &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: int32(i % 3), Value: fmt.Append(nil, i)}, nil)
				time.Sleep(apart)
			}
		}()
		var waits []time.Duration
		for ctx.Err() == nil {
			cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
				var i int
				counts, err := likes.ParseRunningCounts(r.Value)
				if _, bad := fmt.Sscan(string(r.Key), &i); err != nil || bad != nil {
					t.Fatal(err, bad)
				}
				waits = append(waits, counts.AsOf.Sub(began.Add(time.Duration(i)*apart)))
			})
		}
		if len(waits) != n {
			t.Fatalf("%d of %d likes are in running counts", len(waits), n)
		}
		slices.Sort(waits)
		if median := waits[n/2]; median > cfg.CommitInterval*3/4 {
			t.Errorf("the median wait of a like is %v, want at most three quarters of the commit interval", median)
		}
	})
}
