package server_test

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// sectionAnswer has the members of a sum and of a history.
type sectionAnswer struct {
	Prefix string
	Likes  int
	Counts []struct{ Count int }
	AsOf   time.Time `json:"as_of"`
	Stale  bool
}

func TestSumsAndHistoriesOfSections(t *testing.T) {
	inWorld(t, func(w *world) {
		g := withSections(w)
		defer g.stop()
		const (
			june  = "from=1999-06-01&to=1999-07-01"
			ninth = "from=1999-06-09&to=1999-06-10"
		)
		for query, want := range map[string]string{
			"sum?prefix=food/":                              "food/ 16 []",
			"sum?PREFIX=news%3A":                            "news: 8 []",
			"sum?id=food/pie&id=news:1&id=food/pie&id=none": " 20 []",
			"sum?id[]=food/pie&id=&" + june:                 " 2 []",
			"sum?id=&id=food/pie,news:1":                    " 0 []",
			"sum?id=never,liked":                            " 0 []",
			"sum?id=foodie&prefix=":                         " 9 []",
			"sum?id=food/pie&id=news:1&prefix=news:":        "news: 8 []",
			"sum?id=":                                       " 0 []",
			"history?id=":                                   " 0 []",
			"history?id=food/pie&id=foodie&window=1d&tz=Europe/Berlin&" + june:                      " 0 [{3} {11}]",
			"sum?" + strings.Repeat("id=93f98662-8907-4f43-bb4c-280501481046&", 2500) + "id=foodie": " 9 []",
			"sum?prefix=Food/":         "Food/ 0 []",
			"sum?":                     " 33 []",
			"sum?prefix=food/&" + june: "food/ 6 []",
			"sum?prefix=food/&tz=Europe/Berlin&" + june:               "food/ 9 []",
			"history?prefix=food/":                                    "food/ 0 [{7}]",
			"history?prefix=none/":                                    "none/ 0 []",
			"history?prefix=food/&window=5min&" + ninth:               "food/ 0 []",
			"history?prefix=food/&window=10min&" + ninth:              "food/ 0 [{6}]",
			"history?prefix=food/&window=1h&" + june:                  "food/ 0 [{6}]",
			"history?prefix=food/&window=1d&" + june:                  "food/ 0 [{6}]",
			"history?prefix=food/&window=1d&tz=Europe/Berlin&" + june: "food/ 0 [{3} {6}]",
		} {
			resp, body := g.get("GET", "/likes/"+query)
			a := decode[sectionAnswer](w, body)
			got := fmt.Sprintf("%s %d %v", a.Prefix, a.Likes, a.Counts)
			if resp.Header.Get("Warning") != "" {
				got += " warned"
			}
			if resp.StatusCode != 200 || got != want {
				t.Errorf("%.100s: got %d %q, want %q", query, resp.StatusCode, got, want)
			}
		}
		resp, body := g.get("GET", "/likes/history?prefix=food/&window=1d&format=csv&"+june)
		const want = "start,end,count,late,unlikes\n1999-06-09T00:00:00Z,1999-06-10T00:00:00Z,6,2,0\n"
		if name := resp.Header.Get("Content-Disposition"); body != want || !strings.HasSuffix(name, "=likes-section-food-1d.csv") {
			t.Errorf("as CSV: got %q in %s, want %q", body, name, want)
		}
		for query, want := range map[string]string{
			"ids=a,b": "this route takes", "id=a&id=%01": "control",
			"id=food/pie,news:1": "repeat the parameter", "id=%2Cnone%2C+foodie": "repeat the parameter",
		} {
			for _, path := range []string{"/likes/sum?", "/likes/history?", "/videos/trending?window=1d&"} {
				if resp, body := g.get("GET", path+query); resp.StatusCode != 400 || !strings.Contains(body, want) {
					t.Errorf("%s: got %d %s, want 400 with %q", path+query, resp.StatusCode, body, want)
				}
			}
		}
		if resp, body := g.get("GET", "/videos/trending?window=1d&prefix="); resp.StatusCode != 200 || resp.Header.Get("Warning") == "" {
			t.Errorf("a ranking with an empty prefix: got %d %s, want 200 with a warning", resp.StatusCode, body)
		}
		w.running("food/pie,news:1", 1, 1)
		time.Sleep(time.Second)
		if resp, body := g.get("GET", "/likes/sum?id=food/pie,news:1"); resp.StatusCode != 200 {
			t.Errorf("a liked id with a comma: got %d %s", resp.StatusCode, body)
		}
		for _, prefix := range []string{"", "food", "food-", "%01/", "a/&prefix=b/", strings.Repeat("a", 2000) + "/"} {
			for _, path := range []string{"/likes/sum?prefix=", "/likes/history?prefix="} {
				if resp, body := g.get("GET", path+prefix); resp.StatusCode != 400 || !strings.Contains(body, "prefix: ") {
					t.Errorf("%.40s: got %d %s, want 400", path+prefix, resp.StatusCode, body)
				}
			}
		}
	})
}

