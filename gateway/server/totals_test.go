package server_test

import (
	"maps"
	"net/url"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/reference/conform"
)

type totals struct {
	Totals  map[string]int64
	Counted *bool
	Stale   bool
}

func TestTotals(t *testing.T) {
	inWorld(t, func(w *world) {
		g := w.gateway(func(c *server.Config) { c.Listings = auth.Private })
		defer g.stop()
		get := func(query string, status int, caching string) string {
			w.Helper()
			resp, body := g.get("GET", "/totals?"+query)
			h := resp.Header
			if resp.StatusCode != status || h.Get("Cache-Control") != caching || h.Get("Vary") != "Origin" {
				w.Errorf("%s: got %d %v, want %d and %s, by origin", query, resp.StatusCode, h, status, caching)
			}
			return body
		}
		get("ids=cat", 503, "no-store")
		w.create()
		const odd = `a,"b\ <é>`
		w.running("cat", 5, 45)
		w.final(0, odd, 12, 40)
		time.Sleep(patience)
		body := get("ids=cat,dog,cat&id="+url.QueryEscape(odd), 200, "public, max-age=2")
		got, want := decode[totals](w, body), map[string]int64{"cat": 45, "dog": 0, odd: 40}
		if !maps.Equal(got.Totals, want) || got.Stale || got.Counted != nil || strings.Count(body, "cat") != 1 {
			t.Errorf("got %s, want %v, fresh", body, want)
		}
		body = get("ids=cat&after=3.1207.5f0c9a1e", 200, "no-store")
		if got := decode[totals](w, body); got.Counted == nil || *got.Counted {
			t.Errorf("with an unknown receipt: got %s, want counted to be false", body)
		}
		get(strings.Repeat("&id="+strings.Repeat("%41", 128), 200), 200, "public, max-age=2")
		get("", 400, "no-store")
		get("ids=cat,,dog", 400, "no-store")
	})
}

// totals waits, and returns the events with totals since its last call. It checks them against the reference.
func (s *stream) totals() (all []totals) {
	s.w.Helper()
	document, err := conform.New(reference.Events())
	if err != nil {
		s.w.Fatal(err)
	}
	time.Sleep(2 * patience)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, block := range s.blocks {
		if data, is := strings.CutPrefix(block, sse("totals ")); is {
			if err := document.Check(data, "components", "messages", "totals", "payload"); err != nil {
				s.w.Error(err)
			}
			all = append(all, decode[totals](s.w, data))
		}
	}
	s.blocks = nil
	return all
}

func TestTotalsStream(t *testing.T) {
	inWorld(t, func(w *world) {
		expect := func(s *stream, stale bool, want map[string]int64) {
			w.Helper()
			if got := s.totals(); len(got) != 1 || !maps.Equal(got[0].Totals, want) || got[0].Stale != stale {
				w.Errorf("got %v, want one event with %v and stale %t", got, want, stale)
			}
		}
		w.create()
		w.running("cat", 5, 45)
		w.cut(true)
		g := w.gateway(nil)
		defer g.stop()
		early := g.follow("/totals/stream?ids=cat,dog")
		if got := early.totals(); got != nil {
			t.Errorf("before the gateway has caught up: got %v, want nothing", got)
		}
		w.cut(false)
		time.Sleep(time.Minute)
		if got := early.totals(); got == nil || !maps.Equal(got[0].Totals, map[string]int64{"cat": 45, "dog": 0}) {
			t.Errorf("after the gateway has caught up: got %v, want both totals", got)
		}
		late := g.follow("/totals/stream?ids=dog,owl")
		expect(late, false, map[string]int64{"dog": 0, "owl": 0})

		w.running("cat", 6, 45)
		w.running("dog", 1, 1)
		expect(early, false, map[string]int64{"dog": 1})
		expect(late, false, map[string]int64{"dog": 1})

		late.close()
		for i := range uint64(100) {
			w.running("dog", i, 2+i)
			time.Sleep(10 * time.Millisecond)
		}
		if got := early.totals(); len(got) == 0 || len(got) > 10 || got[len(got)-1].Totals["dog"] != 101 {
			t.Errorf("after 100 changes: got %v, want a few events that end at 101", got)
		}
		if got := g.metric("likes_gateway_rooms", ""); got != 2 {
			t.Errorf("%v videos have clients, want 2", got)
		}

		w.cut(true)
		w.cluster.Close()
		expect(early, true, nil)
		early.close()
	})
}
