package feed

import (
	"errors"
	"slices"
	"sync"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// top holds the best videos of a ranking, in order. No video that it leaves out ranks above one that it holds.
type top struct {
	Videos []Ranked `json:"videos"` // at most maxKept
	More   bool     `json:"more"`   // whether videos may be left out
}

// insert adds a video that t does not hold, if it is known to be among the best.
func (t *top) insert(r Ranked) {
	if r.net() <= 0 || t.More && t.behind(r) {
		return
	}
	i, _ := slices.BinarySearchFunc(t.Videos, r, rank)
	if t.Videos = slices.Insert(t.Videos, i, r); len(t.Videos) > maxKept {
		t.Videos, t.More = t.Videos[:maxKept], true
	}
}

func (t *top) remove(r Ranked) {
	if t.behind(r) {
		return
	}
	if i, is := slices.BinarySearchFunc(t.Videos, r, rank); is {
		t.Videos = slices.Delete(t.Videos, i, i+1)
	}
}

func (t *top) behind(r Ranked) bool {
	return len(t.Videos) == 0 || rank(r, t.Videos[len(t.Videos)-1]) > 0
}

func (t *top) shown() []Ranked { return slices.Clone(t.Videos[:min(len(t.Videos), MaxTrending)]) }

// allTime ranks the videos by the totals in their running counts. Only Feed.Run changes it.
type allTime struct {
	mu sync.Mutex // guards top
	top
}

func byTotal(id likes.VideoID, total int64) Ranked {
	return Ranked{Video: id, Count: uint64(max(total, 0)), Total: total}
}

func (a *allTime) update(id likes.VideoID, before, after int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.insert(byTotal(id, after)) // first, so that the last video can rise without leaving the list
	a.remove(byTotal(id, before))
}

func (a *allTime) set(t top) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.top = t
}

// AllTime returns up to MaxTrending videos with the highest totals above 0. Each Count equals the Total.
func (f *Feed) AllTime() []Ranked {
	f.allTime.mu.Lock()
	defer f.allTime.mu.Unlock()
	return f.allTime.shown()
}

// changeTotal applies a function that may change a video's total to its values.
func (f *Feed) changeTotal(id likes.VideoID, by func(*values)) error {
	var before, after int64
	err := f.values.change(id, func(v *values) {
		before = v.total
		by(v)
		after = v.total
	})
	if before != after {
		f.allTime.update(id, before, after)
	}
	return err
}

// refillAllTime reads the totals of all videos if unlikes or erasures have used up the spare videos of the ranking.
func (f *Feed) refillAllTime() error {
	if !f.allTime.More || len(f.allTime.Videos) >= MaxTrending { // no lock is needed: only this goroutine writes
		return nil
	}
	var best top
	err := f.values.eachTotal(func(id likes.VideoID, total int64) { best.insert(byTotal(id, total)) })
	if err == nil {
		f.allTime.set(best)
	} else if errors.Is(err, kv.ErrNoScan) {
		return nil
	}
	return err
}
