package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/bench/program"
)

// pause is the time between two likes of a quiet site. It is no multiple of any interval of the programs.
const pause = 2137 * time.Millisecond

// delays measures how long a viewer's like takes to show in its total: after a pause, and among other likes.
func (b *bench) delays(ctx context.Context, _ string) error {
	span := b.span * time.Duration(b.rounds)
	for _, s := range b.sites {
		if s.peer {
			continue
		}
		for _, others := range []bool{false, true} {
			var mu sync.Mutex
			var took []time.Duration
			var all errgroup.Group
			every := pause
			if others {
				every /= 8
				all.Go(func() error { _, err := paced(span, time.Second/busyRate, likeAny)(ctx, s); return err })
			} else if err := sleep(ctx, pause); err != nil {
				return err
			}
			_, err := paced(span, every, func(s *site, ctx context.Context, _ int) error {
				d, err := s.delay(ctx)
				mu.Lock()
				defer mu.Unlock()
				took = append(took, d)
				return err
			})(ctx, s)
			if err := errors.Join(err, all.Wait()); err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
			slices.Sort(took)
			fmt.Printf("%-12s among other likes: %-5t  median %4d ms, worst %4d ms of %d\n",
				s.name, others, took[len(took)/2].Milliseconds(), slices.Max(took).Milliseconds(), len(took))
		}
	}
	return nil
}

// delay likes a new video, and returns how long its total takes to follow. It fails if counts are stale meanwhile.
func (s *site) delay(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	id, began := rand.Text(), time.Now()
	err := s.newLike(ctx, id)
	for ; err == nil; err = sleep(ctx, 5*time.Millisecond) {
		var got struct {
			Total int
			Stale bool
		}
		resp, err := program.Get(ctx, s.gateway+"/videos/"+id+"/likes")
		if err == nil {
			err = errors.Join(json.NewDecoder(resp.Body).Decode(&got), resp.Body.Close())
		}
		if err == nil && got.Stale {
			err = errors.New("counts are stale")
		}
		if err != nil || got.Total > 0 {
			return time.Since(began), err
		}
	}
	return 0, err
}
