package feed

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/trace"
	"distributed-counter/likes"
)

// runningCounts is the value of change.window for running counts.
const runningCounts = -1

// change is what the [Audience] receives in one call: running counts, or a final count.
type change struct {
	running likes.RunningCounts
	final   likes.Final
	window  int // an index of likes.Windows, or runningCounts
	written time.Time
	spans   []*trace.Span // for the traced likes among the running counts; nearly always empty
}

func (c *change) video() likes.VideoID {
	if c.window == runningCounts {
		return c.running.Video
	}
	return c.final.Video
}

// recentPanes is the number of panes for which a window is considered recent after its end.
// Viewers get the final count of every recent window. A processor that was down for some minutes publishes the
// windows of all these minutes at once. recentPanes is large enough that viewers still get each of these final
// counts.
const recentPanes = 10

// Recent reports whether the window of a final count ended within the last ten
// panes. The audience receives each recent final count, even if several for the same video are read at once.
// If older final counts are read at once, the audience receives only the newest for each video and window
// length.
func (f *Feed) Recent(final likes.Final) bool {
	return time.Since(final.End) <= recentPanes*f.cfg.Pane
}

// changes collects what one read from Kafka has changed. For each video, it keeps the
// newest running counts, the final count of each recent window, and one older final count
// per window length. A newer change takes the place of the older one.
// Otherwise a feed that has fallen behind would spend its time passing on outdated counts,
// and never catch up. The list is never longer than the number of records in one read.
type changes struct {
	list    []change
	at      map[changeKey]int      // indexes of list
	videos  map[likes.VideoID]bool // those in list
	reached []*kgo.Record          // the last record of each batch that was taken
}

type changeKey struct {
	video  likes.VideoID
	window int
	start  int64 // for a recent window, its start in ms; for all other changes, 0
}

// add adds a change. The argument recent is true if the change is the final count of a recent window.
func (n *changes) add(c change, recent bool) {
	key := changeKey{video: c.video(), window: c.window}
	if recent {
		key.start = c.final.Start.UnixMilli()
	}
	if i, is := n.at[key]; is {
		c.spans = append(n.list[i].spans, c.spans...)
		n.list[i] = c
		return
	}
	if n.at == nil {
		n.at, n.videos = make(map[changeKey]int), make(map[likes.VideoID]bool)
	}
	n.videos[key.video] = true
	n.at[key] = len(n.list)
	n.list = append(n.list, c)
}

// reset removes all changes. It keeps their memory for the next read, unless this read has left most of it unused:
// clearing a large map would make every small read after a burst expensive.
func (n *changes) reset() {
	n.reached = nil
	if len(n.list) < cap(n.list)/8 {
		*n = changes{}
		return
	}
	clear(n.list)
	clear(n.at)
	clear(n.videos)
	n.list = n.list[:0]
}

// selective is an Audience that knows which videos it has clients for. Most videos have none, and collecting their
// changes would take a tenth of a busy gateway's time.
type selective interface{ Follows(likes.VideoID) bool }

// wanted reports whether the audience needs a change, which must be in the table already: a client that comes later
// finds it there. A change that is not wanted counts as passed on.
func (f *Feed) wanted(id likes.VideoID, r *kgo.Record) bool {
	if !f.caughtUp {
		return false
	}
	// A collected change must be replaced, or a client that comes meanwhile would get it after a newer one.
	if s, is := f.cfg.Audience.(selective); !is || s.Follows(id) || f.changes.videos[id] {
		return true
	}
	f.metrics.age.Observe(time.Since(r.Timestamp).Seconds())
	return false
}

// passOn passes the collected changes on to the audience. Only then do their records count as read, so that
// [State.AsOf] never promises more than clients have been told.
func (f *Feed) passOn() {
	if len(f.changes.list)+len(f.changes.reached) == 0 {
		return
	}
	defer f.changes.reset()
	for _, c := range f.changes.list {
		clients := 0
		f.values.hold(c.video(), func() { // lock the video, to keep the order described at type Audience
			if c.window == runningCounts {
				clients = f.cfg.Audience.Running(c.running)
			} else {
				f.cfg.Audience.Final(c.window, c.final)
			}
		})
		endSpans(c.spans, clients)
		f.metrics.age.Observe(time.Since(c.written).Seconds())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.changes.reached {
		at := partition{r.Topic, r.Partition}
		f.next[at], f.epochs[at] = r.Offset+1, r.LeaderEpoch
	}
}
