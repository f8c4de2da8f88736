package server_test

import (
	"strings"
	"testing"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
)

func TestWhoami(t *testing.T) {
	inWorld(t, func(w *world) {
		key, entry, _ := auth.NewServerKey("shop")
		g := w.gateway(func(c *server.Config) { c.Auth.ServerKeys = []string{entry} })
		defer g.stop()
		for header, want := range map[string]string{"": `{"anonymous":true}`, "Bearer " + key: `{"server":"shop"}`, "Bearer x": `"status":401`} {
			resp, body := g.get("GET", "/whoami", "Authorization", header)
			if !strings.Contains(body, want) || resp.Header.Get("Cache-Control") != "private, no-store" ||
				(resp.StatusCode == 401) != (resp.Header.Get("WWW-Authenticate") != "") {
				t.Errorf("got %d %v %s, want a private %s", resp.StatusCode, resp.Header, body, want)
			}
		}
		if resp, body := g.get("GET", "/videos/cat/likes", "Authorization", "Bearer x"); resp.StatusCode == 401 {
			t.Errorf("counts are not public: %s", body)
		}
	})
}

func TestSubdomainsAsOrigins(t *testing.T) {
	inWorld(t, func(w *world) {
		g := w.gateway(func(c *server.Config) { c.Origins = []string{"https://*.shop.example"} })
		defer g.stop()
		for _, path := range []string{"/whoami", "/socket.io/?EIO=4&transport=polling"} {
			for origin, want := range map[string]string{"https://www.shop.example": "authorization", "https://shop.example": ""} {
				resp, _ := g.get("OPTIONS", path, "Origin", origin,
					"Access-Control-Request-Method", "GET", "Access-Control-Request-Headers", "authorization")
				if got := resp.Header.Get("Access-Control-Allow-Headers"); got != want {
					t.Errorf("%s from %s: allowed headers %q, want %q", path, origin, got, want)
				}
			}
		}
	})
}
