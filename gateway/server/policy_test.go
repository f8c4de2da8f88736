package server_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/fstest"

	"distributed-counter/gateway/server"
)

// The page may use its own files, the API, and this gateway under the host name in the request. Other sites may
// not show the page in a frame.
func TestPagePolicy(t *testing.T) {
	page := fstest.MapFS{"index.html": {Data: []byte("<!doctype html>")}, "icon.svg": {Data: []byte("<svg/>")}}
	inWorld(t, func(w *world) {
		for _, tc := range []struct{ api, host, want string }{
			{"", "gateway", "connect-src 'self' ws://gateway wss://gateway http://gateway:3000;"},
			{"", "[::1]:8000", "connect-src 'self' ws: wss: http:;"},
			{"https://api.example/prod", "gateway:8000", "connect-src 'self' ws://gateway:8000 wss://gateway:8000 https://api.example;"},
			{"", "x;script-src", "connect-src 'self';"}, // this host must not be copied into the policy
		} {
			g := w.gateway(func(c *server.Config) { c.Page, c.APIURL = page, tc.api })
			for _, path := range []string{"/", "/icon.svg"} {
				resp, _ := g.get("GET", path, "Host", tc.host)
				policy := resp.Header.Get("Content-Security-Policy")
				if resp.StatusCode != http.StatusOK || !strings.Contains(policy, tc.want) || strings.Contains(policy, "unsafe") {
					t.Errorf("%s of %s: %d with policy %q, want %q in it", path, tc.host, resp.StatusCode, policy, tc.want)
				}
				for _, part := range []string{"default-src 'none'", "script-src 'self'", "frame-ancestors 'self'", "base-uri 'none'", "img-src 'self' http: https:;"} {
					if !strings.Contains(policy, part) {
						t.Errorf("%s of %s: policy %q, want %q in it", path, tc.host, policy, part)
					}
				}
				if h := resp.Header; h.Get("Referrer-Policy") != "same-origin" || h.Get("X-Content-Type-Options") != "nosniff" {
					t.Errorf("%s of %s: Referrer-Policy %q, X-Content-Type-Options %q, want same-origin and nosniff", path, tc.host, h.Get("Referrer-Policy"), h.Get("X-Content-Type-Options"))
				}
			}
			g.stop()
		}
	})
}
