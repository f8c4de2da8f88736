package main

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

const (
	week = 7 * day
	// likedEvery is the number of minutes between two in which a video is liked.
	likedEvery = 6 * 24 * 60
)

// likesIn calls the function 'use' with the likes of each video in each minute of a period.
func likesIn(from, to time.Time, videos int, use func(video int, count uint64)) {
	for minute := int(from.Unix() / 60); minute < int(to.Unix()/60); minute++ {
		for i := minute % likedEvery; i < videos; i += likedEvery {
			use(i, uint64(1+(i+minute)%997))
		}
	}
}

// closeMinute sends the final counts of all windows that end at an instant.
func (p *publisher) closeMinute(end time.Time, videos int, send func(*kgo.Record) bool) {
	for window, w := range likes.Windows {
		if length := time.Duration(w.Panes) * time.Minute; end.Truncate(length).Equal(end) {
			likesIn(end.Add(-length), end, videos, func(i int, count uint64) { send(p.finalOf(window, i, end, count)) })
		}
	}
}

// publishWeek publishes the final counts of a little more than the last week.
func (p *publisher) publishWeek(ctx context.Context, o options) (year, error) {
	y := year{end: time.Now().UTC().Truncate(time.Minute)}
	first := y.end.Add(-week - 2*farOff).Truncate(time.Hour)
	likesIn(first, y.end, o.videos, func(_ int, count uint64) { y.likes += count })
	return y, o.Load(ctx, func(send func(*kgo.Record) bool) {
		for end := first.Add(time.Minute); !end.After(y.end); end = end.Add(time.Minute) {
			p.closeMinute(end, o.videos, send)
		}
	}, kgo.RecordPartitioner(kgo.ManualPartitioner()))
}

// keepCounting closes each minute after an instant as a fleet does, until ctx is done.
func (p *publisher) keepCounting(ctx context.Context, o options, last time.Time) error {
	const grace = 6 * time.Second
	for end := last.Add(time.Minute); ; end = end.Add(time.Minute) {
		select {
		case <-time.After(time.Until(end.Add(grace))):
		case <-ctx.Done():
			return nil
		}
		publish := func(send func(*kgo.Record) bool) { p.closeMinute(end, o.videos, send) }
		if err := o.Load(ctx, publish, kgo.RecordPartitioner(kgo.ManualPartitioner())); err != nil && ctx.Err() == nil {
			return err
		}
	}
}
