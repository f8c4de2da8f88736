package counts

import (
	"slices"
	"sync"

	"distributed-counter/likes"
)

// Top holds the best videos of a ranking, in order. No video that it leaves out ranks above one that it holds.
type Top struct {
	Videos []Ranked `json:"videos"` // at most maxKept
	More   bool     `json:"more"`   // whether videos may be left out
}

// Insert adds a video that t does not hold, if it is known to be among the best.
func (t *Top) Insert(r Ranked) {
	if r.net() <= 0 || t.More && t.behind(r) {
		return
	}
	i, _ := slices.BinarySearchFunc(t.Videos, r, rank)
	t.Videos = slices.Insert(t.Videos, i, r)
	if len(t.Videos) > maxKept {
		t.Videos, t.More = t.Videos[:maxKept], true
	}
}

func (t *Top) remove(r Ranked) {
	if t.behind(r) {
		return
	}
	if i, is := slices.BinarySearchFunc(t.Videos, r, rank); is {
		t.Videos = slices.Delete(t.Videos, i, i+1)
	}
}

func (t *Top) behind(r Ranked) bool {
	return len(t.Videos) == 0 || rank(r, t.Videos[len(t.Videos)-1]) > 0
}

// Shown returns up to MaxTrending videos. The caller owns them.
func (t *Top) Shown() []Ranked { return slices.Clone(t.Videos[:min(len(t.Videos), MaxTrending)]) }

// allTime ranks the videos by the totals in their running counts. Only the writer changes it.
type allTime struct {
	mu sync.Mutex // guards the rest
	Top
	version uint64
}

func byTotal(id likes.VideoID, total int64) Ranked {
	return Ranked{Video: id, Count: uint64(max(total, 0)), Total: total}
}

func (a *allTime) update(id likes.VideoID, before, after int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.Insert(byTotal(id, after)) // first, so that the last video can rise without leaving the list
	a.remove(byTotal(id, before))
	a.version++
}

func (a *allTime) set(t Top) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.Top = t
	a.version++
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

// TotalsVersion returns a number that grows with each change of a total.
func (c *Counts) TotalsVersion() uint64 {
	c.allTime.mu.Lock()
	defer c.allTime.mu.Unlock()
	return c.allTime.version
}

// changeTotal applies a function that may change a video's total to its values.
func (c *Counts) changeTotal(id likes.VideoID, by func(*values)) error {
	var before, after int64
	err := c.values.change(id, func(v *values) {
		before = v.total
		by(v)
		after = v.total
	})
	if before != after {
		c.allTime.update(id, before, after)
	}
	return err
}

// RefillAllTime reads the totals of all videos if unlikes or erasures have used up the spare videos of the ranking.
func (c *Counts) RefillAllTime() error {
	if !c.allTime.More || len(c.allTime.Videos) >= MaxTrending { // no lock is needed: only this goroutine writes
		return nil
	}
	best, err := c.RankTotals("")
	if err == nil {
		c.allTime.set(best)
	}
	return err
}
