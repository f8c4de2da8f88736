package main

import (
	"context"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
)

// An ordinary client reads each like that the sender has noted, with its time.
func TestLikesArriveAsNoted(t *testing.T) {
	type like struct {
		id string
		at int64
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(kafkatest.Start(t, kfake.SeedTopics(3, "likes")).ListenAddrs()...), kgo.ConsumeTopics("likes"))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	w, err := newWriter(t.Context(), cl, "likes")
	if err != nil {
		t.Fatal(err)
	}
	want, got := map[like]int{}, map[like]int{}
	s := newSender(w, func(video int, at time.Time, _ bool) { want[like{videoID(video), at.UnixMilli()}]++ })
	ctx, cancel := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	defer writing.Wait()
	defer cancel()
	writing.Go(func() {
		if err := w.run(ctx); err != nil && ctx.Err() == nil {
			t.Error(err)
			cancel()
		}
	})
	s.sweep(ctx)
	for n := 0; n < videos && ctx.Err() == nil; {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			got[like{string(r.Value), r.Timestamp.UnixMilli()}]++
			n++
		})
	}
	if !maps.Equal(got, want) {
		t.Errorf("read %d kinds of likes, which differ from the %d that were sent", len(got), len(want))
	}
}
