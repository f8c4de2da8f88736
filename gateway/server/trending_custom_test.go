package server_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
)

// withSections starts a gateway that has a year of a few videos. The fake clock begins at 2000-01-01T00:00:00Z.
func withSections(w *world) *replica {
	w.create()
	june := time.Date(1999, 6, 1, 0, 0, 0, 0, time.UTC)
	w.finalEnding(june, 2, "food/pie", 3, 3) // May in UTC, and June in Berlin
	w.finalEnding(june.AddDate(0, 0, 9), 2, "food/pie", 2, 5)
	w.finalEnding(june.AddDate(0, 0, 9), 2, "food/éclair", 4, 4)
	w.finalEnding(june.AddDate(0, 0, 9), 2, "foodie", 9, 9)
	time.Sleep(2 * pane)
	w.final(0, "food/pie", 7, 12)
	w.final(0, "news:1", 8, 8)
	w.running("food/pie", 0, 12)
	w.running("food/imported", 0, 1000)
	w.running("foodie", 0, 9)
	return w.gateway(func(c *server.Config) { c.HistoryBytes = 1 << 20 })
}

func TestRankingsWithDatesOrPrefix(t *testing.T) {
	inWorld(t, func(w *world) {
		g := withSections(w)
		defer g.stop()
		const june = "from=1999-06-01&to=1999-07-01"
		for query, want := range map[string]string{
			june:                                            "[{foodie 9} {food/éclair 4} {food/pie 2}]",
			june + "&window=all":                            "[{foodie 9} {food/éclair 4} {food/pie 2}]",
			june + "&of=now&limit=1":                        "[{foodie 9}]",
			june + "&prefix=food%2F":                        "[{food/éclair 4} {food/pie 2}]",
			june + "&prefix=Food/":                          "[]",
			june + "&tz=Europe/Berlin":                      "[{foodie 9} {food/pie 5} {food/éclair 4}]",
			"from=&to=1999-06-01":                           "[{food/pie 3}]",
			"from=1999-07-01&to=":                           "[{news:1 8} {food/pie 7}]",
			"from=2100-01-01&to=2200-01-01":                 "[]",
			"window=1h&prefix=news:":                        "[{news:1 8}]",
			"window=30d&prefix=food/":                       "[{food/pie 7}]",
			"window=1d&of=last&prefix=food/":                "[]",
			june + "&id=food/pie&id=foodie&id=news:1":       "[{foodie 9} {food/pie 2}]",
			"window=1d&id=food/pie&id=foodie":               "[{food/pie 7}]",
			"window=all&id=foodie&id=food/imported&id=none": "[{food/imported 1000} {foodie 9}]",
			"window=all&id=":                                "[]",
			"window=all&prefix=food/":                       "[{food/imported 1000} {food/pie 12}]",
		} {
			resp, body := g.get("GET", "/videos/trending?"+query)
			type video struct {
				ID    string
				Count int
			}
			got := fmt.Sprint(decode[struct{ Videos []video }](w, body).Videos)
			if resp.Header.Get("Warning") != "" {
				got += " warned"
			}
			if resp.StatusCode != 200 || got != want {
				t.Errorf("%s: got %d %s, want %s", query, resp.StatusCode, got, want)
			}
		}
		for query, cause := range map[string]string{
			"prefix=food/":                 "shorter than an hour",
			"prefix=food/&window=10min":    "shorter than an hour",
			"window=all&prefix=food":       "separators",
			"window=all&prefix=food-":      "separators",
			"window=all&prefix=%01/":       "prefix: ",
			"window=all&prefix=a/&of=last": "of: ",
			june + "&of=both":              "of: ",
			june + "&window=1d":            "window: has no effect",
			"window=1d&since=1999-01-01":   "this route takes",
			"from=yesterday":               "from: ",
			"from=2001-01-01":              "must be before",
		} {
			for _, path := range []string{"/videos/trending?", "/videos/trending/stream?"} {
				if resp, body := g.get("GET", path+query); resp.StatusCode != 400 || !strings.Contains(body, cause) {
					t.Errorf("%s: got %d %s, want 400 with %q", path+query, resp.StatusCode, body, cause)
				}
			}
		}
		_, plain := g.get("GET", "/videos/trending?of=both")
		if _, body := g.get("GET", "/videos/trending?of=both&from=&to=&prefix="); body != plain {
			t.Errorf("with empty parameters: got %s, want %s", body, plain)
		}
	})
}

func TestRankingRefusesWhatIsNoDate(t *testing.T) {
	inWorld(t, func(w *world) {
		g := withSections(w)
		defer g.stop()
		const path = "/videos/trending?"
		for _, date := range []string{
			"from=1999-13-01", "from=1.6.1999", "from=%221999-06-01%22", "from=928195200", "from=-7d", "from=now-7d",
			"from=last+week", "from=June", "to=Monday", "from=Tue+Jun+01+1999+00:00:00+GMT", "from=Invalid+Date",
			"from=1999-06-01&to=tomorow", "from=newsletter", "to=undefined",
		} {
			if resp, body := g.get("GET", path+date); resp.StatusCode != 400 {
				t.Errorf("%s: got %d %s, want 400", date, resp.StatusCode, body)
			}
		}
	})
}

