package server

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// countsOf returns the counts of a video in the windows that contain the given time.
func (g *gateway) countsOf(video auth.Admitted, now time.Time) (response.VideoCounts, error) {
	v, err := g.video(video)
	if err != nil {
		return response.VideoCounts{}, err
	}
	counts := response.VideoCounts{ID: video.ID(), Total: v.Total(),
		Windows: make(map[string]response.WindowCounts, len(likes.Windows))}
	for i, window := range likes.Windows {
		run := v.Current(i, now, g.cfg.Pane)
		c := response.WindowCounts{Running: response.Bounded{
			Count: run.Count, Unlikes: run.Unlikes, Start: run.Start, End: run.End}}
		if f := v.Finals[i]; f.Type != "" {
			final := response.ClosedOf(f)
			c.Final = &final
		}
		counts.Windows[window.Name] = c
	}
	return counts, nil
}

// video returns the counts of a video from the feed.
func (g *gateway) video(video auth.Admitted) (counts.Video, error) {
	v, err := g.feed.Counts().Video(video.ID())
	if err != nil {
		return v, unreadable
	}
	return v, nil
}

// unreadable is the error response that the gateway sends while it cannot read its disk. The store logs the cause.
var unreadable = respond.NewError(http.StatusServiceUnavailable, "the gateway cannot read the counts of this video at the moment: try again")

// serveLikes answers GET /videos/{id}/likes.
func (g *gateway) serveLikes(w http.ResponseWriter, r *http.Request, segment string, q query.Args) error {
	id, err := g.admitVideo(w, r, segment, q)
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
	fresh := response.FreshnessOf(state)
	fresh.SetHeaders(w.Header())
	answer := response.Likes{VideoCounts: counts, Counted: counted, Freshness: fresh}
	return response.WriteCounts(w, r, respond.Encode(answer), fresh)
}

// serveManyLikes answers GET /videos/likes?ids=…: the counts of several videos, in the order
// of the ids, all as of the same instant.
func (g *gateway) serveManyLikes(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	videos, err := g.admitList(w, r, q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	answer, err := g.manyCounts(videos, q)
	if err != nil {
		return err
	}
	answer.SetHeaders(w.Header())
	return response.WriteCounts(w, r, answer.Encode(), answer.Freshness)
}

// manyCounts returns the counts of several videos. The feed must have caught up.
func (g *gateway) manyCounts(ids []auth.Admitted, q query.Args) (answer response.Many, err error) {
	state := g.feed.State()
	now := moment(state)
	answer = response.Many{
		Videos: make([]response.VideoCounts, len(ids)), Counted: g.includes(q), Freshness: response.FreshnessOf(state)}
	for i, id := range ids {
		if answer.Videos[i], err = g.countsOf(id, now); err != nil {
			return response.Many{}, err
		}
	}
	return answer, nil
}

// includes reports whether counts that are read from now on are known to include the writes of all receipts in the
// parameter "after". It returns nil if there is none. A text that is no receipt gives false and no error,
// since a client may send such a parameter only to bypass caches.
func (g *gateway) includes(q query.Args) (all *bool) {
	for _, a := range q {
		if a.Name != "after" || a.Value == "" {
			continue
		}
		receipt, err := pairs.ParseReceipt(strings.TrimSpace(a.Value))
		if all = new(err == nil && g.feed.Includes(receipt)); !*all {
			break
		}
	}
	return all
}

// counted reports whether a video is known to have counts.
func (g *gateway) counted(id likes.VideoID) bool {
	if caughtUp(g.feed) != nil {
		return false
	}
	v, err := g.feed.Counts().Video(id)
	return err == nil && v != counts.Video{}
}

// moment returns the instant that decides which windows are current. Normally that instant is the
// present time, but while counts are stale it is AsOf. If a stale response used the present time,
// it would show 0 likes for a new window whose likes the gateway has not seen yet.
func moment(s status.State) time.Time {
	if s.Stale && !s.AsOf.IsZero() {
		return s.AsOf
	}
	return time.Now()
}

// briefly is the header Cache-Control of answers that every visitor needs, and that are the same for all.
const briefly = "public, max-age=2"

// serveTotals answers GET /totals?ids=…. The answer is hardly longer than the request, so neither an entity tag nor
// compression would pay.
func (g *gateway) serveTotals(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	videos, err := g.admitDistinct(w, r, q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	fresh, counted := response.FreshnessOf(g.feed.State()), g.includes(q)
	size := 80
	for _, video := range videos {
		size += len(video.ID()) + 10
	}
	body := make(response.TotalsJSON, 0, size)
	for _, video := range videos {
		total, err := g.feed.Counts().Total(video.ID())
		if err != nil {
			return unreadable
		}
		body = body.Add(video.ID(), total)
	}
	caching := briefly
	if counted != nil {
		caching = "no-store" // an old answer would take back the like of the receipt
	}
	w.Header().Set("Cache-Control", cmp.Or(w.Header().Get("Cache-Control"), caching)) // a key has made it private
	fresh.SetHeaders(w.Header())
	respond.WriteBody(w, r, http.StatusOK, response.JSONType, body.End(counted, fresh))
	return nil
}

// badgeCache lets browsers and proxies show a badge for some seconds without asking the
// gateway again, because a badge may be on a page with many readers.
const badgeCache = "public, max-age=10"

// serveBadge answers GET /videos/{id}/badge.svg with a picture of the total. The picture
// contains no text from the request, so a video id cannot inject markup into it.
func (g *gateway) serveBadge(w http.ResponseWriter, r *http.Request, segment string, q query.Args) error {
	id, err := g.admitVideo(w, r, segment, q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	fresh := response.FreshnessOf(g.feed.State()) // first, so that the total has all that it promises
	video, err := g.video(id)
	if err != nil {
		return err
	}
	fresh.SetHeaders(w.Header())
	respond.NewContent("image/svg+xml", badgeCache, response.Badge(video.Total(), fresh)).ServeHTTP(w, r)
	return nil
}
