package history

import (
	"cmp"
	"slices"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// Series holds the final counts of a video in the closed windows of one length.
type Series struct {
	// From and To delimit the requested time range, extended to whole windows.
	From, To time.Time
	// CompleteSince is the start of a window. From that window on, no count is
	// missing. Older counts may be missing because Kafka no longer has them, because
	// the feed has dropped them to make room, or because it has not read them yet.
	CompleteSince time.Time
	// Counts holds the windows with likes or unlikes, oldest first.
	Counts []likes.Final
}

// windowsOf returns the final counts of a video in the windows that overlap [from, to); window is an index of
// likes.Windows.
func (h *History) windowsOf(rows rowSource, window int, id likes.VideoID, from, to time.Time) (Series, error) {
	w, length := likes.Windows[window], h.length(window)
	begin, end := h.windowAt(window, from.UnixMilli()), h.windowAt(window, to.UnixMilli()-1)+1
	h.mu.Lock()
	since := h.since(window, id)
	seam, closed := h.sums.seam.To, cmp.Or(h.closed.Load(), time.Now().UnixMilli())
	h.mu.Unlock()
	s := Series{From: at(begin * length), To: at(end * length)}
	err := eachWindow(rows, window, id, begin, end, func(n int64, c closedCount) {
		if window > 0 && seam > 0 && n*length < seam+h.length(source) && (n+1)*length > closed {
			// Near a seam, a longer window gets a count from its panes while it is still open. That count is not final.
			return
		}
		final := c.final(id, n*length, (n+1)*length)
		final.Type = w.Name
		s.Counts = append(s.Counts, final)
	})
	h.mu.Lock()
	since = max(since, h.since(window, id)) // windows may have been dropped meanwhile
	h.mu.Unlock()
	s.CompleteSince = at((h.windowAt(window, since-1) + 1) * length)
	return s, err
}

// Sum is the sum of a video's final counts in a range of time.
type Sum struct {
	From, To      time.Time // the range that was summed
	CompleteSince time.Time // counts before this instant may be missing
	// Likes includes Late, the likes that belong to an earlier window than the one that counted them.
	Likes, Late, Unlikes uint64
}

// Sum adds up the final counts of a video in [from, to), widened to the shortest windows that are kept there.
func (h *History) Sum(id likes.VideoID, from, to, now time.Time) (Sum, error) {
	return h.SumIn(time.UTC, id, from, to, now)
}

// SumIn is like [History.Sum], for the days of a zone. See [Selection.In].
func (h *History) SumIn(zone *time.Location, id likes.VideoID, from, to, now time.Time) (Sum, error) {
	return h.sumOf(h.lookUp, id, Selection{From: from, To: to, Widen: true}.In(zone), now)
}

func (h *History) sumOf(rows rowSource, id likes.VideoID, selected Selection, now time.Time) (Sum, error) {
	var s Sum
	err := h.withStock(id, now, func(stock *calendar.Stock) error {
		cover := selected.cover(stock)
		c, err := h.sum(id, cover, rows)
		s = c.within(cover)
		return err
	})
	return s, err
}

// within returns the count as the sum of a cover.
func (c closedCount) within(cover calendar.Cover) Sum {
	return Sum{at(cover.From), at(cover.To), at(cover.Since), c.count, c.late, c.unlikes}
}

// sumsOf returns the sums of a video's final counts between each two neighbors of the ascending bounds. A bound within
// a window whose details are gone moves to the end of that window.
//
// The zone is as in [Selection.In].
func (h *History) sumsOf(
	lookUp rowSource, zone *time.Location, id likes.VideoID, bounds []time.Time, now time.Time,
) (Series, error) {
	var s Series
	err := h.withStock(id, now, func(stock *calendar.Stock) error {
		var covers []calendar.Cover
		s, covers = divide(stock, zone, bounds)
		rows := remembering(lookUp)
		for _, cover := range covers {
			c, err := h.sum(id, cover, rows)
			if err != nil {
				return err
			}
			s.add(id, cover, c)
		}
		return nil
	})
	return s, err
}

// divide returns the covers of the sums of [History.sumsOf], and their series without its counts.
func divide(stock *calendar.Stock, zone *time.Location, bounds []time.Time) (s Series, covers []calendar.Cover) {
	snap := func(t time.Time) int64 { return stock.Snap(stock.Bound(t.UnixMilli(), calendar.DateAt(t, zone))) }
	start := snap(bounds[0])
	s = Series{From: at(start), To: at(start), CompleteSince: at(stock.Cover(start, start).Since)}
	for _, bound := range bounds[1:] {
		end := snap(bound)
		if end <= start {
			continue
		}
		cover := stock.Cover(start, end)
		cover.From, cover.To = start, end
		covers = append(covers, cover)
		if cover.Since > start {
			s.CompleteSince = at(max(cover.Since, end))
		}
		start, s.To = end, at(end)
	}
	return s, covers
}

// add appends the sum of a cover, if that has likes or unlikes.
func (s *Series) add(id likes.VideoID, cover calendar.Cover, c closedCount) {
	if c.count+c.unlikes > 0 {
		s.Counts = append(s.Counts, c.final(id, cover.From, cover.To))
	}
}

// remembering returns a function that looks up each row of one video only once. Neighboring sums mostly need the same
// row.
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

// withStock calls read with a description of which windows the history has for a video. Reads do not hold the lock
// throughout, so if windows were dropped meanwhile, the result may lack counts, and it calls read again.
func (h *History) withStock(id likes.VideoID, now time.Time, read func(*calendar.Stock) error) error {
	for {
		stock := h.stock(id, now)
		var failed error
		if id == Site && h.rows.keepsSiteHours {
			// An erasure can leave the Site's old hours wrong. Such a day must be read as a whole.
			stock.Lacks = func(level int, start int64) bool {
				if level != hours || failed != nil {
					return false
				}
				h.mu.Lock()
				defer h.mu.Unlock()
				has, err := h.sums.hasSiteHours(start)
				failed = err
				return !has
			}
		}
		if err := read(&stock); err != nil || slices.Equal(stock.Levels, h.stock(id, now).Levels) {
			return cmp.Or(err, failed)
		}
	}
}

// stock describes which windows of each level the history has for a video, so that package calendar can choose those
// that add up to a range.
func (h *History) stock(id likes.VideoID, now time.Time) calendar.Stock {
	h.mu.Lock()
	defer h.mu.Unlock()
	// A final count is published a little after its window's end, so the last ten minutes are not settled. The horizon
	// lies as far ahead, in case the fleet's clock is ahead of ours.
	s := calendar.Stock{Settled: now.UnixMilli() - h.length(source), Horizon: now.UnixMilli() + h.length(source)}
	s.Open = max(s.Settled, cmp.Or(h.closed.Load(), now.UnixMilli()))
	s.Published = len(likes.Windows)
	s.Settled = min(s.Settled, cmp.Or(h.closed.Load(), s.Settled))
	for level := range levels {
		s.Levels = append(s.Levels,
			calendar.Level{Length: h.length(level), Since: h.since(level, id), Dropped: h.dropped(level, id)})
	}
	return s
}

// Settle notes that the history has all panes before an instant, and returns up to when its sums are complete. Usually
// that is the same instant. But if recent panes were dropped or lost, sums must use a longer window, which has no count
// until it closes. The result is then the start of that window.
//
// Any goroutine may call Settle, and it never waits for the lock.
func (h *History) Settle(closed time.Time) time.Time {
	ms := closed.UnixMilli()
	h.closed.Store(ms)
	if !HasSums(h.pane) {
		return closed
	}
	stock := calendar.Stock{Settled: ms, Horizon: ms}
	for level, since := range h.extent.Load() {
		stock.Levels = append(stock.Levels, calendar.Level{Length: h.length(level), Since: since})
	}
	last := stock.Cover(ms-1, ms).Pieces[0]
	return at(ms - ms%h.length(min(last.Level, source)))
}

func (h *History) sum(id likes.VideoID, cover calendar.Cover, rows rowSource) (closedCount, error) {
	var all closedCount
	for _, p := range cover.Pieces {
		length := h.length(p.Level)
		err := eachWindow(rows, p.Level, id, p.From/length, p.To/length, func(_ int64, c closedCount) { all.add(c) })
		if err != nil {
			return all, err
		}
	}
	return all, nil
}

// final returns the count as that of a video between two instants, in ms.
func (c closedCount) final(id likes.VideoID, start, end int64) likes.Final {
	return likes.Final{Video: id, Start: at(start), End: at(end),
		Count: c.count, Late: c.late, Unlikes: c.unlikes, Total: c.total}
}

func at(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// lookUp is like [cache.row], for callers that do not hold mu.
func (h *History) lookUp(p period, id likes.VideoID) ([]byte, error) {
	h.mu.Lock()
	row, known := h.rows.known(p, id)
	h.mu.Unlock()
	if known {
		return row, nil
	}
	return h.rows.disk.Get(p.key(id)) // without holding mu, or the feed and all clients would wait for the disk
}

// since returns the instant from which on no window of a level lacks a count of a video, in ms. The caller holds mu.
func (h *History) since(level int, id likes.VideoID) int64 {
	return max(h.filled[min(level, source)], h.dropped(level, id), h.sums.lost[level])
}

// dropped returns the instant before which a video's windows of a level are gone, in ms. The caller holds mu.
func (h *History) dropped(level int, id likes.VideoID) int64 {
	if h.rows.outlasts(period{level: level}, id) {
		// The Site's hours are kept as long as the days, although some may be wrong: see [summer.hasSiteHours].
		level = days
	}
	return h.rows.dropped[level]
}
