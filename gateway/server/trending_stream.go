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

	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/socketio"
	"distributed-counter/internal/http/problem"
)

// trendingEvent is the name of the event with rankings. Its payload is a trendingAnswer.
const trendingEvent = "trending"

// trendingPause is the interval at which the gateway checks whether the rankings have changed.
const trendingPause = 500 * time.Millisecond

// notVideo begins the names of the rooms for rankings. No video id contains this character, so these names cannot
// collide with the names of the rooms for videos.
const notVideo = "\x00"

// trends sends rankings to the clients that follow them. Clients with the same query share a room and its
// messages, so each ranking is computed and encoded once, however many clients follow it.
type trends struct {
	rooms  *rooms
	answer func(trendingQuery, iter.Seq[string]) (trendingAnswer, error) // see [gateway.trending]

	mu       sync.Mutex // guards what follows, and orders the messages to each client; held for one query at a time
	followed map[trendingQuery]*followedRanking
}

// followedRanking is the newest response to a query that clients follow.
type followedRanking struct {
	clients map[string]int // the number of streams of each address
	answer  trendingAnswer
	lasting []byte            // JSON of the last answer sent, without as_of if it was fresh; nil at first
	message *socketio.Message // the answer as an event; nil until a client needs it
}

func newTrends(r *rooms, answer func(trendingQuery, iter.Seq[string]) (trendingAnswer, error)) *trends {
	return &trends{rooms: r, answer: answer, followed: make(map[trendingQuery]*followedRanking)}
}

// serveTrendingStream answers GET /videos/trending/stream with server-sent events.
func (g *gateway) serveTrendingStream(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	asked, err := g.trendingQueryOf(q)
	if err != nil {
		return err
	}
	leave := func() {}
	defer func() { leave() }()
	return g.stream(w, r, q, func(s *socketio.Socket) {
		if caughtUp(g.feed) == nil {
			// Without a fresh ranking to begin with, a short wait usually saves the time until the next update.
			if answer, err := g.trending(asked, g.client(r)); err != nil || answer.Stale {
				_, _ = g.awaitTrending(r, asked, trendingPause)
			}
		}
		leave = g.trends.enter(s, asked, g.cfg.address(r))
	})
}

func (q trendingQuery) room() string {
	return fmt.Sprint(notVideo, trendingEvent, " ", q.window.Name, " ", q.zone, " ", q.of, " ", q.limit)
}

// run sends the rankings that have changed, twice a second, until ctx is done.
func (t *trends) run(ctx context.Context) error {
	ticker := time.NewTicker(trendingPause)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			t.update()
		case <-ctx.Done():
			return nil
		}
	}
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
func (t *trends) enter(s *socketio.Socket, asked trendingQuery, address string) (leave func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	ranking := t.followed[asked]
	if ranking == nil {
		ranking = &followedRanking{clients: make(map[string]int)}
		t.followed[asked] = ranking
	}
	if ranking.clients[address]++; ranking.lasting == nil {
		t.renew(asked, ranking)
	}
	s.SetRooms([]string{asked.room()})
	if ranking.lasting != nil {
		s.Send(t.message(ranking))
	}
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if ranking.clients[address]--; ranking.clients[address] == 0 {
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
	if caughtUp(t.rooms.feed) != nil {
		return
	}
	answer, err := t.answer(asked, maps.Keys(ranking.clients))
	if err != nil {
		return // the next update tries again; the store logs its errors
	}
	ranking.answer, ranking.message = answer, nil
	lasting := problem.Encode(ranking.answer.lasting())
	if bytes.Equal(lasting, ranking.lasting) {
		return
	}
	ranking.lasting = lasting
	t.rooms.metrics.sent.Add(float64(t.rooms.all.Send(asked.room(), t.message(ranking))))
}

// message returns the event that carries a ranking. In the queue of a slow client, a newer event replaces an older
// one. The caller holds mu.
func (t *trends) message(ranking *followedRanking) socketio.Message {
	if ranking.message == nil {
		m := t.rooms.message("", trendingEvent, ranking.answer)
		ranking.message = &m
	}
	return *ranking.message
}
