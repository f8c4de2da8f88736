package api_test

import (
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
)

var testTokens = auth.Config{Issuer: "https://login.example", Audience: "likes", Secret: strings.Repeat("s", 32)}

// credentials returns a configuration, and the headers Authorization of a server and a viewer that it accepts.
func credentials(t testing.TB) (cfg auth.Config, server, viewer string) {
	key, entry, _ := auth.NewServerKey("shop")
	cfg = testTokens
	cfg.ServerKeys = []string{entry}
	token, err := cfg.Sign("ann", time.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return cfg, "Bearer " + key, "Bearer " + token
}

var writes = [3][3]string{{"POST", "/videos/cat/likes"}, {"DELETE", "/videos/cat/likes"}, {"POST", "/likes", `{"likes":[{"video":"cat"}]}`}}

// expectWrites sends a like, an unlike and a batch, and returns how many of them should be stored.
func (w *world) expectWrites(want [3]int, headers ...string) (accepted int) {
	w.t.Helper()
	for i, write := range writes {
		got := serve(w.api, request(write[0], write[1], write[2], headers...))
		if got.Code != want[i] || (got.Code == 401) != (got.Header().Get("WWW-Authenticate") != "") ||
			(got.Code == 429) != (got.Header().Get("Retry-After") != "") {
			w.t.Errorf("%s %s with %.40q: %d %v %s, want %d", write[0], write[1], headers, got.Code, got.Header(), got.Body, want[i])
		}
		if want[i] == 200 {
			accepted++
		}
	}
	return accepted
}

func each(status int) [3]int { return [3]int{status, status, status} }

func TestWhoMayWrite(t *testing.T) {
	for mode, want := range map[auth.Anonymous]struct{ anonymous, viewer [3]int }{
		auth.Open:   {each(200), each(200)},
		auth.Single: {[3]int{200, 401, 401}, [3]int{200, 403, 403}},
		auth.Off:    {each(401), each(403)},
	} {
		synctest.Test(t, func(t *testing.T) {
			cfg, server, viewer := credentials(t)
			w := newWorld(t, func(c *api.Config) {
				c.Auth = cfg
				c.Auth.Anonymous = mode
			})
			kafka := w.start(topic)
			n := w.expectWrites(want.anonymous) + w.expectWrites(want.viewer, "Authorization", viewer) +
				w.expectWrites(each(200), "Authorization", server) + w.expectWrites(each(401), "Authorization", server+"x")
			if stored(kafka) != n {
				t.Errorf("%s: %d likes are stored, want %d", mode, stored(kafka), n)
			}
			for header, want := range map[string]string{"": `{"anonymous":true}`, server: `{"server":"shop"}`,
				viewer: `{"viewer":"ann"}`, "Bearer x": `"status":401`} {
				got := serve(w.api, request("GET", "/dev/whoami", "", "Authorization", header))
				if !strings.Contains(got.Body.String(), want) || got.Header().Get("Cache-Control") != "private, no-store" {
					t.Errorf("whoami: %v %s, want a private %s", got.Header(), got.Body, want)
				}
			}
		})
	}
}

func TestWritesOfOrigins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Origins = []string{"https://*.shop.example"} })
		kafka := w.start(topic)
		const site = "http://site.example"
		n := w.expectWrites(each(200), "Origin", "https://www.shop.example") +
			w.expectWrites(each(200), "Origin", "http://example.com:8000") + // the API's own host
			w.expectWrites(each(403), "Origin", "null") +
			w.expectWrites(each(403), "Origin", site, "Idempotency-Key", "k") +
			w.expectWrites(each(200), "Origin", site, "Sec-Fetch-Site", "same-origin") +
			w.expectWrites(each(403), "Origin", site, "Sec-Fetch-Site", "same-site", "X-Forwarded-For", "192.0.2.1") +
			w.expectWrites(each(200), "Origin", site, "X-Forwarded-Host", "site.example") +
			w.expectWrites(each(403), "Origin", site, "X-Forwarded-Host", "api.example", "X-Forwarded-For", "192.0.2.1") +
			w.expectWrites([3]int{403, 200, 403}, "Origin", site, "X-Forwarded-For", "192.0.2.1") +
			w.expectWrites([3]int{200, 200, 400}, "Origin", site, "X-Forwarded-For", "192.0.2.1", "Idempotency-Key", "k")
		if stored(kafka) != n {
			t.Errorf("%d likes are stored, want %d", stored(kafka), n)
		}
	})
}

func TestRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, server, viewer := credentials(t)
		const from = "X-Forwarded-For"
		w := newWorld(t, func(c *api.Config) {
			c.Auth, c.Rate, c.AddressHeader = cfg, 3, from
			c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
		})
		w.start(topic)
		w.expectWrites(each(200), "Authorization", server) // opens the connection
		for range 10 {
			w.expectWrites(each(200), from, "192.0.2.1")
		}
		w.expectWrites(each(429), from, "192.0.2.2, 192.0.2.1")
		w.expectWrites(each(429), from, "192.0.2.2, 192.0.2.1, 10.0.0.1")
		w.expectWrites(each(429), from, "192.0.2.1", "Authorization", viewer)
		w.expectWrites(each(200), from, "192.0.2.1", "Authorization", server)
		w.expectWrites(each(200), from, "192.0.2.2")
		time.Sleep(time.Second)
		w.expectWrites(each(200), from, "192.0.2.1")
	})
}
