package server_test

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
)

// The fake clock begins at 2000-01-01T00:00:00Z.
func TestHoursDaysAndAllTime(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		midnight := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
		w.finalEnding(midnight.Add(-330*time.Minute), 2, "cat", 3, 3) // the last window of a day in India
		w.finalEnding(midnight.Add(-320*time.Minute), 2, "cat", 5, 8)
		time.Sleep(2 * pane)
		w.final(0, "cat", 7, 15)
		w.running("cat", 0, 15)
		w.running("imported", 0, 1000)
		g := w.gateway(func(c *server.Config) { c.HistoryBytes = 1 << 20 })
		defer g.stop()
		const history, sum, trending = "/videos/cat/likes/history?", "/videos/cat/likes/sum?", "/videos/trending?"
		india := `"counts":[{"count":3,"start":"1999-12-30T18:30:00Z","end":"1999-12-31T18:30:00Z","late":1,"total":3},` +
			`{"count":12,"start":"1999-12-31T18:30:00Z","end":"2000-01-01T18:30:00Z","late":2,"total":15}]`
		for path, want := range map[string]string{
			history + "window=1d":                                                   `"counts":[{"count":8,"start":"1999-12-31T00:00:00Z","end":"2000-01-01T00:00:00Z","late":2,"total":8},{"count":7,`,
			history + "window=1d&tz=Asia/Kolkata":                                   india,
			history + "window=day&tz=asia%2Fkolkata":                                india,
			history + "window=24h&tz=+05:30":                                        india,
			history + "window=1d&tz=UTC%2B0530":                                     india,
			history + "window=1h&format=csv":                                        "1999-12-31T18:00:00Z,1999-12-31T19:00:00Z,8,2,8,0\n2000-01-01T00:00:00Z,2000-01-01T01:00:00Z,7,",
			history + "window=1d&tz=America/New_York&from=1999-10-31&to=1999-11-01": `"from":"1999-10-31T04:00:00Z","to":"1999-11-01T05:00:00Z"`,
			history + "window=1d&tz=+14&from=1970-01-01&to=1970-01-03":              `"from":"1970-01-01T00:00:00Z"`,
			history + "window=1d&tz=EST":                                            "tz: expected a time zone",
			history + "window=1d&tz=Europe/Atlantis":                                "tz: expected a time zone",
			history + "window=1d&timezone=UTC":                                      "'timezone'",
			history + "window=1h&from=1999-01-01":                                   "more than 1500 windows",
			sum:                                                                     `"complete_since":"1970-01-01T00:00:00Z","likes":15,"unlikes":0,"late":3,`,
			sum + "from=2000-01-01&to=2200-01-01&tz=Asia/Kolkata":                   `"from":"1999-12-31T18:30:00Z","to":"2199-12-31T18:30:00Z","complete_since":"1970-01-01T00:00:00Z","likes":12,`,
			sum + "from=2000-01-01T00:01:10Z&to=2000-01-01T00:01:20Z":               `"from":"2000-01-01T00:01:00Z","to":"2000-01-01T00:02:00Z","complete_since":"1970-01-01T00:00:00Z","likes":7,`,
			sum + "from=2001-01-01":                                                 "must be before",
			trending + "window=1h":                                                  `"end":"2000-01-01T01:00:00Z","complete_since":"1970-01-01T00:00:00Z","videos":[{"id":"cat","count":7,"total":15}]`,
			trending + "window=1d&tz=Asia/Kolkata&of=last":                          `"videos":[{"id":"cat","count":3,"total":15}]`,
			trending + "window=7d":                                                  `"start":"1999-12-26T00:00:00Z","end":"2000-01-02T00:00:00Z","complete_since":"1970-01-01T00:00:00Z","videos":[{"id":"cat","count":15,"total":15}]`,
			trending + "window=all":                                                 `"videos":[{"id":"imported","count":1000,"total":1000},{"id":"cat","count":15,"total":15}]`,
			trending + "window=all&of=last":                                         "nothing comes before all time",

			trending + "window=30d": `"start":"1999-12-03T00:00:00Z","end":"2000-01-02T00:00:00Z"`,
		} {
			resp, body := g.get("GET", path)
			if got := resp.Header.Get("Warning") + body; !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", path, got, want)
			}
		}
		for window, want := range map[string]string{
			"24h": "since midnight", "24+hours": "since midnight", "60m": "this hour", "168h": "six days", "720h": "29 days",
			"1d": "", "day": "", "7+days": "", "1h": "", "5m": "", "all": "",
		} {
			resp, body := g.get("GET", trending+"window="+window)
			if (resp.StatusCode == 200) != (want == "") || !strings.Contains(body, want) {
				t.Errorf("window=%s: got %d %s, want a refusal only with %q", window, resp.StatusCode, body, want)
			}
		}
		s := g.follow(trending[:len(trending)-1] + "/stream?window=1d&tz=Asia/Kolkata")
		event := `event: trending` + "\n" + `data: {"window":"1d","start":"1999-12-31T18:30:00Z","end":"2000-01-01T18:30:00Z",` +
			`"complete_since":"1970-01-01T00:00:00Z","videos":[`
		s.expect("retry: ", "event: feed_state", event+`{"id":"cat","count":12,`)
		w.final(0, "dog", 21, 21)
		time.Sleep(time.Second)
		s.expect(event + `{"id":"dog","count":21,`)
		odd := w.gateway(func(c *server.Config) { c.HistoryBytes, c.Pane = 1<<20, 7*time.Second })
		defer odd.stop()
		if resp, body := odd.get("GET", trending+"window=1d"); resp.StatusCode != 404 || !strings.Contains(body, "COUNTER_PANE") {
			t.Errorf("with panes of 7s: got %d %s, want 404 with the setting's name", resp.StatusCode, body)
		}
	})
}

