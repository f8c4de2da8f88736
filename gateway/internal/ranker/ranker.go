// Package ranker computes and keeps the rankings that need a scan: those of an hour or more, and those of a section. A
// Ranker computes one at a time, within one budget of time, and lets the clients take turns. No caller waits for a
// computation unless it chooses to. The sums and charts of sections need the same scan, and count as rankings here.
//
// Rankings share their budgets, because with a budget for each, one client could multiply the work by asking for many
// time zones. Trending shows the current window by default, since clients rely on a count that still grows, and the
// counts of two windows cannot be compared. The week is the seven days up to today, so that it is not empty on
// Mondays.
package ranker

import (
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/likes"
)

const (
	share = 10          // all rankings together take one part in this many of the time
	saved = time.Minute // the share of this much idle time can be spent at once
	reuse = 20          // a ranking is reused for this many times as long as it took to compute
	keep  = time.Hour   // a ranking that nobody asks for is forgotten after this time
)

// Config configures a Ranker.
type Config struct {
	Data Data
	Pane time.Duration
	// Now returns the instant that decides which windows are current, and how complete the counts are.
	Now func() (time.Time, status.Status)
	// Bounded limits the cache and the queue, for queries of which clients can make up any number.
	Bounded bool
}

// Result is what is known about a ranking.
type Result struct {
	Ranking // shared, and not to be changed

	Known  bool          // whether it has been computed, if only with an error
	Err    error         // of the last computation; for an unknown ranking, why it was refused
	Status status.Status // the newest whose counts the ranking includes
	// Next is closed when a newer result is there. It is nil if none is due.
	Next <-chan struct{}
}

// Ranker is safe for concurrent use. It computes only while [Ranker.Run] runs.
type Ranker struct {
	cfg  Config
	wake chan struct{}

	mu       sync.Mutex // guards the rest, and all entries; it is not held during a computation
	rankings map[Query]*entry
	queue    queue
}

// entry is the ranking of one query.
type entry struct {
	query    Query
	result   Result
	stamp    stamp
	next     chan struct{} // nil unless a client waits for a computation
	used     time.Time     // when it was last asked for, or handed to those who waited
	computed time.Time
	rest     time.Time // until when the result is reused
}

// New returns a Ranker that knows no ranking.
func New(cfg Config) *Ranker {
	return &Ranker{
		cfg: cfg, wake: make(chan struct{}, 1), rankings: make(map[Query]*entry),
		queue: queue{bounded: cfg.Bounded, wishes: make(map[string]map[*entry]bool)},
	}
}

func (r *Ranker) present(q Query) (s stamp, now time.Time, st status.Status) {
	now, st = r.cfg.Now() // first, so that the version has all counts that st promises
	s = q.stamp(r.cfg.Data, likes.PaneOf(now.UnixMilli(), r.cfg.Pane))
	if q.isChart() {
		s.closed = st.History.AsOf.UnixMilli()
	}
	return s, now, st
}

// Get returns at once what is known about a ranking, with the present totals and without the videos that were erased
// since. If it is outdated, the ranking is computed in the turn of one of the given clients, or of another that has
// asked for it.
func (r *Ranker) Get(q Query, clients iter.Seq[string]) Result { return r.GetSince(0, q, clients) }

// GetSince is like [Ranker.Get], but a result from before a version of the history counts as unknown. A sum needs that,
// because an erased video cannot be taken out of it afterwards.
func (r *Ranker) GetSince(version uint64, q Query, clients iter.Seq[string]) Result {
	present, now, st := r.present(q)
	return r.finish(r.lookUp(version, q.key(r.cfg.Pane), clients, present, st), q, now)
}

// Compute returns the present result of a query. It works in the caller's goroutine, outside the queue and the budget,
// and keeps nothing. The caller must bound such work, as [Lanes] do.
func (r *Ranker) Compute(ctx context.Context, q Query) Result {
	now, st := r.cfg.Now()
	ranking, err := q.key(r.cfg.Pane).rank(ctx, r.cfg.Data, now, r.find)
	return r.finish(Result{Ranking: ranking, Known: true, Err: err, Status: st}, q, now)
}

