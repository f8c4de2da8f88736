package feed

import (
	"slices"
	"sync"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// Sum is the sum of a video's final counts in a range of time.
type Sum struct {
	From, To      time.Time // the range that was summed
	CompleteSince time.Time // counts before this instant may be missing
	// Likes includes Late, the likes that belong to an earlier window than the one that counted them.
	Likes, Late, Unlikes uint64
}

// Sum adds up the final counts of a video in [from, to). It widens the range to the shortest windows that the
// history still has there. Like [Feed.Sums] and [Feed.MostLiked], it needs a pane that [HasSums] accepts, and
// returns any error from the store.
func (f *Feed) Sum(id likes.VideoID, from, to, now time.Time) (Sum, error) {
	var s Sum
	err := f.history.withStock(now, func(stock *calendar.Stock) error {
		cover := stock.Cover(from.UnixMilli(), to.Add(time.Millisecond-1).UnixMilli())
		c, err := f.history.sum(id, cover, f.history.lookUp)
		s = Sum{at(cover.From), at(cover.To), at(cover.Since), c.count, c.late, c.unlikes}
		return err
	})
	return s, err
}

// Sums returns the sums of a video's final counts between each two neighbors of the ascending bounds. A bound within
// a window whose details are gone moves to the end of that window.
func (f *Feed) Sums(id likes.VideoID, bounds []time.Time, now time.Time) (History, error) {
	var h History
	err := f.history.withStock(now, func(stock *calendar.Stock) error {
		start := stock.Snap(bounds[0].UnixMilli())
		h = History{From: at(start), To: at(start), CompleteSince: at(stock.Cover(start, start).Since)}
		rows := remembering(f.history.lookUp)
		for _, bound := range bounds[1:] {
			end := stock.Snap(bound.UnixMilli())
			if end <= start {
				continue
			}
			cover := stock.Cover(start, end)
			c, err := f.history.sum(id, cover, rows)
			if err != nil {
				return err
			}
			if c.count+c.unlikes > 0 {
				h.Counts = append(h.Counts, likes.Final{Video: id, Start: at(start), End: at(end),
					Count: c.count, Late: c.late, Unlikes: c.unlikes, Total: c.total})
			}
			if cover.Since > start {
				h.CompleteSince = at(max(cover.Since, end))
			}
			start, h.To = end, at(end)
		}
		return nil
	})
	return h, err
}

// remembering returns a function that looks up each row of one video only once.
func remembering(lookUp rowSource) rowSource {
	rows := make(map[period][]byte)
	return func(p period, id likes.VideoID) (row []byte, err error) {
		row, known := rows[p]
		if !known {
			row, err = lookUp(p, id)
			rows[p] = row
		}
		return row, err
	}
}

// withStock calls read with a description of the history. It calls it again if counts were dropped meanwhile.
func (h *history) withStock(now time.Time, read func(*calendar.Stock) error) error {
	for {
		stock := h.stock(now)
		if err := read(&stock); err != nil || slices.Equal(stock.Levels, h.stock(now).Levels) {
			return err
		}
	}
}

func (h *history) stock(now time.Time) calendar.Stock {
	h.mu.Lock()
	defer h.mu.Unlock()
	// A final count is published a little after its window's end. The horizon allows for clocks that differ.
	s := calendar.Stock{Settled: now.UnixMilli() - h.length(source), Horizon: now.UnixMilli() + h.length(source)}
	for level := range levels {
		s.Levels = append(s.Levels, calendar.Level{Length: h.length(level), Since: h.since(level)})
	}
	return s
}

func (h *history) sum(id likes.VideoID, cover calendar.Cover, rows rowSource) (closedCount, error) {
	var all closedCount
	for _, p := range cover.Pieces {
		length := h.length(p.Level)
		err := h.each(rows, p.Level, id, p.From/length, p.To/length, func(_ int64, c closedCount) { all.add(c) })
		if err != nil {
			return all, err
		}
	}
	return all, nil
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
	began, version, pane := time.Now(), f.history.version.Load(), likes.PaneOf(now.UnixMilli(), f.cfg.Pane)
	k, is := r.known[key]
	if is && (k.version == version && k.pane == pane || began.Before(k.rest)) {
		return k.PeriodRanking, nil
	}
	err := f.history.withStock(now, func(stock *calendar.Stock) (err error) {
		k.PeriodRanking, err = f.history.rank(stock.Cover(stock.Snap(key[0]), stock.Snap(key[1])))
		return err
	})
	if err != nil {
		return PeriodRanking{}, err
	}
	if r.known == nil || len(r.known) >= maxRankings {
		r.known = make(map[[2]int64]knownRanking)
	}
	r.known[key] = knownRanking{k.PeriodRanking, version, pane, began.Add(restFactor * time.Since(began))}
	return k.PeriodRanking, nil
}

// rank reads the rows of all videos in the pieces of a cover.
func (h *history) rank(cover calendar.Cover) (PeriodRanking, error) {
	sums := make(map[likes.VideoID]closedCount)
	for _, piece := range cover.Pieces {
		begin, end := piece.From/h.length(piece.Level), piece.To/h.length(piece.Level)
		for p := (period{piece.Level, begin / perPeriod}); p.number*perPeriod < end; p.number++ {
			h.mu.Lock()
			unsaved := h.unsavedRows(p)
			h.mu.Unlock()
			err := h.scan(p, unsaved, func(id likes.VideoID, row []byte) {
				s := sums[id]
				if p.each(row, begin, end, func(_ int64, c closedCount) { s.add(c) }); s != (closedCount{}) {
					sums[id] = s
				}
			})
			if err != nil {
				return PeriodRanking{}, err
			}
		}
	}
	var best top
	for id, c := range sums {
		best.insert(Ranked{id, c.count - min(c.late, c.count), c.unlikes, c.total})
	}
	return PeriodRanking{Ranking{Start: at(cover.From), End: at(cover.To), Videos: best.shown()}, at(cover.Since)}, nil
}
