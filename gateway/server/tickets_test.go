package server_test

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/likes"
)

var tickets = auth.Tickets{Secret: strings.Repeat("t", 32)}

// ticketFor returns a ticket that lasts that long, or for ever with 0.
func ticketFor(id likes.VideoID, life time.Duration) string {
	var expires time.Time
	if life != 0 {
		expires = time.Now().Add(life)
	}
	ticket, _ := tickets.Sign(auth.LikeAndSee, id, expires)
	return ticket
}

// guardedGateway returns a gateway whose counts need tickets, and its read-only key.
func (w *world) guardedGateway() (g *replica, key string) {
	key, entry, _ := auth.NewReadOnlyKey("owner")
	w.create()
	return w.gateway(func(c *server.Config) {
		c.Auth, c.Listings = auth.Config{Tickets: tickets, ServerKeys: []string{entry}}, auth.Private
	}), key
}

func TestTicketsOfLists(t *testing.T) {
	inWorld(t, func(w *world) {
		g, key := w.guardedGateway()
		defer g.stop()
		w.running("cat", 1, 1)
		w.running("dog", 2, 2)
		w.running("cat,dog", 3, 3)
		time.Sleep(patience)
		cat, dog, both := ticketFor("cat", 0), ticketFor("dog", time.Hour), ticketFor("cat,dog", 0)
		for query, want := range map[string]map[string]int64{
			"ids=cat,dog&ticket=" + cat + "," + dog:                                  {"cat": 1, "dog": 2},
			"id=cat&ticket=" + cat + "&id=dog&ticket=" + dog:                         {"cat": 1, "dog": 2},
			url.Values{"ids": {"cat,dog"}, "ticket": {cat + "," + dog}}.Encode():     {"cat": 1, "dog": 2},
			"ids=cat%2Cdog&ticket=" + both:                                           {"cat,dog": 3},
			"ids=cat,%20dog,cat&ticket[]=" + cat + "&ticket[]=" + dog + ",%20" + cat: {"cat": 1, "dog": 2},
		} {
			resp, body := g.get("GET", "/totals?"+query, "Authorization", "Bearer of-a-proxy")
			if got := decode[totals](w, body).Totals; !maps.Equal(got, want) || resp.Header.Get("Cache-Control") != "public, max-age=2" {
				t.Errorf("%s: got %s, %v; want %v for any cache", query, body, resp.Header, want)
			}
		}
		for query, want := range map[string][]string{
			"ids=cat,dog":                           {"cat", "dog"},
			"ids=cat,dog&ticket=," + dog:            {"cat"},
			"ids=cat,dog&ticket=" + dog + "," + cat: {"cat", "dog"},
			"ids=cat%2Cdog&ticket=" + cat:           {"dog"},
			"ids=cat%2Cdog":                         {"cat,dog"},
		} {
			resp, body := g.get("GET", "/totals?"+query)
			if got := decode[struct{ Refused []string }](w, body).Refused; resp.StatusCode != 403 || !slices.Equal(got, want) {
				t.Errorf("%s: got %d %s, want a refusal of %q", query, resp.StatusCode, body, want)
			}
		}
		for _, path := range []string{"/totals?ids=cat", "/videos/cat/likes", "/videos/cat/badge.svg"} {
			resp, _ := g.get("GET", path, "Authorization", "Bearer "+key)
			if resp.StatusCode != 200 || resp.Header.Get("Cache-Control") != "private, no-store" {
				t.Errorf("%s with a key: got %d %v, want a private answer", path, resp.StatusCode, resp.Header)
			}
		}
		long := strings.Repeat("a", likes.MaxVideoID)
		query := strings.Repeat("&id="+strings.Repeat("%61", len(long))+"&ticket="+ticketFor(likes.VideoID(long), time.Hour), 200)
		if resp, body := g.get("GET", "/totals?"+query); resp.StatusCode != 200 {
			t.Errorf("the longest list: got %d %s", resp.StatusCode, body)
		}
	})
}

