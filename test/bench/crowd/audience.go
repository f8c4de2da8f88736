//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/wait"
)

// audience keeps the followers of a case connected.
type audience struct {
	to        route
	followers []*follower
	poller    *poller
	readers   sync.WaitGroup
	fail      context.CancelCauseFunc // ends the case
}

// newAudience returns an audience without followers, which reads until ctx ends. The function fail must end ctx.
func newAudience(ctx context.Context, fail context.CancelCauseFunc, to route) (*audience, error) {
	p, err := newPoller()
	if err != nil {
		return nil, err
	}
	a := &audience{to: to, poller: p, fail: fail}
	a.readers.Go(func() {
		if err := p.run(ctx); err != nil {
			fail(fmt.Errorf("a client of the crowd broke: %w", err))
		}
	})
	return a, nil
}

// join connects the followers, fifty at a time, and returns when each has the totals of its videos.
func (a *audience) join(ctx context.Context, followers []*follower) error {
	a.followers = followers
	var joining errgroup.Group
	joining.SetLimit(50)
	for i, f := range followers {
		if ctx.Err() != nil {
			break
		}
		joining.Go(func() error {
			if err := a.connect(ctx, f); err != nil {
				a.fail(fmt.Errorf("connect client %d of %d: %w", i+1, len(followers), err))
			}
			return nil
		})
	}
	_ = joining.Wait() // errors end ctx
	return context.Cause(ctx)
}

func (a *audience) connect(ctx context.Context, f *follower) error {
	tooLate := time.AfterFunc(patience, func() { a.fail(errors.New("a new client has not got its totals in time")) })
	defer tooLate.Stop()
	l, err := a.to.open(ctx, f)
	if err != nil {
		return err
	}
	buffer := make([]byte, 4<<10)
	for f.behind() != nil {
		if err := l.read(buffer); err != nil {
			return err
		}
	}
	// Clients outside the crowd have a goroutine each, so that their delays include no wait behind the crowd's sockets.
	if conn, plain := l.in.(*net.TCPConn); plain && f.inCrowd {
		return a.poller.adopt(l, conn)
	}
	a.readers.Go(func() {
		for {
			if err := l.read(buffer); err != nil {
				a.fail(fmt.Errorf("a client of %s broke: %w", f.watches[0].video.id, err))
				return
			}
		}
	})
	return nil
}

// awaitExactTotals waits until every follower has all likes that were sent.
func (a *audience) awaitExactTotals(ctx context.Context, within time.Duration) error {
	var late int
	var example *watch
	err := wait.Until(ctx, pollEvery, within, func() (bool, error) {
		late = 0
		for _, f := range a.followers {
			if w := f.behind(); w != nil {
				late++
				example = w
			}
		}
		return late == 0, nil
	})
	if errors.Is(err, wait.ErrTooLong) {
		return fmt.Errorf("%d of %d clients lack the exact total after %v: one has %d likes of %s, but %d were sent",
			late, len(a.followers), within, example.Total(), example.video.id, example.video.likes.Sent())
	}
	return err
}

// leave ends the case, and closes all connections.
func (a *audience) leave() {
	a.fail(nil)
	a.readers.Wait()
	a.poller.close()
}
