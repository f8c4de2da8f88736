package server_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/fstest"

	"distributed-counter/gateway/server"
)

// If Config.Generator is set, the gateway serves the like generator, and the page
// links to it. Otherwise the generator's paths are answered with 404.
func TestGeneratorIsOptional(t *testing.T) {
	page := fstest.MapFS{"index.html": {Data: []byte("<p>list</p>")}, "generate.html": {Data: []byte("<p>generator</p>")}}
	inWorld(t, func(w *world) {
		for generator, want := range map[bool]int{false: http.StatusNotFound, true: http.StatusOK} {
			g := w.gateway(func(c *server.Config) { c.Page, c.Generator = page, generator })
			for _, path := range []string{"/generate", "/generate.html"} {
				if resp, body := g.get("GET", path); resp.StatusCode != want {
					t.Errorf("%s with Generator %v: %d %s, want %d", path, generator, resp.StatusCode, body, want)
				}
			}
			if _, config := g.get("GET", "/config.json"); strings.Contains(config, `"generator":true`) != generator {
				t.Errorf("with Generator %v, the page gets the config %s", generator, config)
			}
			g.stop()
		}
	})
}
