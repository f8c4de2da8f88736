package counts

import (
	"iter"
	"slices"
	"sync"

	"distributed-counter/likes"
)

// Top holds the best videos of a ranking, in order. No video that it leaves out ranks above one that it holds.
type Top struct {
	Videos []Ranked `json:"videos"` // at most maxKept
	More   bool     `json:"more"`   // whether videos may be left out
}

// Insert adds a video that t does not hold, if it is known to be among the best, and reports whether it is.
func (t *Top) Insert(r Ranked) bool {
	if r.net() <= 0 || t.More && t.behind(r) {
		return false
	}
	i, _ := slices.BinarySearchFunc(t.Videos, r, rank)
	t.Videos = slices.Insert(t.Videos, i, r)
	if len(t.Videos) > maxKept {
		t.Videos, t.More = t.Videos[:maxKept], true
	}
	return i < maxKept
}

func (t *Top) remove(r Ranked) {
	if i, is := slices.BinarySearchFunc(t.Videos, r, rank); is {
		t.Videos = slices.Delete(t.Videos, i, i+1)
	}
}

func (t *Top) behind(r Ranked) bool {
	return len(t.Videos) == 0 || rank(r, t.Videos[len(t.Videos)-1]) > 0
}

// Shown returns up to MaxTrending videos. The caller owns them.
func (t *Top) Shown() []Ranked { return slices.Clone(t.Videos[:min(len(t.Videos), MaxTrending)]) }

// allTime ranks the videos by the totals in their running counts.
type allTime struct {
	mu sync.Mutex // guards the rest
	Top
	// totals has the videos in Top, and some that have dropped out. It spares a change the video's row.
	totals  map[likes.VideoID]int64
	version uint64
	// meanwhile has the totals that were set since a refill began, and is nil unless one is under way.
	meanwhile map[likes.VideoID]int64
}

func byTotal(id likes.VideoID, total int64) Ranked {
	return Ranked{Video: id, Count: uint64(max(total, 0)), Total: total}
}

// update sets the total of a video.
func (a *allTime) update(id likes.VideoID, total int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.meanwhile != nil {
		a.meanwhile[id] = total
	}
	a.place(id, total)
}

// place is like update, for a caller that holds the lock.
func (a *allTime) place(id likes.VideoID, total int64) {
	a.version++
	if a.totals == nil || len(a.totals) > 2*maxKept {
		a.totals = make(map[likes.VideoID]int64)
		for _, r := range a.Videos {
			a.totals[r.Video] = r.Total
		}
	}
	before, listed := a.totals[id]
	if listed && before == total {
		return
	}
	if listed {
		delete(a.totals, id)
	}
	if a.Insert(byTotal(id, total)) { // first, so that the last video can rise without leaving the list
		a.totals[id] = total
	}
	if listed {
		a.remove(byTotal(id, before))
	}
}

func (a *allTime) set(t Top) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.Top, a.totals, a.meanwhile = t, nil, nil
	a.version++
}

func (a *allTime) snapshot() Top {
	a.mu.Lock()
	defer a.mu.Unlock()
	return Top{slices.Clone(a.Videos), a.More}
}

// beginRefill begins to note changes.
func (a *allTime) beginRefill() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.meanwhile = make(map[likes.VideoID]int64)
}

// endRefill takes the result of a scan, unless that has failed, or all counts were replaced during it. The scan may
// have seen any total of a video that has changed meanwhile.
func (a *allTime) endRefill(best Top, failed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.meanwhile != nil && !failed {
		a.Top, a.totals = best, nil
		a.version++
		for id, total := range a.meanwhile {
			a.place(id, total)
		}
	}
	a.meanwhile = nil
}

// AllTime returns up to MaxTrending videos with the highest totals above 0. Each Count equals the Total.
func (c *Counts) AllTime() []Ranked {
	c.allTime.mu.Lock()
	defer c.allTime.mu.Unlock()
	return c.allTime.Shown()
}

// RankTotals reads the totals of all videos with a prefix, and ranks them like [Counts.AllTime].
func (c *Counts) RankTotals(prefix string) (Top, error) {
	var best Top
	err := c.values.eachTotal(prefix, func(id likes.VideoID, total int64) { best.Insert(byTotal(id, total)) })
	return best, err
}

// RankListed is like [Counts.RankTotals], for the given videos.
func (c *Counts) RankListed(ids iter.Seq[likes.VideoID]) (Top, error) {
	var best Top
	for id := range ids {
		total, err := c.NextTotal(id)
		if err != nil {
			return Top{}, err
		}
		best.Insert(byTotal(id, total))
	}
	return best, nil
}

// TotalsVersion returns a number that grows whenever a total may have changed.
func (c *Counts) TotalsVersion() uint64 {
	c.allTime.mu.Lock()
	defer c.allTime.mu.Unlock()
	return c.allTime.version
}

// AllTimeIsShort reports whether unlikes or erasures have used up the spare videos of the all-time ranking.
func (c *Counts) AllTimeIsShort() bool {
	c.allTime.mu.Lock()
	defer c.allTime.mu.Unlock()
	return c.allTime.More && len(c.allTime.Videos) < MaxTrending
}

// RefillAllTime makes the all-time ranking anew from the totals of all videos. The writer may go on meanwhile, but only
// one refill may run at a time.
func (c *Counts) RefillAllTime() error {
	c.allTime.beginRefill()
	best, err := c.RankTotals("")
	c.allTime.endRefill(best, err != nil)
	return err
}
