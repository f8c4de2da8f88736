package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
)

// grace is the default of COUNTER_GRACE.
const grace = 5 * time.Second

// choosePane returns a pane length of about ten seconds, and the start of a pane that is the ninth in its
// window of ten panes. It chooses the length so that this pane starts at most a second after the given instant.
// With a fixed length, a run would have to wait for up to ten pane lengths until a ninth pane starts.
// See [publication] for why the pane must be the ninth.
func choosePane(earliest time.Time) (pane time.Duration, start time.Time) {
	at := earliest.UnixMilli()
	for ms := int64(10_000); ; ms++ {
		if wait := (18*ms - at%(10*ms)) % (10 * ms); wait < 1000 {
			return time.Duration(ms) * time.Millisecond, time.UnixMilli(at + wait)
		}
	}
}

// startWithin is the time that the processor gets for its start, before the warm-up.
const startWithin = 5 * time.Second

// These constants describe the background load, which [publication] sends while it fills one pane with many videos.
// The load includes probes: likes that are timed until they appear in a running count.
const (
	othersRate = 1000 // likes per second
	probeRate  = 50   // ordinary probes per second, and also busy probes per second
	// A busy probe sends this many likes at once, and an ordinary probe sends one like. When many running counts
	// wait to be written, the processor gives priority to the videos with the most new likes. Comparing the two
	// kinds of probes shows the effect of that priority.
	busyLikes = 4
)

// publishedWithin bounds the time until everything is published.
const publishedWithin = 15 * time.Minute

// publication sends one like for each of many videos, all within one pane. That pane is the ninth of
// a ten-pane window. So the five-pane and ten-pane windows that contain it close just one pane later, which
// keeps the run short. Probes are sent until all final and running counts of the many videos are published.
func publication(ctx context.Context, o options) error {
	producer, err := newProducer(o)
	if err != nil {
		return err
	}
	defer producer.Close()
	ctx, fail := context.WithCancelCause(ctx)
	many := ids(ofTheMany, o.many)
	c := newCrowd(len(many))
	single, busy := probe.NewBoard(ids(ofProbes, probeVideos)), probe.NewBoard(ids(ofBusyProbes, probeVideos))
	var background sync.WaitGroup
	defer background.Wait()
	defer fail(nil)
	run := func(f func() error) {
		background.Go(func() {
			if err := f(); err != nil && ctx.Err() == nil {
				fail(err)
			}
		})
	}
	run(func() error { return o.Follow(ctx, finals, c.see) })
	run(func() error {
		return o.Follow(ctx, []string{live}, func(r *kgo.Record, at time.Time) error {
			if err := single.See(r, at); err != nil {
				return err
			}
			if err := busy.See(r, at); err != nil {
				return err
			}
			return c.see(r, at)
		})
	})
	p := &prober{producer: producer, fail: fail}
	run(func() error { p.others(ctx, o.videos); return nil })
	run(func() error { p.probes(ctx, single, 1); return nil })
	run(func() error { p.probes(ctx, busy, busyLikes); return nil })

	began := time.Now()
	if time.Until(o.paneStart) <= o.warm/2 {
		return errors.New("the processor started so slowly that too little time is left for the warm-up: raise -warm")
	}
	if !wait.Sleep(ctx, time.Until(o.paneStart)) {
		return context.Cause(ctx)
	}
	burst := time.Now()
	if err := p.each(ctx, many); err != nil {
		return err
	}
	sent := time.Since(burst)
	if err := c.wait(ctx, len(many)); err != nil {
		return err
	}
	return report{c: c, single: single, busy: busy, began: began.Add(o.warm / 2), burst: burst, sent: sent,
		due: o.paneStart.Add(o.pane + grace)}.print(o)
}
