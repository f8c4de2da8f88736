package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

const live = "video_likes_live"

// maxInFlight bounds the number of likes that await an answer. At this bound, further
// likes are held back, and so the rate falls.
const maxInFlight = 512

// probeVideos is the number of videos that are reserved for probes. A probe is a like that is timed
// until it appears in a running count. The videos take turns, so each is quiet when its probe comes.
const probeVideos = 5000

// lastWithin bounds the wait for the last probes.
const lastWithin = 2 * time.Minute

// runningCounts sends likes at a steady rate. Some of the likes are probes (see [probe.Board]).
// The function reads the committed running counts. It prints how long the likes took to be acknowledged, and
// how long the probes took to appear in a running count.
func runningCounts(ctx context.Context, o options, url string) error {
	ctx, fail := context.WithCancelCause(ctx)
	l := &load{options: o, viewer: newViewer(url), board: probe.NewBoard(ids(ofProbes, probeVideos)), fail: fail}
	var reading sync.WaitGroup
	reading.Go(func() {
		if err := o.Follow(ctx, []string{live}, l.board.See); err != nil {
			fail(err)
		}
	})
	defer reading.Wait()
	defer fail(nil)
	begin := time.Now().Add(o.warm)
	l.run(ctx, begin.Add(o.span))
	if err := l.board.Wait(ctx, lastWithin); err != nil {
		return err
	}
	acknowledged := l.took.Between(begin, begin.Add(o.span))
	counted := l.board.Between(begin, begin.Add(o.span))
	fmt.Printf("%.0f likes/s over HTTP on %d videos for %v, %d probes\n",
		float64(len(acknowledged))/o.span.Seconds(), o.videos, o.span, len(counted))
	fmt.Printf("%-32s%s\n", "", program.Columns)
	fmt.Printf("%-32s%s\n", "from sending to acknowledgement", acknowledged.Row())
	fmt.Printf("%-32s%s\n", "from sending to count", counted.Row())
	program.PrintLine(os.Stdout, "Latency/to=acknowledged", acknowledged.Values()...)
	program.PrintLine(os.Stdout, "Latency/to=count", counted.Values()...)
	return nil
}

// load sends likes at a steady rate.
type load struct {
	options
	*viewer
	board *probe.Board
	fail  func(error)
	took  probe.Delays // until a like is acknowledged
}

// run sends likes until the given instant, and waits for all answers.
func (l *load) run(ctx context.Context, end time.Time) {
	ctx, stop := context.WithDeadline(ctx, end)
	defer stop()
	videos := ids(ofOthers, l.videos)
	law := rand.NewZipf(rand.New(rand.NewPCG(1, 2)), 1.1, 1, uint64(len(videos)-1))
	room := make(chan struct{}, maxInFlight)
	var flying, pacing sync.WaitGroup
	send := func(like func() error) {
		room <- struct{}{}
		flying.Go(func() {
			sent := time.Now()
			if err := like(); err != nil {
				l.fail(err)
			}
			l.took.Add(sent, time.Now())
			<-room
		})
	}
	unending := context.WithoutCancel(ctx) // the deadline must not cancel likes that are in flight
	pacing.Go(func() {
		probe.Pace(ctx, l.rate-l.probes, func() {
			video := videos[law.Uint64()]
			send(func() error { return l.like(unending, video) })
		})
	})
	pacing.Go(func() {
		probe.Pace(ctx, l.probes, func() {
			send(func() error { return l.like(unending, l.board.Take(1)) })
		})
	})
	pacing.Wait()
	flying.Wait()
}