func TestDatesMayRepeatAWindow(t *testing.T) {
	inWorld(t, func(w *world) {
		g := withSections(w)
		defer g.stop()
		for query, served := range map[string]bool{
			"of=both&from=2000-01-01":               true,
			"of=both&from=1999-12-31&to=2000-01-02": true,
			"of=last&from=1999-12-31&to=2000-01-01": true,
			"of=last&from=2000-01-01":               false,
			"of=both&from=1999-12-30":               false,
		} {
			of, _, _ := strings.Cut(query, "&")
			_, plain := g.get("GET", "/videos/trending?window=1d&"+of)
			resp, body := g.get("GET", "/videos/trending?window=1d&"+query)
			if served && body != plain {
				t.Errorf("%s: got %s, want %s", query, body, plain)
			} else if !served && resp.StatusCode != 400 {
				t.Errorf("%s: got %d, want 400", query, resp.StatusCode)
			}
		}
	})
}

func TestStreamsWithDatesOrPrefix(t *testing.T) {
	inWorld(t, func(w *world) {
		g := withSections(w)
		defer g.stop()
		const path = "/videos/trending/stream?window=all&"
		past := g.follow(path + "prefix=food/&from=1999-01-01&to=2000-01-01")
		open := g.follow(path + "prefix=food/&from=1999-01-01")
		news := g.follow(path + "prefix=news:&from=1999-01-01")
		totals := g.follow(path + "prefix=food/")
		past.expect("retry: ", "event: feed_state", "event: trending\n"+
			`data: {"window":"all","prefix":"food/","from":"1999-01-01T00:00:00Z","to":"2000-01-01T00:00:00Z","start":`)
		time.Sleep(3 * pane)
		w.final(0, "food/soup", 2, 2)
		time.Sleep(patience)
		w.running("food/soup", 0, 2)
		time.Sleep(patience)
		got := [...]bool{past.shows("food/soup"), open.shows("food/soup"), news.shows("food/soup"), totals.shows("food/soup")}
		if want := [...]bool{false, true, false, true}; got != want {
			t.Errorf("the streams past, open, news and totals show the new video: %v, want %v", got, want)
		}
	})
}

func TestPrivateSectionsWithoutHistory(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		key, entry, _ := auth.NewReadOnlyKey("owner")
		g := w.gateway(func(c *server.Config) {
			c.Listings = auth.Private
			c.Auth.ServerKeys = []string{entry}
		})
		defer g.stop()
		for query, want := range map[string]int{"window=all&prefix=a/": 200, "window=1d&prefix=a/": 404, "to=1999-01-01": 404} {
			with, _ := g.get("GET", "/videos/trending?"+query, "Authorization", "Bearer "+key)
			without, _ := g.get("GET", "/videos/trending?"+query)
			if with.StatusCode != want || without.StatusCode != 401 {
				t.Errorf("%s: got %d, and %d without a key, want %d and 401", query, with.StatusCode, without.StatusCode, want)
			}
		}
	})
}

func TestCustomRankingsDoNotDelayOthers(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		store.cost.Store(int64(40 * time.Second)) // one scan spends the budget of several minutes
		for i := range 100 {
			g.follow(fmt.Sprintf("/videos/trending/stream?window=1d&prefix=%d/", i), "Client", "192.0.2.1")
		}
		store.cost.Store(0)
		resp, body := g.get("GET", "/videos/trending?from=1999-01-01", "Client", "192.0.2.1")
		if resp.StatusCode != 429 || resp.Header.Get("Retry-After") == "" {
			t.Errorf("one more custom ranking: got %d %s, want 429 with Retry-After", resp.StatusCode, body)
		}
		if _, body := g.get("GET", "/videos/trending?window=1d", "Client", "192.0.2.1"); !strings.Contains(body, `"cat"`) {
			t.Errorf("today's ranking: got %s, want the cat", body)
		}
		var stopping sync.WaitGroup
		defer stopping.Wait()
		stopping.Go(func() {
			time.Sleep(time.Second)
			g.stop()
		})
		if resp, _ := g.get("GET", "/videos/trending?from=1999-01-01", "Client", "192.0.2.2"); resp.StatusCode != 503 {
			t.Errorf("a request that waits while the gateway stops: got %d, want 503", resp.StatusCode)
		}
	})
}

func TestPastRankingIsScannedOnlyAfterAChange(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		june := time.Date(1999, 6, 15, 0, 0, 0, 0, time.UTC)
		expect := func(first string, scanned bool) {
			t.Helper()
			time.Sleep(2 * pane)
			before := store.scans.Load()
			_, body := g.get("GET", "/videos/trending?from=1999-06-01&to=1999-07-01")
			scans := store.scans.Load() - before
			if !strings.Contains(body, `[{"id":"`+first) || !strings.Contains(body, `"stale":false`) || (scans > 0) != scanned {
				t.Errorf("got %s after %d scans, want a fresh ranking with %s first, scanned: %t", body, scans, first, scanned)
			}
		}
		w.finalEnding(june, 2, "owl", 2, 2)
		expect("owl", true)
		w.final(0, "dog", 9, 9)
		expect("owl", false)
		w.finalEnding(june, 2, "cow", 3, 3)
		expect("cow", true)
	})
}
