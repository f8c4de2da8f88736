package server

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"distributed-counter/gateway/internal/followers"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/wait"
)

// trendingEvent is the name of the event with rankings. Its payload is a trendingAnswer.
const trendingEvent = "trending"

// trendingPause is the interval at which the gateway checks whether the rankings have changed.
const trendingPause = 500 * time.Millisecond

// trends sends rankings to the clients that follow them. Clients with the same query share a room and its
// messages, so each ranking is computed and encoded once, however many clients follow it.
type trends struct {
	hub    *followers.Hub
	answer func(trendingQuery, iter.Seq[string]) (trendingAnswer, error) // see [gateway.trending]

	mu       sync.Mutex // guards what follows, and orders the messages to each client; held for one query at a time
	followed map[trendingQuery]*followedRanking
}

// followedRanking is the newest response to a query that clients follow.
type followedRanking struct {
	clients map[string]int   // the number of streams of each address
	lasting []byte           // JSON of the last answer sent, without as_of if it was fresh; nil at first
	event   *followers.Event // the newest answer; nil at first
}

func newTrends(hub *followers.Hub, answer func(trendingQuery, iter.Seq[string]) (trendingAnswer, error)) *trends {
	return &trends{hub: hub, answer: answer, followed: make(map[trendingQuery]*followedRanking)}
}

// serveTrendingStream answers GET /videos/trending/stream with server-sent events.
func (g *gateway) serveTrendingStream(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	asked, err := g.trendingQueryOf(q)
	if err != nil {
		return err
	}
	if hasEmptyPrefix(q, asked.section) {
		respond.Warn(w.Header(), emptyPrefix)
	}
	return g.stream(w, r, q, func(f *followers.Follower) (leave func()) {
		if caughtUp(g.feed) == nil {
			// Without a fresh ranking to begin with, a short wait usually saves the time until the next update.
			if answer, err := g.trending(asked, g.client(r)); err != nil || answer.Stale {
				_, _ = g.awaitTrending(r, asked, trendingPause)
			}
		}
		return g.trends.enter(f, asked, g.cfg.address(r))
	})
}

func (q trendingQuery) room() string {
	return fmt.Sprint(q.window.Name, " ", q.zone, " ", q.of, " ", q.limit, " ", q.from, " ", q.to, " ", q.section)
}

// run sends the rankings that have changed, twice a second, until ctx is done.
func (t *trends) run(ctx context.Context) error {
	for wait.Sleep(ctx, trendingPause) {
		t.update()
	}
	return nil
}

func (t *trends) update() {
	t.mu.Lock()
	queries := slices.Collect(maps.Keys(t.followed))
	t.mu.Unlock()
	for _, asked := range queries {
		t.mu.Lock()
		if ranking := t.followed[asked]; ranking != nil {
			t.renew(asked, ranking)
		}
		t.mu.Unlock()
	}
}

// enter moves a client into the room of a query, and sends it the known rankings. If there are none yet, or the feed
// is still reading old counts, [trends.update] sends them later. Call the result when the stream has ended.
func (t *trends) enter(f *followers.Follower, asked trendingQuery, address string) (leave func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	ranking := t.followed[asked]
	if ranking == nil {
		ranking = &followedRanking{clients: make(map[string]int)}
		t.followed[asked] = ranking
	}
	ranking.clients[address]++
	if ranking.lasting == nil {
		t.renew(asked, ranking)
	}
	f.FollowRanking(asked.room(), ranking.event)
	return func() {
		f.Leave()
		t.mu.Lock()
		defer t.mu.Unlock()
		ranking.clients[address]--
		if ranking.clients[address] == 0 {
			delete(ranking.clients, address)
		}
		if len(ranking.clients) == 0 {
			delete(t.followed, asked)
		}
	}
}

// renew looks up the response to a query, and sends it to the room if the rankings have changed. The caller
// holds mu.
func (t *trends) renew(asked trendingQuery, ranking *followedRanking) {
	if !t.hub.Ready() {
		return
	}
	answer, err := t.answer(asked, maps.Keys(ranking.clients))
	if err != nil {
		return // the next update tries again; the store logs its errors
	}
	ranking.event = followers.NewEvent(trendingEvent, answer)
	lasting := respond.Encode(answer.lasting())
	if bytes.Equal(lasting, ranking.lasting) {
		return
	}
	ranking.lasting = lasting
	t.hub.Publish(asked.room(), ranking.event)
}
