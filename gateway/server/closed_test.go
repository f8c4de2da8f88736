package server_test

import (
	"strings"
	"testing"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/settings"
)

// Without keys and tokens, a gateway serves and offers viewers' likes only while COUNTER_ANONYMOUS is open.
func TestAnonymousClosesUncheckedViewers(t *testing.T) {
	for anonymous, open := range map[string]bool{"open": true, "single": false, "off": false} {
		s, _, err := settings.Load([]string{"MODE=dev", "COUNTER_ANONYMOUS=" + anonymous})
		if err != nil {
			t.Fatal(err)
		}
		inWorld(t, func(w *world) {
			w.create()
			g := w.gateway(func(c *server.Config) { c.Auth, c.Viewers = s.Auth(nil), s.Pairs() })
			defer g.stop()
			if resp, body := g.get("GET", "/viewers/ann/likes"); (resp.StatusCode != 401) != open {
				t.Errorf("%s: %d %s, want 401: %t", anonymous, resp.StatusCode, body, !open)
			}
			for path, offer := range map[string]string{
				"/config.json": `"viewers"`, "/docs": "/viewers/{viewer}", "/docs/openapi.json": `"/viewers/`,
				"/docs/openapi-api.json": `"/viewers/`, "/docs/openapi-gateway.json": `"/viewers/`,
			} {
				if _, body := g.get("GET", path); strings.Contains(body, offer) != open {
					t.Errorf("%s: %s has %s: %t, want %t", anonymous, path, offer, !open, open)
				}
			}
		})
	}
}
