// Package counts holds the newest counts of every video, and ranks the videos by them. It hides how they are packed,
// and which are in memory. Its caller reads Kafka, and writes the disk.
package counts

import (
	"hash/maphash"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
	"github.com/bits-and-blooms/bloom/v3"
)

// Counts holds the newest counts of all videos. One goroutine, the writer, changes and saves them. Any other may call
// View, Total, NextTotal, Videos, Trending, AllTime, RankTotals, RankListed, TotalsVersion, RefillAllTime, Erasures,
// ErasedAfter and WithoutErased.
// All errors are those of the disk.
type Counts struct {
	pane     time.Duration
	values   *table
	boards   [len(likes.Windows)]board
	allTime  allTime
	erasures erasures
}

// New returns empty Counts. The disk may be nil. Its rows are ignored until [Counts.Resume] or [Save.Written].
func New(pane time.Duration, disk kv.Store) *Counts {
	return &Counts{pane: pane, values: newTable(disk), erasures: erasures{seed: maphash.MakeSeed()}}
}

// View calls use with the counts of a video, which do not change until it returns.
func (c *Counts) View(id likes.VideoID, use func(Video)) error {
	return c.values.view(id, kv.Store.Get, func(v *values) { use(v.video(id)) })
}

// Video returns the counts of a video, or the zero Video if it has none.
func (c *Counts) Video(id likes.VideoID) (v Video, err error) {
	err = c.View(id, func(current Video) { v = current })
	return v, err
}

// NextRunning returns the running counts of a video, for a caller that goes through many in the order of their ids.
func (c *Counts) NextRunning(id likes.VideoID) (now likes.RunningCounts, err error) {
	err = c.values.viewNext(id, func(v *values) { now = v.video(id).Live })
	return now, err
}

// Hold calls f while no View of a video runs.
func (c *Counts) Hold(id likes.VideoID, f func()) { c.values.hold(id, f) }

// Total returns [Video.Total] of a video.
func (c *Counts) Total(id likes.VideoID) (int64, error) { return c.total(id, kv.Store.Get) }

// NextTotal is like [Counts.Total], and cheaper for a caller that goes through many videos in the order of their ids.
func (c *Counts) NextTotal(id likes.VideoID) (int64, error) { return c.total(id, kv.Store.GetNext) }

func (c *Counts) total(id likes.VideoID, get getter) (total int64, err error) {
	err = c.values.view(id, get, func(v *values) {
		total = v.total
		if !v.live {
			video := v.video(id)
			total = video.Total()
		}
	})
	return total, err
}

// SetTotals gives ranked videos their present totals. A video whose total cannot be read keeps the one that it has.
func (c *Counts) SetTotals(videos []Ranked) (failed error) {
	for i := range videos {
		if total, err := c.Total(videos[i].Video); err != nil {
			failed = err
		} else {
			videos[i].Total = total
		}
	}
	return failed
}

// Videos returns the number of videos that have counts. It may lack new ones until [Counts.Complete] or a save.
func (c *Counts) Videos() int { return int(c.values.videos.Load()) }

// SetRunning replaces the running counts of a video.
func (c *Counts) SetRunning(l *likes.RunningCounts) {
	c.values.change(l.Video, func(v *values) { v.setRunning(l) })
	c.allTime.update(l.Video, l.Total)
	for i, w := range l.Windows {
		c.boards[i].update(w, Ranked{l.Video, w.InTime(), w.Unlikes, l.Total})
	}
}

// SetFinal replaces the last final count of a video; window is an index of likes.Windows.
func (c *Counts) SetFinal(window int, f *likes.Final) {
	c.values.change(f.Video, func(v *values) { v.setFinal(window, f) })
	closed := likes.WindowCount{Start: f.Start, End: f.End}
	c.boards[window].update(closed, Ranked{f.Video, f.InTime(), f.Unlikes, f.Total})
}

// Unsaved returns how many videos have changed and wait for a save to begin.
func (c *Counts) Unsaved() int { return len(c.values.unsaved) }

// Complete reads the rows of the changed videos, which a change itself does not.
func (c *Counts) Complete() error { return c.values.completeAll() }

// ReadAhead does most of the work of [Counts.Complete] in the background, if there is much. It reports whether that is
// still under way.
func (c *Counts) ReadAhead() bool { return c.values.readAhead() }

// Resume replaces all counts with those on the disk.
func (c *Counts) Resume(s Summary) {
	c.values.attached.Store(true)
	c.reset(s)
}

// Clear drops all counts, and ignores those on the disk.
func (c *Counts) Clear() {
	c.values.attached.Store(false)
	c.reset(Summary{})
}

func (c *Counts) reset(s Summary) {
	c.values.clear()
	c.values.videos.Store(s.Videos)
	c.values.written = nil
	c.allTime.set(s.AllTime)
	for i := range c.boards {
		c.boards[i].restore(s.Boards[i])
	}
}

// maxFilterBytes bounds the Bloom filter of [Counts.BeginFill].
const maxFilterBytes = 64 << 20

// BeginFill prepares empty Counts for up to so many records, which then need fewer reads of the disk.
func (c *Counts) BeginFill(records int64) {
	if c.values.disk != nil {
		// A byte a record gives one false positive in thirty. But a compacted topic can span billions of offsets while
		// holding only a few videos.
		c.values.written = bloom.New(8*uint(min(records, maxFilterBytes)), 3)
	}
}

// EndFill frees the memory of [Counts.BeginFill].
func (c *Counts) EndFill() { c.values.written = nil }
