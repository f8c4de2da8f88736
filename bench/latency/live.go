package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"distributed-counter/bench/internal/probe"
	"distributed-counter/bench/program"
)

const live = "video_likes_live"

// maxInFlight bounds the number of likes that await an answer. At this bound, further
// likes are held back, and so the rate falls.
const maxInFlight = 512

// probeVideos is the number of videos that are reserved for probes. A probe is a like that is timed
// until it appears in a running count. Each probe in flight needs a video of its own, so this
// number also bounds the probes in flight.
const probeVideos = 5000

// lastWithin bounds the wait for the last probes.
const lastWithin = 2 * time.Minute

// runningCounts sends likes at a steady rate. Some of the likes are probes (see [probe.Board]).
// The function reads the committed running counts. It prints how long the likes took to be acknowledged, and
// how long the probes then took to appear in a running count.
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
	counted := l.board.Between(begin, begin.Add(o.span))
	fmt.Printf("%.0f likes/s over HTTP on %d videos for %v, %d probes\n",
		float64(len(l.took.after(begin)))/o.span.Seconds(), o.videos, o.span, len(counted))
	fmt.Printf("%-32s%s\n", "", program.Columns)
	fmt.Printf("%-32s%s\n", "from sending to acknowledgement", l.took.after(begin).Row())
	fmt.Printf("%-32s%s\n", "from acknowledgement to count", counted.Row())
	program.PrintLine(os.Stdout, "Latency/to=acknowledged", l.took.after(begin).Values()...)
	program.PrintLine(os.Stdout, "Latency/to=count", counted.Values()...)
	return nil
}

// load sends likes at a steady rate.
type load struct {
	options
	*viewer
	board *probe.Board
	fail  func(error)
	took  answers
}

// answers holds how long likes took to be acknowledged.
type answers struct {
	mu    sync.Mutex // guards the next field
	known []timed
}

// timed is the time from the sending of a like to its acknowledgement.
type timed struct {
	acked time.Time
	took  time.Duration
}

func (a *answers) add(sent time.Time) {
	now := time.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.known = append(a.known, timed{now, now.Sub(sent)})
}

// after returns the durations of the likes that were acknowledged after the given instant.
func (a *answers) after(begin time.Time) (t program.Times) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, k := range a.known {
		if k.acked.After(begin) {
			t = append(t, k.took)
		}
	}
	return t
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
			l.took.add(sent)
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
			send(func() error { return l.probe(unending) })
		})
	})
	pacing.Wait()
	flying.Wait()
}

func (l *load) probe(ctx context.Context) error {
	p, err := l.board.Take(1)
	if err != nil {
		return err
	}
	if err := l.like(ctx, p.Video); err != nil {
		return err
	}
	l.board.Acknowledged(p)
	return nil
}
