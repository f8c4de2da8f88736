package server

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// likesAnswer is the response to GET /videos/{id}/likes.
type likesAnswer struct {
	videoCounts
	Counted *bool `json:"counted,omitempty"` // see [gateway.includes]
	freshness
}

// manyAnswer is the response to GET /videos/likes.
type manyAnswer struct {
	Videos  []videoCounts `json:"videos"`
	Counted *bool         `json:"counted,omitempty"` // see [gateway.includes]
	freshness
}

// videoCounts holds the counts of one video in a response.
type videoCounts struct {
	ID    likes.VideoID `json:"id"`
	Total int64         `json:"total"`
	// Windows holds the counts of each window length, keyed by the window's name in likes.Windows.
	Windows map[string]windowCounts `json:"windows"`
}

// windowCounts holds two counts for one window length: the running count of the
// current window, and the final count of the last closed window that had likes.
type windowCounts struct {
	Running bounded `json:"running"`
	Final   *closed `json:"final"` // null: no such window is known
}

type bounded struct {
	Count   uint64    `json:"count"`
	Unlikes uint64    `json:"unlikes,omitempty"`
	Start   time.Time `json:"start"`
	End     time.Time `json:"end"` // exclusive
}

type closed struct {
	bounded
	Late  uint64 `json:"late"`
	Total int64  `json:"total"`
}

func closedOf(f likes.Final) closed {
	return closed{bounded{f.Count, f.Unlikes, f.Start, f.End}, f.Late, f.Total}
}

// countsOf returns the counts of a video in the windows that contain the given time.
func (g *gateway) countsOf(id likes.VideoID, now time.Time) (videoCounts, error) {
	v, err := g.video(id)
	if err != nil {
		return videoCounts{}, err
	}
	counts := videoCounts{ID: id, Total: v.Total(), Windows: make(map[string]windowCounts, len(likes.Windows))}
	for i, window := range likes.Windows {
		run := v.Current(i, now, g.cfg.Pane)
		c := windowCounts{Running: bounded{run.Count, run.Unlikes, run.Start, run.End}}
		if f := v.Finals[i]; f.Type != "" {
			final := closedOf(f)
			c.Final = &final
		}
		counts.Windows[window.Name] = c
	}
	return counts, nil
}

// video returns the counts of a video from the feed.
func (g *gateway) video(id likes.VideoID) (feed.Video, error) {
	v, err := g.feed.Video(id)
	if err != nil {
		return v, unreadable
	}
	return v, nil
}

// unreadable is the error response that the gateway sends while it cannot read its disk. The store logs the cause.
var unreadable = problem.New(http.StatusServiceUnavailable, "the gateway cannot read the counts of this video at the moment: try again")

// serveLikes answers GET /videos/{id}/likes.
func (g *gateway) serveLikes(w http.ResponseWriter, r *http.Request, segment string, q query) error {
	id, err := pathID(segment)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	state, counted := g.feed.State(), g.includes(q)
	counts, err := g.countsOf(id, moment(state))
	if err != nil {
		return err
	}
	fresh := freshnessOf(state)
	fresh.setHeaders(w.Header())
	return writeCounts(w, r, problem.Encode(likesAnswer{counts, counted, fresh}), fresh)
}

// serveManyLikes answers GET /videos/likes?ids=…: the counts of several videos, in the order
// of the ids, all as of the same instant.
func (g *gateway) serveManyLikes(w http.ResponseWriter, r *http.Request, _ string, q query) error {
	list, err := q.ids(g.cfg.MaxRooms)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	answer, err := g.manyCounts(list.resolve(g.counted), q)
	if err != nil {
		return err
	}
	answer.setHeaders(w.Header())
	return writeCounts(w, r, answer.encode(), answer.freshness)
}

// manyCounts returns the counts of several videos. The feed must have caught up.
func (g *gateway) manyCounts(ids []likes.VideoID, q query) (answer manyAnswer, err error) {
	state := g.feed.State()
	now := moment(state)
	answer = manyAnswer{make([]videoCounts, len(ids)), g.includes(q), freshnessOf(state)}
	for i, id := range ids {
		if answer.Videos[i], err = g.countsOf(id, now); err != nil {
			return manyAnswer{}, err
		}
	}
	return answer, nil
}

// includes reports whether counts that are read from now on are known to include the writes of all receipts in the
// parameter "after". It returns nil if there is none. A text that is no receipt gives false and no error,
// since a client may send such a parameter only to bypass caches.
func (g *gateway) includes(q query) (all *bool) {
	for _, a := range q {
		if a.name != "after" || a.value == "" {
			continue
		}
		receipt, err := pairs.ParseReceipt(strings.TrimSpace(a.value))
		if all = new(err == nil && g.feed.Includes(receipt)); !*all {
			break
		}
	}
	return all
}

// pathID returns the id in a segment of a path.
func pathID(segment string) (likes.VideoID, error) {
	text, err := url.PathUnescape(segment)
	if err != nil {
		return "", problem.New(http.StatusBadRequest, "the id in the path is not correctly percent-encoded")
	}
	id, err := likes.ParseAddressableID([]byte(text))
	if err != nil {
		return "", problem.New(http.StatusBadRequest, err.Error())
	}
	return id, nil
}
