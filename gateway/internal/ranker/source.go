package ranker

import (
	"context"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/likes"
)

// Query identifies a ranking, or the sum or chart of a section. Its instants are in UTC, so that equal queries compare
// equal.
type Query struct {
	history.Selection      // a zero To stands for the present
	Totals            bool // rank by total; only the Section selects

	section bool          // add the videos up, and rank none
	chart   history.Chart // of a section; zero for its sum
}

// TotalsOf returns the Query for the totals of the videos of a section.
func TotalsOf(s history.Section) Query {
	return Query{Section: s, Totals: true}
}

// weight returns how many places the query takes in a bounded Ranker. A long list needs the memory of several rankings.
func (q Query) weight() int { return 1 + q.Size()/bytesPerPlace }

// Ranking is the result of a Query. That of totals has no instants.
type Ranking struct {
	counts.Ranking
	CompleteSince time.Time
	fingerprint   history.Fingerprint

	Chart history.Series // the whole result of [ChartOf]
	sum   history.Sum
}

// Data holds what is ranked. *feed.Feed implements it.
type Data interface {
	Counts() *counts.Counts
	History() *history.History
}

// stamp identifies all that a ranking depends on.
type stamp struct {
	version, erasures uint64
	pane              likes.Pane // the pieces of a period change with time
	closed            int64      // for a chart, which lists a window only once that has closed; in ms
}

func (q Query) stamp(d Data, pane likes.Pane) stamp {
	if q.Totals {
		return stamp{version: d.Counts().TotalsVersion(), erasures: d.Counts().Erasures()}
	}
	return stamp{version: d.History().Version(), erasures: d.Counts().Erasures(), pane: pane}
}

// rank reads all videos that the query selects, unless it finds a ranking that still holds.
func (q Query) rank(
	ctx context.Context, d Data, now time.Time, find func(history.Fingerprint) (Ranking, bool),
) (Ranking, error) {
	if q.Totals && q.IsList() {
		best, err := d.Counts().RankListed(q.IDs())
		return Ranking{Videos: best.Shown()}, err
	}
	if q.Totals {
		best, err := d.Counts().RankTotals(q.Prefix)
		return Ranking{Videos: best.Shown()}, err
	}
	if q.To.IsZero() {
		q.To = now.Add(time.Nanosecond) // the result serves the whole pane, even if that begins just now
	}
	h := d.History()
	if q.section {
		return q.addUp(ctx, h, now)
	}
	fingerprint := h.Fingerprint(q.Selection, now)
	if known, found := find(fingerprint); found {
		return known, nil
	}
	var best counts.Top
	s, err := h.SumEach(ctx, q.Selection, now, func() { best = counts.Top{} }, func(c likes.Final) {
		best.Insert(counts.Ranked{Video: c.Video, Count: c.Count, Unlikes: c.Unlikes, Total: c.Total})
	})
	if err != nil {
		return Ranking{}, err
	}
	ranking := counts.Ranking{Start: s.From, End: s.To, Videos: best.Shown()}
	return Ranking{Ranking: ranking, CompleteSince: s.CompleteSince, fingerprint: fingerprint}, nil
}
