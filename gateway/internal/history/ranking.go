package history

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"
	"weak"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// Selection selects the final counts in [From, To) of the videos of a section.
type Selection struct {
	From, To time.Time
	Section
	Widen bool // a bound within a stored window moves outward; otherwise it moves to that window's end

	// If a bound is a midnight in the reader's zone, its date is here: see [calendar.DateAt]. The zone itself is not
	// kept, so that zones with the same days give equal selections, which can share a cached ranking.
	fromDate, toDate time.Time
}

// In returns the selection for the days of a zone. Where the history has only UTC days left, a local midnight then
// stands for the UTC midnight of the same date: see [calendar.Stock.Bound].
func (s Selection) In(zone *time.Location) Selection {
	s.fromDate = calendar.DateAt(s.From, zone)
	s.toDate = calendar.DateAt(s.To, zone)
	return s
}

// cover returns the stored windows whose counts add up to the selection.
func (s Selection) cover(stock *calendar.Stock) calendar.Cover {
	from, to := s.From.UnixMilli(), s.To.UnixMilli()
	if s.Widen {
		to = s.To.Add(time.Millisecond - 1).UnixMilli()
	}
	// Move midnights only in a range of a day or more. In a shorter one, a bound could move past the other.
	if s.To.Sub(s.From) >= calendar.ShortestDay {
		from = stock.Bound(from, s.fromDate)
		to = stock.Bound(to, s.toDate)
	}
	if s.Widen {
		return stock.Cover(from, to)
	}
	return stock.Cover(stock.Snap(from), stock.Snap(to))
}

// SumEach adds up the selected counts of each video, and calls the function 'use' for each video that has any. If it
// has to begin again, because some were dropped meanwhile, it first calls 'restart'. The result has only the instants.
//
// In a folder, it needs memory for each video only if they are listed. Otherwise it goes through the rows of all
// periods side by side, in the order of their ids.
func (h *History) SumEach(
	ctx context.Context, s Selection, now time.Time, restart func(), use func(likes.Final),
) (Sum, error) {
	if s.IsList() {
		all, videos, err := h.listSum(ctx, s, now)
		for _, v := range videos {
			use(v)
		}
		return Sum{From: all.From, To: all.To, CompleteSince: all.CompleteSince}, err
	}
	for {
		restart()
		stock := h.stock(anyVideo, now)
		cover := s.cover(&stock)
		if err := h.sumAll(ctx, cover, s.Prefix, use); err != nil {
			return Sum{}, err
		}
		// The scan ran without the lock, so windows may have been dropped meanwhile. Begin again only if that affects
		// the windows that were summed. A busy history drops minutes all the time, and a long scan of days would
		// otherwise never end.
		stock.Levels = h.stock(anyVideo, now).Levels
		if sameCover(cover, s.cover(&stock)) {
			return Sum{From: at(cover.From), To: at(cover.To), CompleteSince: at(cover.Since)}, nil
		}
	}
}

// Fingerprint identifies the result of [History.SumEach]: while it stays the same, a cached result is still right.
// Unlike [History.Version], it covers only the selected periods, so today's counts do not outdate a ranking of last
// year.
type Fingerprint struct {
	history weak.Pointer[History] // weak, so that a cached result does not keep a replaced history in memory
	section Section
	cover   string
	periods int
	version uint64 // the newest among the periods
}

// Fingerprint returns the fingerprint of a selection. It reads no row, so it is cheap.
func (h *History) Fingerprint(s Selection, now time.Time) Fingerprint {
	stock := h.stock(anyVideo, now)
	cover := s.cover(&stock)
	f := Fingerprint{history: weak.Make(h), section: s.Section, cover: fmt.Sprint(cover)}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, piece := range cover.Pieces {
		for _, p := range h.periodsIn(piece) {
			f.periods++
			f.version = max(f.version, h.rows.periods[p].version)
		}
	}
	return f
}

// anyVideo is passed where an answer is the same for all videos, and differs only for the [Site].
const anyVideo likes.VideoID = "any"