// The cache rounds a query's bounds. That must not show in the answer.
func TestSectionWithAllVideosEqualsTheSite(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		time.Sleep(10*pane + 17*time.Second)
		for window := range likes.Windows {
			w.final(window, "a/1", 3, 3)
			w.final(window, "a/2", 4, 4)
		}
		g := w.gateway(func(c *server.Config) { c.HistoryBytes = 1 << 20 })
		defer g.stop()
		for _, route := range []string{
			"sum?", "history?window=1min", "history?window=5min", "history?window=10min", "history?window=1h", "history?window=1d",
		} {
			for _, period := range []string{
				"", "from=1999-12-31T12:34:56Z", "from=1999-12-31T23:59:59Z&to=2000-01-01T00:09:01Z", "to=1970-01-01T00:03:10Z",
				"from=2100-01-01T00:00:07Z&to=2100-01-01T03:00:07Z", "from=2000-01-01&to=2000-01-02",
			} {
				for _, zone := range []string{"UTC", "Asia/Kathmandu", "America/St_Johns"} {
					path := "/likes/" + route + "&" + period + "&tz=" + zone
					_, want := g.get("GET", path)
					resp, got := g.get("GET", path+"&prefix=a/")
					if resp.StatusCode != 200 || got != `{"prefix":"a/",`+want[1:] {
						t.Errorf("%s: got %s, want %s with the prefix", path, got, want)
					}
					if _, got := g.get("GET", path+"&id=a/2&id=a/1"); got != want {
						t.Errorf("%s: got %s for the list, want %s", path, got, want)
					}
				}
			}
		}
	})
}

func TestSectionsAreListings(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		key, entry, _ := auth.NewReadOnlyKey("owner")
		g := w.gateway(func(c *server.Config) {
			c.HistoryBytes = 1 << 20
			c.Listings = auth.Private
			c.Auth.ServerKeys = []string{entry}
		})
		defer g.stop()
		for _, path := range []string{"/likes/sum?prefix=a/", "/likes/sum?id=a", "/likes/history?prefix=a/", "/likes/history?prefix=a/&format=csv"} {
			with, _ := g.get("GET", path, "Authorization", "Bearer "+key)
			without, _ := g.get("GET", path)
			if cache := with.Header.Get("Cache-Control"); with.StatusCode != 200 || without.StatusCode != 401 || !strings.Contains(cache, "private") {
				t.Errorf("%s: got %d with %q, and %d without a key", path, with.StatusCode, cache, without.StatusCode)
			}
		}
	})
}

