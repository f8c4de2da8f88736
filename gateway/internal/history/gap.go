package history

import (
	"cmp"
	"context"
	"math"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// A history has a gap if Kafka has deleted records before the gateway read them, as after a long absence. Erasures may
// have been among them. The gateway finds such videos by comparing their totals before and after the gap, which the
// methods in this file provide. Only the goroutine that changes the history may call them.

// EachVideo calls the function 'use' for each video with windows that began before an instant. Each level is searched
// separately, so a video may come several times. The count's Total is the last one that the level knows from before the
// instant, and its End is that instant. The function may change the history.
func (h *History) EachVideo(before time.Time, use func(likes.Final) error) error {
	for level := range levels {
		until, length := before.UnixMilli(), h.length(level)
		ended := until - until%length
		if err := h.eachVideoIn(calendar.Piece{Level: level, To: ended}, until, use); err != nil {
			return err
		}
		// The hour or the day that contains the instant may also have counts from after the gap, and then has the total
		// from after the gap too. So work back to the total with which it began.
		around := calendar.Piece{Level: level, From: ended, To: until + length - 1}
		err := h.eachVideoIn(around, until, func(f likes.Final) error {
			f.Total += int64(f.Unlikes) - int64(f.Count)
			return use(f)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (h *History) eachVideoIn(piece calendar.Piece, end int64, use func(likes.Final) error) error {
	var failed error
	cover := calendar.Cover{To: end, Pieces: []calendar.Piece{piece}}
	err := h.sumAll(context.Background(), cover, "", func(f likes.Final) {
		if failed == nil {
			failed = use(f)
		}
	})
	return cmp.Or(err, failed)
}

// FirstTotal returns the total that a video had when its first window after an instant began. To stay cheap, it looks
// only at the last two periods of each level. Those of the days reach back at least a month.
func (h *History) FirstTotal(id likes.VideoID, after time.Time) (total int64, known bool, err error) {
	first := int64(math.MaxInt64)
	for level := range levels {
		length := h.length(level)
		periods := h.rows.periodsOf(level)
		for _, p := range periods[max(len(periods)-2, 0):] {
			row, err := h.rows.row(p, id)
			if err != nil {
				return 0, false, err
			}
			p.each(row, (after.UnixMilli()+length-1)/length, math.MaxInt64, func(n int64, c closedCount) {
				if n*length < first {
					first = n * length
					total = c.total - int64(c.count) + int64(c.unlikes)
				}
			})
		}
	}
	return total, first < math.MaxInt64, nil
}
