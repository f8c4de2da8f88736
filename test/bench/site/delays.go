package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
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
			var delays probe.Delays
			var all errgroup.Group
			every := pause
			if others {
				every /= 8
				all.Go(func() error { _, err := paced(span, time.Second/busyRate, likeAny)(ctx, s); return err })
			} else if err := sleep(ctx, pause); err != nil {
				return err
			}
			_, err := paced(span, every, func(s *site, ctx context.Context, _ int) error {
				return s.timeLike(ctx, &delays)
			})(ctx, s)
			if err := errors.Join(err, all.Wait()); err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
			took := delays.All()
			took.Sort()
			fmt.Printf("%-12s among other likes: %-5t  median %4d ms, worst %4d ms of %d\n",
				s.name, others, took.At(.5).Milliseconds(), took.At(1).Milliseconds(), len(took))
		}
	}
	return nil
}

// timeLike likes a new video, and reads its total until that has the like. It fails if counts are stale meanwhile.
func (s *site) timeLike(ctx context.Context, d *probe.Delays) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var likes probe.Ledger
	var view probe.View
	id := rand.Text()
	likes.Note(time.Now(), true)
	err := s.newLike(ctx, id)
	for ; err == nil; err = sleep(ctx, 5*time.Millisecond) {
		var got struct {
			Total int64
			Stale bool
		}
		resp, err := program.Get(ctx, s.gateway+"/videos/"+id+"/likes")
		if err == nil {
			err = errors.Join(json.NewDecoder(resp.Body).Decode(&got), resp.Body.Close())
		}
		if err == nil && got.Stale {
			err = errors.New("counts are stale")
		}
		if err != nil {
			return err
		}
		if got.Total > 0 {
			return view.See(&likes, got.Total, time.Now(), d)
		}
	}
	return err
}
