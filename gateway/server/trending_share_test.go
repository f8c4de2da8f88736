package server_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/kv/kvtest"
)

// slowStore is a store in memory whose scans take fake time, as if it had many videos.
type slowStore struct {
	*kvtest.Store

	cost  atomic.Int64 // of a scan, in nanoseconds
	scans atomic.Int64
}

func (s *slowStore) Scan(begin, end []byte, use func(key, value []byte)) error {
	s.scans.Add(1)
	time.Sleep(time.Duration(s.cost.Load()))
	return s.Store.Scan(begin, end, use)
}

// withSlowRankings starts a gateway whose history has the video cat, and which takes addresses from a header.
func withSlowRankings(w *world) (*replica, *slowStore) {
	w.create()
	time.Sleep(2 * pane)
	w.final(0, "cat", 7, 7)
	store := &slowStore{Store: kvtest.New()}
	g := w.gateway(func(c *server.Config) { c.HistoryBytes, c.Store, c.AddressHeader = 1<<20, store, "Client" })
	store.cost.Store(int64(200 * time.Millisecond))
	return g, store
}

// shows reports whether a stream has had a ranking with a video.
func (s *stream) shows(video string) bool {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Contains(strings.Join(s.blocks, "\n"), `"id":"`+video+`"`)
}

// One client follows the days and weeks of many time zones. The streams and requests of others do not queue behind
// its rankings, even if it follows theirs, too.
func TestClientsTakeTurnsForRankings(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		const week = "/videos/trending/stream?window=7d"
		greedy := []*stream{g.follow(week, "Client", "192.0.2.1")}
		for i := range 100 {
			path := fmt.Sprintf("/videos/trending/stream?window=%s&tz=%s%d:%02d",
				[]string{"1d", "7d"}[i%2], []string{"-", "+"}[i/2%2], i/16, i/4%4*15)
			greedy = append(greedy, g.follow(path, "Client", "192.0.2.1"))
		}
		served := func(video string) (n int) {
			for _, s := range greedy {
				if s.shows(video) {
					n++
				}
			}
			return n
		}
		if n := served("cat"); n == 0 || n > 70 {
			t.Fatalf("%d of the greedy client's streams have a ranking, want some, and a backlog", n)
		}

		other := g.follow(week, "Client", "192.0.2.2")
		if !other.shows("cat") {
			t.Error("a new stream has not begun with the known ranking")
		}
		w.final(0, "dog", 9, 9)
		for !other.shows("dog") && served("dog") < 20 {
			time.Sleep(100 * time.Millisecond)
		}
		if n := served("dog"); n > 5 {
			t.Errorf("%d streams of the greedy client got a new count before the other's stream, want at most 5", n)
		}
		resp, body := g.get("GET", "/videos/trending?window=1h", "Client", "192.0.2.3")
		if n := served("dog"); resp.StatusCode != 200 || !strings.Contains(body, `"id":"dog"`) || n > 10 {
			t.Errorf("a request got %d %s after %d of the greedy streams, want dog after at most 10", resp.StatusCode, body, n)
		}

		before := store.scans.Load()
		time.Sleep(pane)
		// A tenth of a pane has room for 30 scans. A ranking has several, and may cross the end.
		if n := store.scans.Load() - before; n < 24 || n > 36 {
			t.Errorf("%d scans in a pane, want about 30", n)
		}
		store.cost.Store(0)
		time.Sleep(pane / 3)
		if n := served("dog"); n != len(greedy) {
			t.Errorf("%d of the greedy client's %d streams got the new count in the end", n, len(greedy))
		}
	})
}

// A request that cannot wait for its ranking gets the known one with its age, or 503. Asking again helps.
func TestRankingOutlastsItsRequest(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		const hour, day = "/videos/trending?window=1h", "/videos/trending?window=1d"
		first, _ := g.get("GET", hour)
		time.Sleep(2 * pane)
		w.final(0, "dog", 9, 9)
		time.Sleep(patience)
		store.cost.Store(int64(10 * time.Second))
		resp, body := g.get("GET", hour)
		if resp.StatusCode != 200 || strings.Contains(body, "dog") || !strings.Contains(body, `"stale":true`) ||
			first.Header.Get("Counts-Stale") != "false" || resp.Header.Get("Counts-As-Of") != first.Header.Get("Counts-As-Of") {
			t.Errorf("got %d %s, want the ranking of %v, now stale", resp.StatusCode, body, first.Header)
		}
		if resp, body = g.get("GET", day); resp.StatusCode != 503 {
			t.Errorf("an unknown ranking: %d %s, want 503", resp.StatusCode, body)
		}
		store.cost.Store(0)
		time.Sleep(2 * pane)
		if _, body = g.get("GET", day); !strings.Contains(body, `"id":"dog"`) || !strings.Contains(body, `"stale":false`) {
			t.Errorf("later: got %s, want a fresh ranking with dog", body)
		}
	})
}
