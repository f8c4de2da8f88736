package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// The case of a broker that is short of CPU.
const (
	throttledRate  = 20_000
	throttledShare = 0.1 // of a core
	throttledSpan  = time.Minute
	recoverySpan   = 30 * time.Second // for which the likes go on afterwards
)

// recovery is the result of a row with a throttled broker.
type recovery struct {
	Worst      time.Duration // the longest delay of a like, including its wait for the broker to take it
	FreshAfter time.Duration // from the end of the throttling until the last late likes have shown
}

func (r recovery) String() string {
	return fmt.Sprintf("the broker had %v cores for %v: worst delay %.1f s, fresh again after %.1f s",
		throttledShare, throttledSpan, r.Worst.Seconds(), r.FreshAfter.Seconds())
}

// measureThrottled measures a rate while the broker is short of CPU, and afterwards. It checks the totals, and prints
// the row.
func (t *trial) measureThrottled(ctx context.Context, rate int) (row, error) {
	if t.o.BrokerPID <= 0 {
		return row{}, errors.New("throttle the broker: -broker-pid is missing")
	}
	// Each run publishes its pane at the same point of the throttling.
	from := nextPaneEnd(time.Now().Add(throttledSpan / 2)).Add(-throttledSpan / 2)
	to := from.Add(throttledSpan)
	fmt.Printf("  throttling the broker in %v\n", time.Until(from).Round(time.Second))
	var sending sync.WaitGroup
	sending.Go(func() { t.sender.send(ctx, rate, to.Add(recoverySpan)) })
	first := t.readAt(ctx, from)
	if err := throttle(ctx, t.o.BrokerPID, to); err != nil {
		t.fail(fmt.Errorf("throttle the broker: %w", err))
	}
	last := t.readAt(ctx, to)
	sending.Wait()
	if err := t.drain(ctx); err != nil {
		return row{}, fmt.Errorf("at %d likes/s: %w", rate, err)
	}
	r := t.between(first, last)
	r.Rate = rate
	r.Recovery = t.ledger.recovery(from, to)
	fmt.Println(r)
	return r, nil
}

// recovery sums up the likes of a throttled period, and of the time after it. It judges them second by second, so
// FreshAfter is up to a second too long.
func (l *ledger) recovery(from, to time.Time) *recovery {
	var r recovery
	for at := from; at.Before(to.Add(recoverySpan)); at = at.Add(time.Second) {
		end := at.Add(time.Second)
		times := l.times(at, end, anyVideo)
		r.Worst = max(r.Worst, times.At(1))
		if p99 := times.At(.99); p99.Milliseconds() > inTimeMS {
			r.FreshAfter = max(r.FreshAfter, end.Add(p99).Sub(to))
		}
	}
	return &r
}
