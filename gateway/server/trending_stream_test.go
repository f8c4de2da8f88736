package server_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
)

// A stream begins with the current rankings, and then sends them again when they change, at most twice a second.
func TestTrendingStream(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		w.running("cat", 5, 45)
		time.Sleep(time.Second)
		s, same, first := g.follow("/videos/trending/stream"), g.follow("/videos/trending/stream"), g.follow("/videos/trending/stream?limit=1")
		const state = "event: feed_state\ndata: "
		now := time.Now().UTC().Truncate(pane)
		event := func(start time.Time, videos string) string {
			return fmt.Sprintf("event: trending\ndata: {\"window\":\"1min\",\"start\":%q,\"end\":%q,\"videos\":[%s],\"as_of\":\"",
				start.Format(time.RFC3339), start.Add(pane).Format(time.RFC3339), videos)
		}
		cat, dog := `{"id":"cat","count":5,"total":45}`, `{"id":"dog","count":3,"total":3}`
		for _, each := range []*stream{s, same, first} {
			each.expect("retry: ", state, event(now, cat))
		}
		w.running("dog", 3, 3)
		time.Sleep(time.Second)
		s.expect(event(now, cat+","+dog))
		same.expect(event(now, cat+","+dog))
		first.expect() // no event: the video in first place has not changed
		time.Sleep(10 * time.Second)
		s.expect()

		late := g.follow("/videos/trending/stream")
		time.Sleep(time.Second)
		late.close()
		<-late.done
		_, asOf, _ := strings.Cut(late.blocks[2], event(now, cat+","+dog))
		at, err := time.Parse(time.RFC3339, strings.TrimSuffix(asOf, `","stale":false}`))
		if err != nil || time.Since(at) > patience {
			t.Errorf("a client that comes later got %q at %v, want the same ranking with a new as_of", late.blocks, time.Now().UTC())
		}

		for i := range uint64(100) { // takes two seconds
			w.running("dog", 4+i, 4+i)
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(time.Second)
		s.mu.Lock()
		got := s.blocks
		s.blocks = nil
		s.mu.Unlock()
		if len(got) < 3 || len(got) > 5 || !strings.Contains(got[len(got)-1], `"videos":[{"id":"dog","count":103,`) {
			t.Errorf("after 100 changes in two seconds: got %q, want 3 to 5 events, the last with count 103", got)
		}
		if rooms, streams := g.metric("likes_gateway_rooms", ""), g.metric("likes_gateway_event_streams", ""); rooms != 0 || streams != 3 {
			t.Errorf("%v videos with clients and %v streams, want 0 and 3", rooms, streams)
		}
		time.Sleep(time.Until(now.Add(pane + time.Second)))
		s.mu.Lock()
		got = s.blocks
		s.mu.Unlock()
		if last := got[len(got)-1]; !strings.HasPrefix(last, event(now.Add(pane), "")) {
			t.Errorf("after the window has ended: %q, want the empty ranking of the next window", last)
		}
	})
}

// A stream that is opened before the gateway has read all counts gets the rankings later. If Kafka goes away, the
// stream gets the rankings again, marked as stale.
func TestTrendingStreamWithoutKafka(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.running("cat", 5, 45)
		w.cut(true)
		g := w.gateway(nil)
		defer g.stop()
		s := g.follow("/videos/trending/stream?window=10min")
		s.expect("retry: ", "event: feed_state\ndata: {\"stale\":true,")
		w.cut(false)
		time.Sleep(patience)
		s.mu.Lock()
		got := strings.Join(s.blocks, "\n")
		s.mu.Unlock()
		if !strings.Contains(got, `"videos":[{"id":"cat","count":5,"total":45}],`) {
			t.Errorf("once the counts are read: got %s, want the ranking", got)
		}
		w.cut(true)
		w.cluster.Close()
		time.Sleep(patience)
		s.mu.Lock()
		last := s.blocks[len(s.blocks)-1]
		s.mu.Unlock()
		if !strings.HasPrefix(last, "event: trending\n") || !strings.HasSuffix(last, `"stale":true}`) {
			t.Errorf("without Kafka: got %s, want a ranking that is stale", last)
		}
	})
}

func TestTrendingStreamRequests(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.MaxClients = 1 })
		defer g.stop()
		defer g.follow("/videos/trending/stream").close()
		for _, tc := range []struct {
			query  string
			status int
			want   string
		}{
			{"?limit=101", 400, "limit: expected a number from 1 to 100"},
			{"?window=2min", 400, "window: expected 1min, 5min, 10min, 1h"},
			{"?of=next", 400, "of: expected last, now or both"},
			{"", 503, "try again later"},
		} {
			resp, body := g.get("GET", "/videos/trending/stream"+tc.query)
			if resp.StatusCode != tc.status || !strings.Contains(body, tc.want) {
				t.Errorf("%q: got %d %s, want %d with %q", tc.query, resp.StatusCode, body, tc.status, tc.want)
			}
		}
	})
}
