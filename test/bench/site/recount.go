package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"distributed-counter/internal/wait"
)

// countWithin bounds the wait for acknowledged likes to be in their totals.
const countWithin = time.Minute

// tally holds the number of acknowledged likes of each video. No visitor likes a video twice, so all must count.
type tally struct {
	mu    sync.Mutex
	likes map[string]int
}

func (t *tally) add(video string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.likes == nil {
		t.likes = make(map[string]int)
	}
	t.likes[video]++
}

func (t *tally) of(video string) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.likes[video]
}

func (t *tally) videos() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.likes))
}

// recount fails unless the total of every liked video comes to equal its likes. No like may be in flight.
func (s *site) recount(ctx context.Context) error {
	for videos := range slices.Chunk(s.acknowledged.videos(), buttons) {
		if err := s.awaitTotals(ctx, countWithin, videos...); err != nil {
			return fmt.Errorf("recount %s: %w", s.name, err)
		}
	}
	return nil
}

func (s *site) awaitTotals(ctx context.Context, within time.Duration, videos ...string) error {
	var obstacle error
	err := wait.Until(ctx, 20*time.Millisecond, within, func() (bool, error) {
		obstacle = s.checkTotals(ctx, videos)
		return obstacle == nil, nil
	})
	return errors.Join(err, obstacle)
}

func (s *site) checkTotals(ctx context.Context, videos []string) error {
	var got struct{ Totals map[string]int }
	if err := s.get(ctx, "/totals?ids="+strings.Join(videos, ","), "", &got); err != nil {
		return err
	}
	for _, video := range videos {
		total := got.Totals[video]
		if want := s.acknowledged.of(video); total != want {
			return fmt.Errorf("the total of %s is %d, but %d likes were acknowledged", video, total, want)
		}
	}
	return nil
}
