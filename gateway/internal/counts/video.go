package counts

import (
	"cmp"
	"time"

	"distributed-counter/likes"
)

// Video holds the newest counts of one video.
type Video struct {
	// Live holds the last running counts. Live.Video is empty if there are none. The
	// windows in Live may have ended: see [Video.Current].
	Live likes.RunningCounts
	// Finals holds the last final counts, indexed like likes.Windows. An empty Type means that
	// there is no final count of that length. Windows without likes produce no final counts.
	Finals [len(likes.Windows)]likes.Final
}

// Total returns the number of likes that the video ever got, minus its unlikes. It takes this number from the
// running counts, because their total is at least as new as that of any final count, except within a backlog.
// If there are no running counts, Total uses the newest final count.
func (v *Video) Total() int64 {
	if v.Live.Video != "" {
		return v.Live.Total
	}
	newest := v.Finals[0]
	for _, f := range v.Finals[1:] {
		if f.End.After(newest.End) {
			newest = f
		}
	}
	return newest.Total
}

// Current returns the running count of the window that contains the given time. No record is
// published when a window begins. So if the last running counts belong to a window
// that has ended, the current window has 0 likes.
func (v *Video) Current(window int, now time.Time, pane time.Duration) likes.WindowCount {
	if last := v.Live.Windows[window]; last.End.After(now) {
		return last
	}
	return empty(window, now, pane)
}

// empty returns the window that contains the given time, with 0 likes.
func empty(window int, now time.Time, pane time.Duration) likes.WindowCount {
	w := likes.Windows[window]
	first := w.First(likes.PaneOf(now.UnixMilli(), pane))
	return likes.WindowCount{Start: first.Start(pane), End: (first + likes.Pane(w.Panes)).Start(pane)}
}

// values is a Video packed into 240 bytes. Times are milliseconds since the epoch.
type values struct {
	id      likes.VideoID // empty unless they are in a table
	total   int64
	asOf    int64 // nanoseconds since the epoch; 0 for none
	running [len(likes.Windows)]running
	finals  [len(likes.Windows)]final
	live    bool // there are running counts
	changed bool // the store may lack them
	partial bool // the counts that are missing here may be in the store
	reused  bool // they were read, or changed again, since they came into memory
	// replaced is set if they belong to a [Save], and the table has newer ones.
	replaced bool
	// generation is that of the table at their last change. If they are changed, an older one means that they belong
	// to a Save.
	generation uint16
	rare       *rare
}

// rare holds, by window, the numbers that are 0 for most videos.
type rare struct {
	runningUnlikes, runningLate, finalUnlikes [len(likes.Windows)]uint64
}

type running struct {
	start, end int64
	count      uint64
}

type final struct {
	running
	late  uint64
	total int64
}

func (v *values) setRunning(l *likes.RunningCounts) {
	v.live, v.total, v.asOf = true, l.Total, 0
	if !l.AsOf.IsZero() {
		v.asOf = l.AsOf.UnixNano()
	}
	for i, w := range l.Windows {
		v.running[i] = running{w.Start.UnixMilli(), w.End.UnixMilli(), w.Count}
		v.setRare(w.Unlikes, func(r *rare) *uint64 { return &r.runningUnlikes[i] })
		v.setRare(w.Late, func(r *rare) *uint64 { return &r.runningLate[i] })
	}
}

func (v *values) setFinal(window int, f *likes.Final) {
	v.finals[window] = final{running{f.Start.UnixMilli(), f.End.UnixMilli(), f.Count}, f.Late, f.Total}
	v.setRare(f.Unlikes, func(r *rare) *uint64 { return &r.finalUnlikes[window] })
}

// inherit makes partial values whole, with the counts that they have not replaced.
func (v *values) inherit(saved *values) {
	old := cmp.Or(saved.rare, new(rare))
	for i := range likes.Windows {
		if !v.live {
			v.setRare(old.runningUnlikes[i], func(r *rare) *uint64 { return &r.runningUnlikes[i] })
			v.setRare(old.runningLate[i], func(r *rare) *uint64 { return &r.runningLate[i] })
		}
		if v.finals[i] == (final{}) {
			v.finals[i] = saved.finals[i]
			v.setRare(old.finalUnlikes[i], func(r *rare) *uint64 { return &r.finalUnlikes[i] })
		}
	}
	if !v.live {
		v.live, v.total, v.asOf, v.running = saved.live, saved.total, saved.asOf, saved.running
	}
	v.partial = false
}

func (v *values) setRare(n uint64, field func(*rare) *uint64) {
	if v.rare == nil {
		if n == 0 {
			return
		}
		v.rare = new(rare)
	}
	*field(v.rare) = n
}

// video unpacks the values.
func (v *values) video(id likes.VideoID) Video {
	var out Video
	if v.live {
		out.Live.Video, out.Live.Total = id, v.total
		if v.asOf != 0 {
			out.Live.AsOf = time.Unix(0, v.asOf).UTC()
		}
		for i, r := range v.running {
			out.Live.Windows[i] = likes.WindowCount{Start: at(r.start), End: at(r.end), Count: r.count}
		}
	}
	for i, f := range v.finals {
		if f.end != f.start {
			out.Finals[i] = likes.Final{Type: likes.Windows[i].Name, Video: id, Count: f.count,
				Start: at(f.start), End: at(f.end), Late: f.late, Total: f.total}
		}
	}
	if r := v.rare; r != nil {
		for i := range likes.Windows {
			out.Live.Windows[i].Unlikes, out.Live.Windows[i].Late = r.runningUnlikes[i], r.runningLate[i]
			out.Finals[i].Unlikes = r.finalUnlikes[i]
		}
	}
	return out
}

func at(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