func TestSectionIsReusedUntilAnErasure(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		store.cost.Store(int64(5 * time.Second)) // so the sum is reused for 100 seconds
		sum := func() sectionAnswer {
			_, body := g.get("GET", "/likes/sum?prefix=a/")
			return decode[sectionAnswer](w, body)
		}
		w.final(0, "a/bot", 100, 100)
		time.Sleep(time.Second)
		first := sum()
		time.Sleep(80 * time.Second)
		w.final(0, "a/pie", 2, 2)
		time.Sleep(time.Second)
		if got := sum(); first.Stale || got.Likes != 100 || !got.AsOf.Equal(first.AsOf) || !got.Stale {
			t.Errorf("got %+v, want %+v again, but stale", got, first)
		}
		until := []kgo.RecordHeader{{Key: likes.ErasedUntil, Value: strconv.AppendInt(nil, time.Now().UnixMilli(), 10)}}
		store.cost.Store(0) // the erasure scans too
		kafkatest.Produce(w.T, w.client, &kgo.Record{Topic: w.topics.Aggregations[0], Key: []byte("a/bot"), Headers: until})
		time.Sleep(time.Second)
		store.cost.Store(int64(3 * time.Second)) // longer than a request waits for a mere renewal
		if got := sum(); got.Likes != 2 {
			t.Errorf("after the erasure: got %+v, want 2 likes", got)
		}
	})
}

func TestSectionScansOnlyWhatHasChanged(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		add := func(month time.Month, id likes.VideoID) {
			w.finalEnding(time.Date(1999, month, 15, 0, 0, 0, 0, time.UTC), 2, id, 1, 1)
		}
		expect := func(route string, count int, scans int64) {
			t.Helper()
			time.Sleep(pane)
			before := store.scans.Load()
			_, body := g.get("GET", "/likes/"+route+"prefix=a/&from=1999-01-01&to=1999-12-01")
			a := decode[sectionAnswer](w, body)
			if n := store.scans.Load() - before; a.Likes+len(a.Counts) != count || n != scans {
				t.Errorf("%s: got %s after %d scans, want %d likes after %d", route, body, n, count, scans)
			}
		}
		add(time.March, "a/1")
		add(time.June, "a/1")
		expect("sum?", 2, 2)
		expect("history?window=1d&", 2, 0)
		add(time.June, "a/2")
		expect("sum?", 3, 1)
	})
}

// After a slow chart, sections pause for ten times as long. Rankings go on meanwhile.
func TestLargeSectionDelaysNoRanking(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		w.finalEnding(time.Date(1999, time.June, 15, 0, 0, 0, 0, time.UTC), 2, "films/1", 1, 1)
		time.Sleep(pane)
		store.cost.Store(int64(time.Minute))
		g.get("GET", "/likes/history?prefix=films/&window=1d&tz=Europe/Berlin&from=1999-01-01", "Client", "192.0.2.1")
		store.cost.Store(0)
		time.Sleep(time.Minute)
		for path, want := range map[string]int{
			"/videos/trending?window=1d&prefix=tiny/":  200,
			"/videos/trending?window=all&prefix=tiny/": 200,
			"/videos/trending?from=1999-06-01":         200,
			"/likes/sum?prefix=tiny/":                  503,
		} {
			if resp, body := g.get("GET", path, "Client", "192.0.2.2"); resp.StatusCode != want {
				t.Errorf("%s: got %d %s, want %d", path, resp.StatusCode, body, want)
			}
		}
	})
}

func TestMadeUpSectionsDelayNothingElse(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		v := g.connect()
		v.register("cat")
		v.got()
		store.cost.Store(int64(20 * time.Second))
		var asking sync.WaitGroup
		statuses := make([]int, 100)
		for i := range statuses {
			asking.Go(func() {
				resp, _ := g.get("GET", fmt.Sprintf("/likes/sum?prefix=%d/", i), "Client", "192.0.2.1")
				statuses[i] = resp.StatusCode
			})
		}
		time.Sleep(time.Second)
		store.cost.Store(0)
		v.expect(liveEvent(w.running("cat", 1, 8)))
		for path, want := range map[string]string{"/likes/sum": `"likes":7`, "/videos/trending?window=1d": `"cat"`} {
			if _, body := g.get("GET", path, "Client", "192.0.2.1"); !strings.Contains(body, want) {
				t.Errorf("%s: got %s, want %s", path, body, want)
			}
		}
		asking.Wait()
		if all := fmt.Sprint(statuses); strings.Count(all, "503") != 64 || strings.Count(all, "429") != 36 {
			t.Errorf("got %s, want 503 for the 64 that may wait, and 429 for the rest", all)
		}
	})
}