func TestStreamDropsExpiredVideos(t *testing.T) {
	inWorld(t, func(w *world) {
		g, _ := w.guardedGateway()
		defer g.stop()
		query := fmt.Sprintf("/stream?ids=cat,dog,owl&ticket=%s,%s,%s",
			ticketFor("cat", 5*time.Second), ticketFor("dog", 0), ticketFor("owl", 10*time.Second))
		counts, sums := g.follow("/videos/likes"+query), g.follow("/totals"+query)
		defer counts.close()
		defer sums.close()
		counts.expect("retry: ", "event: feed_state")
		sums.expect("retry: ", "event: feed_state", "event: totals")
		time.Sleep(6 * time.Second)
		w.running("cat", 1, 1)
		owl := w.running("owl", 3, 3)
		time.Sleep(6 * time.Second)
		w.running("owl", 4, 4)
		dog := w.running("dog", 2, 2)
		time.Sleep(time.Second)
		expired := func(id string) string { return sse(`ticket_expired {"videos":["` + id + `"]}`) }
		counts.expect(expired("cat"), sse(liveEvent(owl)), expired("owl"), sse(liveEvent(dog)))
		sums.expect(expired("cat"), sse(`totals {"totals":{"owl":3}`), expired("owl"), sse(`totals {"totals":{"dog":2}`))
		if rooms := g.metric("likes_gateway_rooms", ""); rooms != 1 {
			t.Errorf("%v rooms, want that of dog", rooms)
		}
	})
}

func TestTicketsOfSocketIO(t *testing.T) {
	inWorld(t, func(w *world) {
		g, key := w.guardedGateway()
		defer g.stop()
		cat, dog := w.running("cat", 1, 1), w.running("dog", 2, 2)
		time.Sleep(patience)
		v := g.connect()
		defer v.leave()
		v.register("cat")
		if got := v.got(); len(got) != 1 || got[0].Name != "error_message" || !strings.Contains(string(got[0].Args[0]), `"refused":["cat"]`) {
			t.Errorf("without a ticket: got %s, want a refusal", got)
		}
		for kind, sees := range map[auth.Kind]bool{auth.OnlySee: true, auth.HeartsAndSee: true, auth.OnlyLike: false} {
			ticket, _ := tickets.Sign(kind, "dog", time.Time{})
			v.Emit("register_room", map[string][]string{"rooms": {"dog"}, "tickets": {ticket}})
			if sees {
				v.expect(liveEvent(dog))
			} else if got := v.got(); len(got) != 1 || !strings.Contains(string(got[0].Args[0]), `"refused":["dog"]`) {
				t.Errorf("with the letter %s: got %s, want a refusal", kind, got)
			}
		}
		register := func(lifeOfCat time.Duration) {
			v.Emit("register_room", map[string][]string{
				"rooms": {"cat", "dog"}, "tickets": {ticketFor("cat", lifeOfCat), ticketFor("dog", 0)}})
			v.expect(liveEvent(cat), liveEvent(dog))
		}
		register(8 * time.Second)
		register(time.Minute) // renews the ticket in time
		v.expect()
		time.Sleep(time.Minute)
		w.running("cat", 5, 5)
		dog = w.running("dog", 6, 6)
		v.expect(`ticket_expired {"videos":["cat"]}`, liveEvent(dog))

		options := g.options()
		options.Auth = map[string]string{"key": key + "x"}
		if _, err := sockettest.Connect(context.Background(), options); err == nil || !strings.Contains(err.Error(), "COUNTER_API_KEYS") {
			t.Errorf("with a wrong key: got %v", err)
		}
		options.Auth = map[string]string{"key": key}
		c, err := sockettest.Connect(context.Background(), options)
		if err != nil {
			t.Fatal(err)
		}
		owner := w.watch(c)
		defer owner.leave()
		owner.register("dog")
		owner.expect(liveEvent(dog))
	})
}
