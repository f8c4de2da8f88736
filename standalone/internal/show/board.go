package show

import (
	"maps"
	"slices"
	"time"

	"distributed-counter/likes"
)

// board holds the running counts of the most recently liked videos, and draws
// them as a table. It does no I/O and reads no clock. It is not safe for
// concurrent use.
type board struct {
	titles map[likes.VideoID]string
	videos map[likes.VideoID]*video
}

// maxKnown bounds the memory of a board: once the board has 2*maxKnown videos, it keeps
// only the maxKnown videos with the newest counts.
const maxKnown = 5000

// newBoard returns an empty board. Videos that have a title are shown with it.
func newBoard(titles map[likes.VideoID]string) *board {
	return &board{titles: titles, videos: make(map[likes.VideoID]*video)}
}

// Update replaces the running counts of a video.
func (b *board) Update(l *likes.RunningCounts) {
	v := b.videos[l.Video]
	if v == nil {
		v = new(video)
		// If all likes of the video are in the longest window, treat the video as new. Add an
		// earlier total of 0, so that the video's first likes are included in its likes per second.
		if l.Windows[len(l.Windows)-1].Net() == l.Total {
			v.speed.add(l.AsOf.Add(-time.Second), 0)
		}
		b.videos[l.Video] = v
	}
	v.RunningCounts = *l
	v.speed.add(l.AsOf, l.Total)
	if len(b.videos) >= 2*maxKnown {
		b.forget()
	}
}

// forget drops all but the maxKnown videos with the newest counts.
func (b *board) forget() {
	all := slices.SortedFunc(maps.Values(b.videos), func(x, y *video) int { return y.AsOf.Compare(x.AsOf) })
	for _, v := range all[maxKnown:] {
		delete(b.videos, v.Video)
	}
}

// video holds the newest running counts of a video.
type video struct {
	likes.RunningCounts
	speed speed
}

// count returns a window's likes minus its unlikes, or 0 if that difference is negative. It also
// returns 0 if the window has ended by the given time. This check is needed because processors
// write no record to reset a count when its window ends.
func (v *video) count(window int, now time.Time) uint64 {
	if w := v.Windows[window]; now.Before(w.End) {
		return uint64(max(0, w.Net()))
	}
	return 0
}

// speed computes a video's likes per second from its totals in the last few seconds.
type speed struct {
	totals [speedSeconds + 1]total // newest last
}

type total struct {
	second int64 // Unix time; 0 if the entry is not used
	likes  int64
}

// speedSeconds is the time over which likes per second are measured.
const speedSeconds = 5

func (s *speed) add(at time.Time, likes int64) {
	last := len(s.totals) - 1
	if s.totals[last].second != at.Unix() {
		copy(s.totals[:], s.totals[1:])
	}
	s.totals[last] = total{at.Unix(), likes}
}

// perSecond returns the growth of the total, divided by speedSeconds. The growth is measured from the
// newest entry that is at least speedSeconds old or, if no entry is that old, from the oldest entry.
func (s *speed) perSecond(now time.Time) float64 {
	newest, base := s.totals[len(s.totals)-1], s.totals[len(s.totals)-1]
	for i := len(s.totals) - 1; i >= 0 && s.totals[i].second != 0; i-- {
		base = s.totals[i]
		if base.second <= now.Unix()-speedSeconds {
			break
		}
	}
	return float64(newest.likes-base.likes) / speedSeconds
}
