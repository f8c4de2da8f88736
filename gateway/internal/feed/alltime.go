package feed

import (
	"sync"
	"time"
)

// refill is the scan of all totals that makes the all-time ranking whole again.
type refill struct {
	running sync.WaitGroup
	done    chan error // gets the result of the scan under way; nil if there is none
	next    time.Time  // no scan begins before then; the scan sets it before it ends
}

// A command that lowers all totals empties the ranking again and again. So each scan is followed by a rest that is
// restFactor times as long.
const restFactor = 10

// refillAllTime begins a refill if need be, and returns the error of one that has ended. A million videos take about a
// second, so a live feed does not wait for it.
func (f *Feed) refillAllTime() error {
	r, live := &f.refill, f.cursor.phase == live
	if r.done == nil && f.Counts().AllTimeIsShort() && (!live || !time.Now().Before(r.next)) {
		done := make(chan error, 1)
		r.done = done
		r.running.Go(func() {
			began := time.Now()
			err := f.Counts().RefillAllTime()
			r.next = time.Now().Add(restFactor * time.Since(began))
			done <- err
		})
	}
	if r.done == nil || live && len(r.done) == 0 {
		return nil
	}
	defer func() { r.done = nil }()
	return <-r.done
}
