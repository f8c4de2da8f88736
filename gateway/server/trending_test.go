package server_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// With "of=last", the ranking covers the last closed window, so it is not empty when a new window
// has just begun.
func TestTrendingOfTheLastWindow(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		w.running("cat", 5, 45)
		time.Sleep(time.Until(time.Now().Truncate(pane).Add(pane)))
		start := time.Now().UTC()
		format := func(at time.Time) string { return at.Format(time.RFC3339) }
		last := fmt.Sprintf(`"start":%q,"end":%q,"videos":[{"id":"cat","count":5,"total":45}]`, format(start.Add(-pane)), format(start))
		now := fmt.Sprintf(`"start":%q,"end":%q,"videos":[]`, format(start), format(start.Add(pane)))
		for query, want := range map[string]string{
			"":         `{"window":"1min",` + now + `,"as_of":`,
			"?of=now":  `{"window":"1min",` + now + `,"as_of":`,
			"?of=last": `{"window":"1min",` + last + `,"as_of":`,
			"?of=both": `{"window":"1min","last":{` + last + `},"now":{` + now + `},"as_of":`,
			"?of=next": `{"type":"about:blank","title":"Bad Request","status":400,"detail":"of: expected last, now or both"}`,
		} {
			if _, body := g.get("GET", "/videos/trending"+query); !strings.HasPrefix(body, want) {
				t.Errorf("%q: got %s, want %s…", query, body, want)
			}
		}
	})
}