// finish gives a result the bounds that were asked for, and the present totals.
func (r *Ranker) finish(result Result, q Query, now time.Time) Result {
	result.Ranking = result.withBoundsOf(q, now, r.cfg.Pane)
	if !q.Totals && result.Err == nil { // a total changes without a new ranking, as by an import
		result.Videos = slices.Clone(result.Videos)
		result.Err = r.cfg.Data.Counts().SetTotals(result.Videos)
	}
	return result
}

func (r *Ranker) lookUp(since uint64, q Query, clients iter.Seq[string], present stamp, st status.Status) Result {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.rankings[q]
	if e == nil {
		e = &entry{query: q}
	}
	e.used = time.Now()
	if e.result.Known && e.result.Err == nil && e.stamp == present {
		e.result.Status = st
		return e.result
	}
	result := e.result
	if e.stamp.version < since {
		result = Result{} // the entry keeps it for the requests that came before the erasure
	}
	if e.stamp.erasures != present.erasures {
		result.Videos = r.cfg.Data.Counts().WithoutErased(result.Videos, e.stamp.erasures)
	}
	if result.Known && e.used.Before(e.rest) {
		return result
	}
	if err := r.enqueue(e, clients); !result.Known {
		result.Err = err
	}
	result.Next = e.next
	return result
}

// enqueue notes that clients wait for a ranking. It fails if all are refused. The caller holds mu.
func (r *Ranker) enqueue(e *entry, clients iter.Seq[string]) (err error) {
	for client := range clients {
		err = r.queue.add(client, e)
	}
	if e.next == nil {
		return err
	}
	r.rankings[e.query] = e
	select {
	case r.wake <- struct{}{}:
	default:
	}
	return nil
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
		paid = paid.Add(share * r.compute(ctx, e))
		select {
		case <-time.After(time.Until(paid)):
		case <-ctx.Done():
		}
		r.endTurn() // after the pause, so that a client that has come meanwhile is ahead of this one
	}
}

// choose returns the ranking to compute next, or nil if nobody waits.
func (r *Ranker) choose() *entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.queue.first()
}

func (r *Ranker) endTurn() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.queue.endTurn()
}

// compute renews a ranking, and returns how long that took.
func (r *Ranker) compute(ctx context.Context, e *entry) time.Duration {
	began := time.Now()
	present, now, st := r.present(e.query)
	ranking, err := e.query.rank(ctx, r.cfg.Data, now, r.find)
	if ctx.Err() != nil {
		return 0 // the last result is better than this error
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	e.result = Result{Ranking: ranking, Known: true, Err: err, Status: st}
	e.stamp = present
	e.computed = began
	e.used = time.Now()
	took := time.Since(began)
	e.rest = began.Add(reuse * took)
	r.evictCharts(e)
	r.evict()
	r.queue.remove(e)
	return took
}

// find returns a known ranking with a fingerprint. Different queries have the same if they widen to the same bounds.
func (r *Ranker) find(f history.Fingerprint) (Ranking, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.rankings {
		if e.result.fingerprint == f {
			return e.result.Ranking, true
		}
	}
	return Ranking{}, false
}

// evict forgets the rankings that are of no use, and makes room for one more. The caller holds mu.
func (r *Ranker) evict() {
	for {
		expired := time.Now().Add(-keep)
		var oldest *entry
		kept := 0
		for _, e := range r.rankings {
			switch {
			case e.next != nil:
			case !e.result.Known || e.used.Before(expired):
				delete(r.rankings, e.query)
			default:
				kept += e.query.weight()
				if oldest == nil || e.used.Before(oldest.used) {
					oldest = e
				}
			}
		}
		if !r.cfg.Bounded || kept < mostKept {
			return
		}
		delete(r.rankings, oldest.query)
	}
}
