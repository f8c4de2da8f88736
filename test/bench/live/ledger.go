package main

import (
	"fmt"
	"time"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// ledger holds the likes of every video, and what one reader has seen of them.
type ledger [videos]struct {
	likes  probe.Ledger
	view   probe.View
	delays probe.Delays
}

// send notes a like that is about to be sent.
func (l *ledger) send(video int, at time.Time, timed bool) { l[video].likes.Note(at, timed) }

// see notes a total, and fails if it cannot be right.
func (l *ledger) see(video int, total int64, at time.Time) error {
	v := &l[video]
	if err := v.view.See(&v.likes, total, at, &v.delays); err != nil {
		return fmt.Errorf("the counts of %s are not exact: %w", videoID(video), err)
	}
	return nil
}

// missing returns the number of likes that are in no total yet. If that is 0, every total is exact.
func (l *ledger) missing() (n int64) {
	for video := range l {
		n += l[video].likes.Sent() - l[video].view.Total()
	}
	return n
}

// delay sums up the shown likes that were sent in a period, to videos of one kind.
func (l *ledger) delay(from, to time.Time, kind func(video int) bool) delay {
	times := l.times(from, to, kind)
	return delay{Timed: len(times), P50: times.At(.5).Milliseconds(), P99: times.At(.99).Milliseconds()}
}

// times returns the sorted delays that [ledger.delay] sums up.
func (l *ledger) times(from, to time.Time, kind func(video int) bool) program.Times {
	var times program.Times
	for video := range l {
		if kind(video) {
			times = append(times, l[video].delays.Between(from, to)...)
		}
	}
	times.Sort()
	return times
}
