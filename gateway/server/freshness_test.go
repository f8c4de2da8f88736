package server_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/reference/conform"
	"distributed-counter/internal/testing/sockettest"
)

// Each client gets feed_state when it connects, and again after each change.
func TestFeedStateComesAtOnceAndOnChange(t *testing.T) {
	inWorld(t, func(w *world) {
		w.cut(true)
		g := w.gateway(nil)
		defer g.stop()
		time.Sleep(time.Minute)
		v := g.connect()
		defer v.leave()
		time.Sleep(patience)
		states := v.takeStates()
		if len(states) != 1 || !strings.Contains(states[0], `"stale":true`) || !strings.Contains(states[0], `"reason":"kafka"`) {
			t.Errorf("connected without Kafka: feed_state %q, want one stale state with the reason kafka", states)
		}
		w.cut(false)
		w.create()
		time.Sleep(time.Minute)
		states = v.takeStates()
		if len(states) == 0 || !strings.Contains(states[len(states)-1], `"stale":false`) {
			t.Errorf("after Kafka has started: feed_state %q, want the last state to be fresh", states)
		}
	})
}

// A client that requests the state gets the same payload that feed_state would carry at
// that instant.
func TestFeedStateOnRequest(t *testing.T) {
	document, err := conform.New(reference.Events())
	if err != nil {
		t.Fatal(err)
	}
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		for _, want := range []string{`"stale":false`, `"reason":"kafka"`} {
			time.Sleep(2 * patience)
			synctest.Wait() // as_of advances at this very instant
			c, err := sockettest.Connect(context.Background(), g.options())
			if err != nil {
				t.Fatal(err)
			}
			event, err := c.ReadText()
			state := strings.TrimSuffix(strings.TrimPrefix(event, `42["feed_state",`), "]")
			err = errors.Join(err, c.SendText(`427["get_feed_state"]`))
			got, failed := c.ReadText()
			err = errors.Join(err, failed, document.Check(state, "components", "messages", "feed_state", "payload"))
			if err != nil || got != "437["+state+"]" || !strings.Contains(got, want) {
				t.Errorf("got %s and error %v, want the acknowledgement %s, with %s", got, err, state, want)
			}
			c.Close()
			w.cut(true)
			w.cluster.Close()
		}
	})
}

// The headers of a response show how fresh its counts are, whether the response is JSON, CSV or a badge.
func TestFreshnessInHeaders(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.HistoryBytes, c.Origins = 1<<20, []string{"*"} })
		defer g.stop()
		w.running("cat", 5, 45)
		time.Sleep(time.Second)
		paths := []string{"/videos/cat/likes", "/videos/likes?ids=cat", "/videos/trending", "/videos/cat/likes/history",
			"/videos/cat/likes/history?format=csv", "/videos/cat/badge.svg"}
		for _, stale := range []string{"false", "true"} {
			for _, path := range paths {
				resp, body := g.get("GET", path, "Origin", "https://good.example")
				asOf := resp.Header.Get("Counts-As-Of")
				at, err := time.Parse(time.RFC3339, asOf)
				fits := (time.Since(at) > patience) == (stale == "true")
				if strings.Contains(path, "history") {
					fits = asOf == "1999-12-31T23:59:00.000Z" // the next minute is still within its grace
				}
				if err != nil || resp.Header.Get("Counts-Stale") != stale || !fits {
					t.Errorf("%s: got %v, want Counts-Stale: %s and a fitting Counts-As-Of", path, resp.Header, stale)
				}
				if members := `"as_of":"` + asOf + `","stale":` + stale + "}"; body[0] == '{' && !strings.HasSuffix(body, members) {
					t.Errorf("%s: got %s, want %s as in the headers", path, body, members)
				}
				if exposed := resp.Header.Get("Access-Control-Expose-Headers"); exposed != "ETag, Retry-After, Counts-As-Of, Counts-Stale, Warning" {
					t.Errorf("%s: pages may read the headers %q, want ETag, Retry-After, Counts-* and Warning", path, exposed)
				}
				if got := resp.Header.Get("Timing-Allow-Origin"); got != resp.Header.Get("Access-Control-Allow-Origin") {
					t.Errorf("%s: Timing-Allow-Origin is %q, want the page's origin", path, got)
				}
				again, _ := g.get("GET", path, "If-None-Match", resp.Header.Get("ETag"))
				if again.StatusCode != 304 || again.Header.Get("Counts-Stale") != stale {
					t.Errorf("%s with If-None-Match: got %d %v, want 304 with Counts-Stale: %s",
						path, again.StatusCode, again.Header, stale)
				}
			}
			w.cut(true)
			w.cluster.Close()
			time.Sleep(2 * patience)
		}
	})
}
