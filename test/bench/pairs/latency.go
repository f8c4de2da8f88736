package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// side is one half of the steady load: the anonymous one, or that of viewers.
type side struct {
	like, read func(context.Context, string) error
	board      *probe.Board
	reads      probe.Delays
}

func newSide(like, read func(context.Context, string) error, firstProbe uint64) *side {
	ids := make([]string, probeVideos)
	for i := range ids {
		ids[i] = videoID(firstProbe + uint64(i))
	}
	return &side{like: like, read: read, board: probe.NewBoard(ids)}
}

// latency times both sides at once, so that they meet the same conditions.
func (f *fleet) latency(ctx context.Context, s *site) error {
	ctx, fail := context.WithCancelCause(ctx)
	var reading sync.WaitGroup
	defer reading.Wait()
	defer fail(nil)
	plain, viewer := newSide(s.post, s.counts, videos), newSide(s.put, s.check, videos+probeVideos)
	reading.Go(func() {
		fail(f.Follow(ctx, []string{live}, func(r *kgo.Record, at time.Time) error {
			return cmp.Or(plain.board.See(r, at), viewer.board.See(r, at))
		}))
	})
	var began time.Time
	// The warm-up ends when its probes are seen, so the reader has caught up by then.
	for _, span := range []time.Duration{f.span / 4, f.span} {
		began = time.Now()
		var load sync.WaitGroup
		load.Go(func() { plain.run(ctx, s, f.rate/2, span, fail) })
		load.Go(func() { viewer.run(ctx, s, f.rate/2, span, fail) })
		load.Wait()
		err := cmp.Or(context.Cause(ctx), plain.board.Wait(ctx, giveUp), viewer.board.Wait(ctx, giveUp))
		if err != nil {
			return err
		}
	}
	fmt.Printf("\nat %d likes/s: a like from its sending to its running count, and a read of %d videos\n%28s%s\n",
		f.rate, readVideos, "", program.Columns)
	printRatio("like", plain.board.Between(began, time.Now()), viewer.board.Between(began, time.Now()))
	printRatio("read", plain.reads.Between(began, time.Now()), viewer.reads.Between(began, time.Now()))
	return nil
}

// run sends likes at a rate, and reads, and waits for all answers.
func (d *side) run(ctx context.Context, s *site, rate int, span time.Duration, fail func(error)) {
	pacing, stop := context.WithTimeout(ctx, span)
	defer stop()
	var all sync.WaitGroup
	defer all.Wait()
	pace := func(rate int, send func() error) {
		all.Go(func() {
			probe.Pace(pacing, rate, func() {
				all.Go(func() {
					if err := send(); err != nil {
						fail(err)
					}
				})
			})
		})
	}
	pace(rate-probeRate, func() error { return d.like(ctx, s.video()) })
	pace(probeRate, func() error { return d.like(ctx, d.board.Take(1)) })
	pace(readRate, func() error { return d.timeRead(ctx, s.ids()) })
}

func (d *side) timeRead(ctx context.Context, ids string) error {
	began := time.Now()
	err := d.read(ctx, ids)
	d.reads.Add(began, time.Now())
	return err
}

func printRatio(name string, plain, viewer program.Times) {
	fmt.Printf("%-28s%s\n%-28s%s\n", name+", anonymous", plain.Row(), name+", of a viewer", viewer.Row())
	ratio := viewer.At(.5).Seconds() / plain.At(.5).Seconds()
	fmt.Printf("%-28s%10.2f\n", "ratio of the medians", ratio)
	program.PrintLine(os.Stdout, "PairsLatency/of="+name, append(viewer.Values(), program.Value{N: ratio, Unit: "x"})...)
}
