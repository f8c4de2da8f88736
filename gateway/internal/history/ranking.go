package history

import (
	"iter"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// SumAll adds up the final counts of each video in [from, to), and calls the function 'use' for each video that has
// any. If it has to begin again, because counts were dropped meanwhile, it first calls 'restart'. The bounds move as in
// [History.Sums]. The result has only the instants.
//
// In a folder, it needs no memory for each video: it goes through the rows of all periods side by side, in the order
// of their ids.
func (h *History) SumAll(from, to, now time.Time, restart func(), use func(likes.Final)) (Sum, error) {
	var cover calendar.Cover
	err := h.withStock(anyVideo, now, func(stock *calendar.Stock) error {
		restart()
		cover = stock.Cover(stock.Snap(from.UnixMilli()), stock.Snap(to.UnixMilli()))
		return h.sumAll(cover, use)
	})
	return Sum{From: at(cover.From), To: at(cover.To), CompleteSince: at(cover.Since)}, err
}

// anyVideo stands for a video that is not the [Site].
const anyVideo likes.VideoID = "any"

// column goes through the sums of all videos in a part of one period, in the order of their ids.
type column struct {
	next func() (likes.VideoID, closedCount, bool)
	id   likes.VideoID // the current video; "" at the end
	sum  closedCount
	err  error
}

func (c *column) advance() { c.id, c.sum, _ = c.next() }

func (h *History) sumAll(cover calendar.Cover, use func(likes.Final)) error {
	var columns []*column // oldest first, since a sum has the total of its last window
	for _, piece := range cover.Pieces {
		begin, end := piece.From/h.length(piece.Level), piece.To/h.length(piece.Level)
		for p := (period{piece.Level, begin / perPeriod}); p.number*perPeriod < end; p.number++ {
			c := new(column)
			var stop func()
			c.next, stop = iter.Pull2(h.sumsIn(p, begin, end, &c.err))
			defer stop()
			c.advance()
			columns = append(columns, c)
		}
	}
	for id := firstID(columns); id != ""; id = firstID(columns) {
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

// firstID returns the lowest id at which a column stands, or "" if all have ended.
func firstID(columns []*column) (first likes.VideoID) {
	for _, c := range columns {
		if c.id != "" && (first == "" || c.id < first) {
			first = c.id
		}
	}
	return first
}

// sumsIn lists the sums of the windows [begin, end) for the videos of a period that have any, in the order of their
// ids. It sets *failed if the store fails.
func (h *History) sumsIn(p period, begin, end int64, failed *error) iter.Seq2[likes.VideoID, closedCount] {
	return func(yield func(likes.VideoID, closedCount) bool) {
		h.mu.Lock()
		unsaved := h.rows.unsavedRows(p)
		h.mu.Unlock()
		wanted := true
		*failed = h.rows.scanInOrder(p, unsaved, func(id likes.VideoID, row []byte) {
			var s closedCount
			p.each(row, begin, end, func(_ int64, c closedCount) { s.add(c) })
			if wanted && s != (closedCount{}) {
				wanted = yield(id, s)
			}
		})
	}
}
