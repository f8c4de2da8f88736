package feed

import (
	"time"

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
// Clients get the final count of every recent window. A processor that was down for some minutes publishes the
// windows of all these minutes at once. recentPanes is large enough that clients still get each of these final
// counts.
const recentPanes = 10

// isRecent reports whether the window of a final count is recent.
func (c *Config) isRecent(final likes.Final) bool { return time.Since(final.End) <= recentPanes*c.Pane }

// changes collects what one read from Kafka has changed. For each video, it keeps the
// newest running counts, the final count of each recent window, and one older final count
// per window length. A newer change takes the place of the older one.
// Otherwise a feed that has fallen behind would spend its time passing on outdated counts,
// and never catch up. The list is never longer than the number of records in one read.
type changes struct {
	list   []change
	at     map[changeKey]int      // indexes of list
	videos map[likes.VideoID]bool // those in list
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
	if len(n.list) < cap(n.list)/8 {
		*n = changes{}
		return
	}
	clear(n.list)
	clear(n.at)
	clear(n.videos)
	n.list = n.list[:0]
}
