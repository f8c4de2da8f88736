package server_test

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
)

// A video's history is served as JSON and as CSV.
func TestHistory(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		first := w.final(0, "a/b", 3, 3)
		time.Sleep(2 * pane)
		last := w.final(0, "a/b", 5, 8)
		w.final(1, "a/b", 8, 8)
		w.final(0, "dog", 1, 1)
		g := w.gateway(func(c *server.Config) { c.HistoryBytes = 1 << 20 })
		defer g.stop()
		at := func(t time.Time) string { return t.Format(time.RFC3339) }
		now := time.Now().UTC()
		end := now.Truncate(pane).Add(pane)
		counts := `"counts":[{"count":3,"start":"` + at(first.Start) + `","end":"` + at(first.End) + `","late":1,"total":3},` +
			`{"count":5,"start":"` + at(last.Start) + `","end":"` + at(last.End) + `","late":1,"total":8}]`
		table := "start,end,count,late,total,unlikes\n" + at(first.Start) + "," + at(first.End) + ",3,1,3,0\n" + at(last.Start) + "," + at(last.End) + ",5,1,8,0\n"
		period := "?from=" + at(first.End) + "&to=" + at(last.End)
		for _, tc := range []struct{ name, query, accept, kind, want string }{
			{"defaults", "", "", "application/json", `{"id":"a/b","window":"1min","from":"` + at(end.Add(-61*pane)) + `","to":"` + at(end) +
				`","complete_since":"1970-01-01T00:00:00Z",` + counts + `,"as_of":"`},
			{"a period", period, "", "application/json", `{"id":"a/b","window":"1min","from":"` + at(first.End) + `","to":"` + at(last.End) +
				`","complete_since":"1970-01-01T00:00:00Z","counts":[{"count":5,`},
			{"windows of 5 minutes", "?window=5min", "*/*", "application/json", `{"id":"a/b","window":"5min",`},
			{"the query asks for CSV", "?format=csv", "application/json", "text/csv", table},
			{"the Accept header asks for CSV", "", "text/csv;q=1, */*", "text/csv", table},
			{"the query asks for JSON", "?format=json", "text/csv", "application/json", `{"id":"a/b",`},
			{"a browser", "", "text/html,application/xml;q=0.9,*/*;q=0.8", "application/json", `{"id":"a/b",`},
		} {
			resp, body := g.get("GET", "/videos/a%2Fb/likes/history"+tc.query, "Accept", tc.accept)
			if kind := resp.Header.Get("Content-Type"); resp.StatusCode != 200 || !strings.HasPrefix(kind, tc.kind) || !strings.HasPrefix(body, tc.want) {
				t.Errorf("%s: got %d %s\n%s\nwant %s\n%s", tc.name, resp.StatusCode, kind, body, tc.kind, tc.want)
			}
		}
		for _, tc := range []struct{ query, want string }{
			{"?window=2min", "window: expected 1min, 5min, 10min, 1h or 1d"},
			{"?format=xml", "format: expected json or csv"},
			{"?from=yesterday", "from: expected an instant such as"},
			{"?to=9999-01-01T00:00:00Z", "to: expected an instant such as"},
			{"?from=2026-11-27T12:00:00Z&to=2026-11-27T12:00:00Z", "'from' must be before the parameter 'to'"},
			{"?from=2026-11-26T12:00:00Z&to=2026-11-27T13:01:00Z", "more than 1500 windows apart"},
		} {
			resp, body := g.get("GET", "/videos/cat/likes/history"+tc.query)
			if resp.StatusCode != 400 || !strings.Contains(body, tc.want) {
				t.Errorf("%q: got %d %s, want 400 with %q", tc.query, resp.StatusCode, body, tc.want)
			}
		}
		none := w.gateway(nil)
		defer none.stop()
		if resp, body := none.get("GET", "/videos/cat/likes/history"); resp.StatusCode != 404 || !strings.Contains(body, "COUNTER_GATEWAY_HISTORY_MIB") {
			t.Errorf("without a history: got %d %s, want 404 with the setting's name", resp.StatusCode, body)
		}
	})
}
