package history

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/internal/kv"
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
	useUntilFailure := func(f likes.Final) {
		if failed == nil {
			failed = use(f)
		}
	}
	periods := h.periodsIn(piece)
	if piece.Level == days || len(periods) <= mostPeriods {
		cover := calendar.Cover{To: end, Pieces: []calendar.Piece{piece}}
		err := h.sumAll(context.Background(), cover, "", useUntilFailure)
		return cmp.Or(err, failed)
	}
	// A quiet site keeps years of short periods, and a scan for each would take a gigabyte. But so many are kept only
	// while their rows fit the history's bound, so its videos fit into memory.
	last, err := h.lastSums(periods, piece.To/h.length(piece.Level))
	for id, s := range last {
		useUntilFailure(s.final(id, 0, end))
	}
	return cmp.Or(err, failed)
}

// periodSum is the sum of a video's counts in the period with a number.
type periodSum struct {
	closedCount
	number int64
}

// lastSums returns each video's sum in the last period in which it has counts before a window. The periods are
// consecutive ones of a level, which one scan can read.
func (h *History) lastSums(periods []period, end int64) (map[likes.VideoID]periodSum, error) {
	last := make(map[likes.VideoID]periodSum)
	add := func(p period, id likes.VideoID, row []byte) {
		if s := p.sum(row, 0, end); s != (closedCount{}) && id != Site && p.number >= last[id].number {
			last[id] = periodSum{s, p.number}
		}
	}
	for _, p := range periods {
		for id, row := range h.rows.periods[p].inMemory {
			add(p, id, row)
		}
	}
	if h.rows.disk == nil {
		return last, nil
	}
	first := periods[0].prefix()
	err := h.rows.disk.Scan(first, kv.EndOfPrefix(periods[len(periods)-1].prefix()), func(key, row []byte) {
		p := period{periods[0].level, int64(binary.BigEndian.Uint64(key[len(first)-8:]))}
		id := likes.VideoID(key[len(first):])
		if _, outdated := h.rows.known(p, id); !outdated {
			add(p, id, row)
		}
	})
	if err != nil {
		return nil, err
	}
	return last, nil
}

// FirstTotals looks up the totals with which videos went on after an instant.
type FirstTotals struct {
	h       *History
	after   int64
	periods []period
}

// FirstTotals prepares [FirstTotals.Of]. To stay cheap, that looks only at the last two periods of each level. Those of
// the days reach back at least a month.
func (h *History) FirstTotals(after time.Time) FirstTotals {
	f := FirstTotals{h: h, after: after.UnixMilli()}
	for level := range levels {
		periods := h.rows.periodsOf(level)
		f.periods = append(f.periods, periods[max(len(periods)-2, 0):]...)
	}
	return f
}

// Of returns the total that a video had when its first window after the instant began.
func (f FirstTotals) Of(id likes.VideoID) (total int64, known bool, err error) {
	first := int64(math.MaxInt64)
	for _, p := range f.periods {
		row, err := f.h.rows.row(p, id)
		if err != nil {
			return 0, false, err
		}
		length := f.h.length(p.level)
		p.each(row, (f.after+length-1)/length, math.MaxInt64, func(n int64, c closedCount) {
			if n*length < first {
				first = n * length
				total = c.total - int64(c.count) + int64(c.unlikes)
			}
		})
	}
	return total, first < math.MaxInt64, nil
}
