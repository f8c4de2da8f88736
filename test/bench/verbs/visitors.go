package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// lookEvery is how often visitors ask the gateway, and so the precision of the delays.
const lookEvery = 50 * time.Millisecond

// visit runs work while new viewers like new videos. It returns how long each like took to show at the gateway.
func (s *site) visit(ctx context.Context, work func(context.Context) error) (program.Times, error) {
	g, ctx := errgroup.WithContext(ctx)
	sent := make(chan like, 1000)
	working, stop := context.WithCancel(ctx)
	g.Go(func() error {
		defer stop()
		return work(ctx)
	})
	g.Go(func() error {
		defer close(sent)
		for {
			s.visitors++
			l := like{idOf(3, s.visitors), time.Now()}
			url := s.api + "/viewers/" + idOf(4, s.visitors) + "/likes/" + l.video
			g.Go(func() error { return probe.Send(ctx, http.DefaultClient, http.MethodPut, url, s.key, nil) })
			select {
			case sent <- l:
			case <-ctx.Done():
			}
			if !wait.Sleep(working, time.Second/time.Duration(s.rate)) {
				return nil
			}
		}
	})
	var delays program.Times
	g.Go(func() (err error) {
		delays, err = s.watch(ctx, sent)
		return err
	})
	err := g.Wait()
	return delays, err
}

// like is a visitor's like.
type like struct {
	video string
	sent  time.Time
}

// watch asks the gateway for the videos of likes, until the channel is closed and all likes have shown.
func (s *site) watch(ctx context.Context, sent <-chan like) (delays program.Times, err error) {
	waiting := make(map[string]time.Time)
	for l := range sent {
		waiting[l.video] = l.sent
		err := wait.Until(ctx, lookEvery, patience, func() (bool, error) {
			for range len(sent) {
				l := <-sent
				waiting[l.video] = l.sent
			}
			shown, err := s.liked(ctx, slices.Collect(maps.Keys(waiting)))
			for _, video := range shown {
				delays = append(delays, time.Since(waiting[video]))
				delete(waiting, video)
			}
			return len(waiting) == 0, err
		})
		if err != nil {
			return nil, fmt.Errorf("wait until %d likes show: %w", len(waiting), err)
		}
	}
	return delays, nil
}

// liked returns those of the videos for which the gateway has likes.
func (s *site) liked(ctx context.Context, videos []string) (liked []string, err error) {
	const mostIDs = 100
	for some := range slices.Chunk(videos, mostIDs) {
		answer, err := program.Get(ctx, s.gateway+"/totals?"+s.query(some, 0))
		if err != nil {
			return nil, fmt.Errorf("read totals: %w", err)
		}
		var body struct{ Totals map[string]int64 }
		err = json.NewDecoder(answer.Body).Decode(&body)
		if answer.Body.Close(); err != nil || answer.StatusCode != http.StatusOK {
			return nil, fmt.Errorf("read totals: the answer, with the status %s, has none", answer.Status)
		}
		for video, total := range body.Totals {
			if total != 0 {
				liked = append(liked, video)
			}
		}
	}
	return liked, nil
}