// column is a cursor over the sums of all videos in a part of one period, in the order of their ids. [History.sumAll]
// merges the columns of all periods, as a merge sort does.
type column struct {
	next func() (likes.VideoID, closedCount, bool)
	id   likes.VideoID // the current video; "" at the end
	sum  closedCount
	err  error
}

func (c *column) advance() { c.id, c.sum, _ = c.next() }

func (h *History) sumAll(ctx context.Context, cover calendar.Cover, prefix string, use func(likes.Final)) error {
	var columns []*column // oldest first, since a sum has the total of its last window
	for _, piece := range cover.Pieces {
		begin, end := piece.From/h.length(piece.Level), piece.To/h.length(piece.Level)
		h.mu.Lock()
		periods := h.periodsIn(piece)
		h.mu.Unlock()
		for _, p := range periods {
			c := new(column)
			var stop func()
			c.next, stop = iter.Pull2(h.sumsIn(p, prefix, begin, end, &c.err))
			defer stop()
			c.advance()
			columns = append(columns, c)
		}
	}
	for id := firstID(columns); id != ""; id = firstID(columns) {
		if err := ctx.Err(); err != nil {
			return err
		}
		var all closedCount
		for _, c := range columns {
			if c.id == id {
				all.add(c.sum)
				c.advance()
			}
		}
		use(all.final(id, cover.From, cover.To))
	}
	for _, c := range columns {
		if c.err != nil {
			return c.err
		}
	}
	return nil
}

// periodsIn returns the periods that have rows for a piece, oldest first. The caller holds mu.
func (h *History) periodsIn(piece calendar.Piece) (found []period) {
	length := perPeriod * h.length(piece.Level)
	for p := range h.rows.periodsNear(piece.Level, piece.From/length-1, piece.To/length) {
		overlaps := p.level == piece.Level && h.end(p) > piece.From && p.number*length < piece.To
		if overlaps && !h.rows.isDropped(p, anyVideo) {
			found = append(found, p)
		}
	}
	slices.SortFunc(found, func(a, b period) int { return cmp.Compare(a.number, b.number) })
	return found
}

// periodsNear lists at least the periods of a level with the numbers first to last. A quiet site keeps years of
// periods, so it lists all of them only if that is quicker than to look these up.
func (c *cache) periodsNear(level int, first, last int64) iter.Seq[period] {
	if last-first >= int64(len(c.periods)) {
		return maps.Keys(c.periods)
	}
	return func(yield func(period) bool) {
		for p := (period{level, first}); p.number <= last; p.number++ {
			if c.periods[p] != nil && !yield(p) {
				return
			}
		}
	}
}

// firstID returns the lowest id at which a column stands, or "" if all have ended.
func firstID(columns []*column) (first likes.VideoID) {
	for _, c := range columns {
		if c.id != "" && (first == "" || c.id < first) {
			first = c.id
		}
	}
	return first
}

// sumsIn lists the sums of the windows [begin, end) for the videos with a prefix that have any in a period, in the
// order of their ids. It sets *failed if the store fails.
func (h *History) sumsIn(
	p period, prefix string, begin, end int64, failed *error,
) iter.Seq2[likes.VideoID, closedCount] {
	return func(yield func(likes.VideoID, closedCount) bool) {
		wanted := true
		*failed = h.eachInOrder(p, prefix, func(id likes.VideoID, row []byte) {
			if !wanted {
				return // a store cannot end a scan early
			}
			if s := p.sum(row, begin, end); s != (closedCount{}) {
				wanted = yield(id, s)
			}
		})
	}
}

// eachInOrder calls the function 'use' with a period's rows of the ids with a prefix, in their order.
func (h *History) eachInOrder(p period, prefix string, use func(likes.VideoID, []byte)) error {
	h.mu.Lock()
	unsaved := h.rows.unsavedWithPrefix(p, prefix)
	h.mu.Unlock()
	return h.rows.scanInOrder(p, prefix, unsaved, use)
}
