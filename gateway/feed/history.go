package feed

import (
	"sync"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/likes"
)

// MaxHistory is the maximum number of windows in a History: a day of minutes, and one hour more.
const MaxHistory = 1500

// History holds the Counts of a video in the closed windows between From and To, oldest first. Counts before
// CompleteSince may be missing.
type History = history.Series

// Sum holds the Likes, Late likes and Unlikes of a video between From and To. Counts before CompleteSince may be
// missing.
type Sum = history.Sum

// HasSums reports whether hours and days can be summed with panes of this length: no window may span two hours.
func HasSums(pane time.Duration) bool { return history.HasSums(pane) }

// History returns the final counts of a video in the windows that overlap [from, to). This time
// range must not contain more than MaxHistory windows. History returns any error from the store.
func (f *Feed) History(window int, id likes.VideoID, from, to time.Time) (History, error) {
	return f.history.Windows(window, id, from, to)
}

// Sum adds up the final counts of a video in [from, to). It widens the range to the shortest windows that the
// history still has there. Like [Feed.Sums] and [Feed.MostLiked], it needs a pane that [HasSums] accepts, and
// returns any error from the store.
func (f *Feed) Sum(id likes.VideoID, from, to, now time.Time) (Sum, error) {
	return f.history.Sum(id, from, to, now)
}

// Sums returns the sums of a video's final counts between each two neighbors of the ascending bounds. A bound within
// a window whose details are gone moves to the end of that window.
func (f *Feed) Sums(id likes.VideoID, bounds []time.Time, now time.Time) (History, error) {
	return f.history.Sums(id, bounds, now)
}

// PeriodRanking lists the videos with the most likes in a range of time.
type PeriodRanking struct {
	Ranking
	CompleteSince time.Time // counts before this instant may be missing
}

const (
	maxRankings = 1024 // more than there are current periods in all time zones
	// restFactor limits the cost of a ranking: it is reused for this many times as long as it took to compute.
	restFactor = 20
)

// rankings holds the rankings that were asked for. Computing them on demand costs nothing per final count, and is
// exact in any time zone, whatever is unliked or erased.
type rankings struct {
	mu    sync.Mutex // guards known, and lets only one ranking be computed at a time
	known map[[2]int64]knownRanking
}

type knownRanking struct {
	PeriodRanking
	version uint64     // of the history
	pane    likes.Pane // the pieces of a range change with time
	rest    time.Time
}

// MostLiked ranks the videos by the sums of their final counts in [from, to). The bounds move as in [Feed.Sums].
// The caller must not change the result.
func (f *Feed) MostLiked(from, to, now time.Time) (PeriodRanking, error) {
	r, key := &f.rankings, [2]int64{from.UnixMilli(), to.UnixMilli()}
	r.mu.Lock()
	defer r.mu.Unlock()
	began, version, pane := time.Now(), f.history.Version(), likes.PaneOf(now.UnixMilli(), f.cfg.Pane)
	k, is := r.known[key]
	if is && (k.version == version && k.pane == pane || began.Before(k.rest)) {
		return k.PeriodRanking, nil
	}
	var best top
	s, err := f.history.SumAll(from, to, now, func(c likes.Final) {
		best.insert(Ranked{c.Video, c.InTime(), c.Unlikes, c.Total})
	})
	if err != nil {
		return PeriodRanking{}, err
	}
	k.PeriodRanking = PeriodRanking{Ranking{Start: s.From, End: s.To, Videos: best.shown()}, s.CompleteSince}
	if r.known == nil || len(r.known) >= maxRankings {
		r.known = make(map[[2]int64]knownRanking)
	}
	r.known[key] = knownRanking{k.PeriodRanking, version, pane, began.Add(restFactor * time.Since(began))}
	return k.PeriodRanking, nil
}
