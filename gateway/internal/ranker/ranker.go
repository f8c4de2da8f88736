// Package ranker computes and keeps the rankings of hours, days, weeks and months. Each reads all videos of its period,
// so the package computes one at a time, within one budget of time, and lets the clients take turns. No caller waits
// for a computation unless it chooses to.
package ranker

import (
	"context"
	"iter"
	"maps"
	"sync"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/likes"
)

const (
	share = 10          // all rankings together take one part in this many of the time
	saved = time.Minute // the share of this much idle time can be spent at once
	reuse = 20          // a ranking is reused for this many times as long as it took to compute
	keep  = time.Hour   // a ranking that nobody asks for is forgotten after this time
)

// Source is the part of a [feed.Feed] that a Ranker uses.
type Source interface {
	MostLiked(from, to, now time.Time) (feed.PeriodRanking, error)
	HistoryVersion() uint64
}

// Config configures a Ranker. All fields are required.
type Config struct {
	Source Source
	Pane   time.Duration
	// Now returns the instant that decides which windows are current, and how complete the counts are.
	Now func() (time.Time, status.Status)
}

// Result is what is known about the ranking of a period.
type Result struct {
	feed.PeriodRanking // shared, and not to be changed

	Known  bool          // whether it has been computed, if only with an error
	Err    error         // of the last computation
	Status status.Status // the newest whose history the ranking includes
	// Next is closed when a newer result is there. It is nil if none is due.
	Next <-chan struct{}
}

// Ranker is safe for concurrent use. It computes only while [Ranker.Run] runs.
type Ranker struct {
	cfg  Config
	wake chan struct{}

	mu       sync.Mutex // guards the rest, and all entries; it is not held during a computation
	rankings map[[2]int64]*entry
	wishes   map[string]map[*entry]bool // for each client in the field 'turns'
	turns    []string                   // the clients that wait, the next one first
}

// entry is the ranking of one period.
type entry struct {
	from, to        time.Time
	result          Result
	stamp           stamp
	next            chan struct{} // nil unless a client waits for a computation
	asked, computed time.Time
	rest            time.Time // until when the result is reused
}

// stamp identifies all that a ranking depends on.
type stamp struct {
	version uint64
	pane    likes.Pane // the pieces of a period change with time
}

// New returns a Ranker that knows no ranking.
func New(cfg Config) *Ranker {
	return &Ranker{
		cfg: cfg, wake: make(chan struct{}, 1),
		rankings: make(map[[2]int64]*entry), wishes: make(map[string]map[*entry]bool),
	}
}

func (r *Ranker) present() (s stamp, now time.Time, st status.Status) {
	now, st = r.cfg.Now() // first, so that the version has all counts that st promises
	return stamp{r.cfg.Source.HistoryVersion(), likes.PaneOf(now.UnixMilli(), r.cfg.Pane)}, now, st
}

// Get returns at once what is known about the ranking of [from, to). If that is outdated, the ranking is computed in
// the turn of one of the given clients, or of another that has asked for it.
func (r *Ranker) Get(from, to time.Time, clients iter.Seq[string]) Result {
	present, _, st := r.present()
	r.mu.Lock()
	defer r.mu.Unlock()
	key := [2]int64{from.UnixMilli(), to.UnixMilli()}
	e := r.rankings[key]
	if e == nil {
		e = &entry{from: from, to: to}
		r.rankings[key] = e
	}
	e.asked = time.Now()
	if e.result.Known && e.result.Err == nil && e.stamp == present {
		e.result.Status = st
		return e.result
	}
	if e.asked.Before(e.rest) {
		return e.result
	}
	for client := range clients {
		r.wish(client, e)
	}
	result := e.result
	result.Next = e.next
	return result
}

// wish notes that a client waits for a ranking. The caller holds mu.
func (r *Ranker) wish(client string, e *entry) {
	if e.next == nil {
		e.next = make(chan struct{})
	}
	if r.wishes[client] == nil {
		r.wishes[client], r.turns = make(map[*entry]bool), append(r.turns, client)
	}
	r.wishes[client][e] = true
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Run computes the rankings that clients wait for, until ctx is done.
func (r *Ranker) Run(ctx context.Context) {
	var paid time.Time // when the budget has made up for all computations so far
	for ctx.Err() == nil {
		e := r.choose()
		if e == nil {
			select {
			case <-r.wake:
			case <-ctx.Done():
			}
			continue
		}
		if oldest := time.Now().Add(-saved); paid.Before(oldest) {
			paid = oldest
		}
		paid = paid.Add(share * r.compute(e))
		select {
		case <-time.After(time.Until(paid)):
		case <-ctx.Done():
		}
		r.endTurn() // after the pause, so that a client that has come meanwhile is ahead of this one
	}
}

// choose returns the oldest ranking that the next client waits for, or nil if nobody waits.
func (r *Ranker) choose() (oldest *entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for ; len(r.turns) > 0; r.turns = r.turns[1:] {
		wishes := r.wishes[r.turns[0]]
		for e := range wishes {
			if e.next == nil {
				delete(wishes, e)
			} else if oldest == nil || e.computed.Before(oldest.computed) {
				oldest = e
			}
		}
		if oldest != nil {
			return oldest
		}
		delete(r.wishes, r.turns[0])
	}
	return nil
}

func (r *Ranker) endTurn() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.turns = append(r.turns[1:], r.turns[0])
}

// compute renews a ranking, and returns how long that took.
func (r *Ranker) compute(e *entry) time.Duration {
	began := time.Now()
	present, now, st := r.present()
	ranking, err := r.cfg.Source.MostLiked(e.from, e.to, now)
	took := time.Since(began)
	r.mu.Lock()
	defer r.mu.Unlock()
	close(e.next)
	e.result, e.stamp, e.next = Result{PeriodRanking: ranking, Known: true, Err: err, Status: st}, present, nil
	e.computed, e.rest = began, began.Add(reuse*took)
	maps.DeleteFunc(r.rankings, func(_ [2]int64, other *entry) bool {
		return other != e && other.next == nil && began.Sub(other.asked) > keep
	})
	return took
}