func TestSiteIsAListing(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		end := time.Date(1999, 12, 31, 12, 0, 0, 0, time.UTC)
		w.finalEnding(end, 2, "cat", 3, 30)
		w.finalEnding(end, 2, "dog", 5, 50)
		key, entry, _ := auth.NewReadOnlyKey("owner")
		g := w.gateway(func(c *server.Config) {
			c.HistoryBytes, c.Listings, c.Auth.ServerKeys = 1<<20, auth.Private, []string{entry}
		})
		defer g.stop()
		for path, want := range map[string]string{
			"history?window=1d&tz=-01": `[{"count":8,"start":"1999-12-31T01:00:00Z",` +
				`"end":"2000-01-01T01:00:00Z","late":2}]`,
			"history?window=10min&from=1999-12-31&format=csv": "start,end,count,late,unlikes\n" +
				"1999-12-31T11:50:00Z,1999-12-31T12:00:00Z,8,2,0\n",
			"history?since=1999-12-31": "this route takes",
			"sum":                      `"likes":8,"unlikes":0,"late":2,`,
			"sum?to=1999-12-31":        `"likes":0,`,
			"sum?ids=cat":              "no parameter 'ids'",
		} {
			resp, body := g.get("GET", "/likes/"+path, "Authorization", "Bearer "+key)
			if !strings.Contains(body, want) || !strings.Contains(resp.Header.Get("Cache-Control"), "no-store") {
				t.Errorf("%s: got %v %s, want a private %s", path, resp.Header, body, want)
			}
			if resp, _ := g.get("GET", "/likes/"+path); resp.StatusCode != 401 {
				t.Errorf("%s without a key: got %d, want 401", path, resp.StatusCode)
			}
		}
		if resp, body := g.get("GET", "/videos//likes/sum"); resp.StatusCode != 400 {
			t.Errorf("an empty id: got %d %s, want 400", resp.StatusCode, body)
		}
	})
}
