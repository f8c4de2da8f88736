package counts

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"distributed-counter/likes"
)

// MaxTrending is the maximum length of a ranking.
const MaxTrending = 100

// maxKept is the number of videos that the feed keeps for each ranking. It keeps more videos than it shows,
// because unlikes can push a video out of the ranking. One of the spare videos then moves up. The
// ranking that is shown is exact unless more than MaxTrending videos drop out of it within one window.
const maxKept = 2 * MaxTrending

// Ranking lists the videos with the most likes in a window.
type Ranking struct {
	Start, End time.Time
	Videos     []Ranked // most likes first, then by id; at most MaxTrending, or maxKept in a board
	more       bool     // whether the board has dropped videos that rank below those in Videos
}

// Ranked is a video in a ranking.
type Ranked struct {
	Video likes.VideoID
	// Count is the number of likes in the window, which in one of likes.Windows leaves out the late ones.
	// Unlikes is the number of likes taken back. Their difference decides the rank.
	Count, Unlikes uint64
	Total          int64 // the video's all-time total, as of its last like in the window
}

// Trending returns two rankings. The second is for the window that contains the given time, and the first
// is for the window before that one. The caller owns both. A window without likes has an empty ranking.
func (c *Counts) Trending(window int, now time.Time) (last, current Ranking) {
	b := &c.boards[window]
	b.mu.Lock()
	defer b.mu.Unlock()
	current = b.newest
	if !current.End.After(now) {
		w := empty(window, now, c.pane)
		current = Ranking{Start: w.Start, End: w.End}
	}
	last = Ranking{Start: current.Start.Add(-current.End.Sub(current.Start)), End: current.Start}
	for _, r := range [...]Ranking{b.newest, b.before} {
		if r.End.Equal(last.End) {
			last.Videos = r.shown()
		}
	}
	current.Videos = current.shown()
	return last, current
}

// board ranks the videos of the two newest windows of one size. It keeps only the top maxKept videos
// of each ranking. A video that was dropped can enter the ranking again when its next record is read.
//
// The newer window is ranked by running counts. When it closes, its final counts replace the last
// running counts. With final counts alone, the ranking of the last window would be empty until they arrive.
type board struct {
	mu             sync.Mutex // guards the rest
	newest, before Ranking
}

// update sets the count of a video in a window. It ignores windows that are older than the two newest.
func (b *board) update(window likes.WindowCount, r Ranked) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case window.End.After(b.newest.End):
		reuse := b.before.Videos[:0]
		b.before, b.newest = b.newest, Ranking{Start: window.Start, End: window.End, Videos: reuse}
		b.newest.update(r)
	case window.End.Equal(b.newest.End):
		b.newest.update(r)
	case window.End.After(b.before.End):
		b.before = Ranking{Start: window.Start, End: window.End, Videos: b.before.Videos[:0]}
		b.before.update(r)
	case window.End.Equal(b.before.End):
		b.before.update(r)
	}
}

func (k *Ranking) update(r Ranked) {
	if r.records() == 0 {
		return
	}
	behind := k.more && (len(k.Videos) == 0 || rank(r, k.Videos[len(k.Videos)-1]) > 0)
	if behind && r.Unlikes == 0 {
		// This is the common case: r ranks below the whole list. Without unlikes, the video's count
		// was never higher than it is now, so the list has no older entry that would have to be removed.
		return
	}
	place, _ := slices.BinarySearchFunc(k.Videos, r, rank)
	if i := k.find(r.Video, place); i >= 0 {
		if r.records() < k.Videos[i].records() {
			return // r holds outdated running counts: the final count, which is in another topic, was read first
		}
		if i >= place {
			copy(k.Videos[place+1:], k.Videos[place:i])
			k.Videos[place] = r
			return
		}
		k.Videos = slices.Delete(k.Videos, i, i+1)
		place--
	}
	if behind {
		return
	}
	k.Videos = slices.Insert(k.Videos, place, r)
	if len(k.Videos) > maxKept {
		k.Videos, k.more = k.Videos[:maxKept], true
	}
}

// find returns the index of a video, or -1. It begins at the video's new place, since most rise by few places or none.
func (k *Ranking) find(id likes.VideoID, place int) int {
	same := func(o Ranked) bool { return o.Video == id }
	if i := slices.IndexFunc(k.Videos[place:], same); i >= 0 {
		return place + i
	}
	return slices.IndexFunc(k.Videos[:place], same)
}

// shown returns the part of a board's ranking that [Counts.Trending] hands out: at most MaxTrending videos, each with
// more likes than unlikes.
func (k *Ranking) shown() []Ranked {
	n := min(len(k.Videos), MaxTrending)
	for n > 0 && k.Videos[n-1].net() <= 0 {
		n--
	}
	return slices.Clone(k.Videos[:n])
}

func (r *Ranked) net() int64 { return int64(r.Count) - int64(r.Unlikes) }

// records returns a number that grows with each change of the counts.
func (r *Ranked) records() uint64 { return r.Count + r.Unlikes }

// rank compares two videos by their likes minus their unlikes, in descending order. It breaks ties by id.
func rank(a, b Ranked) int {
	if a.net() != b.net() { // cmp.Or would also compare the ids, several times for each running count
		return cmp.Compare(b.net(), a.net())
	}
	return cmp.Compare(a.Video, b.Video)
}

type savedRanking struct {
	Start  time.Time `json:"start"`
	End    time.Time `json:"end"`
	Videos []Ranked  `json:"videos"`
	More   bool      `json:"more"`
}

func (b *board) restore(saved [2]savedRanking) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, into := range []*Ranking{&b.newest, &b.before} {
		*into = Ranking{saved[i].Start, saved[i].End, saved[i].Videos, saved[i].More}
	}
}
