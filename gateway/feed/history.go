package feed

import (
	"time"

	"distributed-counter/gateway/internal/counts"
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
// Here and in the sums, the empty id stands for all videos together, whose counts have no Total.
func (f *Feed) History(window int, id likes.VideoID, from, to time.Time) (History, error) {
	return f.tail.History().Windows(window, id, from, to)
}

// Sum adds up the final counts of a video in [from, to). It widens the range to the shortest windows that the
// history still has there. Like [Feed.Sums] and [Feed.MostLiked], it needs a pane that [HasSums] accepts, and
// returns any error from the store.
func (f *Feed) Sum(id likes.VideoID, from, to, now time.Time) (Sum, error) {
	return f.tail.History().Sum(id, from, to, now)
}

// Sums returns the sums of a video's final counts between each two neighbors of the ascending bounds. A bound within
// a window whose details are gone moves to the end of that window.
func (f *Feed) Sums(id likes.VideoID, bounds []time.Time, now time.Time) (History, error) {
	return f.tail.History().Sums(id, bounds, now)
}

// PeriodRanking lists the videos with the most likes in a range of time.
type PeriodRanking struct {
	Ranking
	CompleteSince time.Time // counts before this instant may be missing
}

// MostLiked ranks the videos by the sums of their final counts in [from, to). The bounds move as in [Feed.Sums].
// Late likes count, as they do in the sums.
//
// Ranking on demand costs nothing per final count, and is exact in any time zone, whatever is unliked or erased. But
// each call reads all videos of the range, so keep the result while [Feed.HistoryVersion] and the pane stay the same.
func (f *Feed) MostLiked(from, to, now time.Time) (PeriodRanking, error) {
	var best counts.Top
	s, err := f.tail.History().SumAll(from, to, now, func() { best = counts.Top{} }, func(c likes.Final) {
		best.Insert(Ranked{Video: c.Video, Count: c.Count, Unlikes: c.Unlikes, Total: c.Total})
	})
	if err != nil {
		return PeriodRanking{}, err
	}
	return PeriodRanking{Ranking{Start: s.From, End: s.To, Videos: best.Shown()}, s.CompleteSince}, nil
}

// HistoryVersion returns a number that grows with each change of the history.
func (f *Feed) HistoryVersion() uint64 { return f.tail.History().Version() }
