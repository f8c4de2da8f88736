package server_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/likes"
)

const ofPeriod = "; the likes of a period are at /videos/{id}/likes/sum"

// totals returns the videos in the response to a query, as "id=total" with "|" between them.
func (r *replica) totals(query string) string {
	r.w.Helper()
	resp, body := r.get("GET", "/videos/likes?"+query)
	if resp.StatusCode != 200 {
		return fmt.Sprint(resp.StatusCode, " ", decode[struct{ Detail string }](r.w, body).Detail)
	}
	var all []string
	for _, v := range decode[struct{ Videos []likesAnswer }](r.w, body).Videos {
		all = append(all, fmt.Sprint(v.ID, "=", v.Total))
	}
	return strings.Join(all, "|")
}

func TestListsAsClientsSendThem(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		for i, id := range []likes.VideoID{"cat", "dog", "a,b", "dog,cat", " x"} {
			w.running(id, 1, uint64(i+1))
		}
		time.Sleep(time.Second)
		long := strings.Repeat("x", 128)
		for query, want := range map[string]string{
			"ids=cat&ids=dog":               "cat=1|dog=2",
			"ids=cat,dog&id=a,b&IDs=cat":    "cat=1|dog=2|a,b=3|cat=1",
			"ids[]=cat&ids%5B1%5D=dog":      "cat=1|dog=2",
			"id=cat%2Cdog&id=+dog":          "cat,dog=0| dog=0",
			"ids=cat%2Cdog,dog":             "cat,dog=0|dog=2",
			"ids=a%2Cb":                     "a,b=3",
			"ids=cat%2Cdog":                 "cat=1|dog=2|cat,dog=0",
			"ids=cat%2c+new":                "cat=1|new=0|cat, new=0",
			"ids=new%2Cnewer":               "new,newer=0|new=0|newer=0",
			"ids=dog%2Ccat":                 "dog,cat=4|dog=2|cat=1",
			"ids=%2C":                       ",=0",
			"ids=cat,%20dog,cat":            "cat=1|dog=2|cat=1| dog=0",
			"ids=cat,%20x":                  "cat=1| x=5",
			"ids=cat,%20" + long:            "cat=1|" + long + "=0",
			"ids=" + long + "%2C+cat%2Cdog": long + "=0|cat=1|dog=2",
			"id=cat&id=":                    "400 id[1]: empty video id",
			"video=cat":                     "400 there is no parameter 'video': this route takes ids, id, after, ticket" + ofPeriod,
			"ids=cat&video=dog":             "400 there is no parameter 'video': this route takes ids, id, after, ticket" + ofPeriod,
		} {
			if got := g.totals(query); got != want {
				t.Errorf("%s: got %q, want %q", query, got, want)
			}
		}
		for _, query := range []string{
			strings.Repeat("id=a&", 201), "ids=a" + strings.Repeat("%2Ca", 200), strings.Repeat("ids=a%2Cb%2Cc&", 67),
		} {
			if got := g.totals(query); !strings.HasPrefix(got, "400 ") || !strings.Contains(got, "there are 201") {
				t.Errorf("%.40s…: got %.200s, want a refusal of 201 ids", query, got)
			}
		}
	})
}

// A stream follows both readings of a list, since either may get the first like.
func TestStreamOfTwoReadings(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		s := g.stream("cat%2Cdog&ids=+eel&id=a,b")
		defer s.close()
		s.expect("retry: ", "event: feed_state")
		w.running("a", 1, 1)
		for _, id := range []likes.VideoID{"cat", "dog", "cat,dog", "eel", " eel", "a,b"} {
			live := w.running(id, 1, 1)
			time.Sleep(time.Second)
			s.expect(sse(liveEvent(live)))
		}
	})
}

// longIDs returns distinct ids of the greatest length, of which every byte is percent-encoded in a URL.
func longIDs(n int) []string {
	ids := make([]string, n)
	for i := range ids {
		ids[i] = strings.Repeat("é", 63) + string(rune(0x100+i))
	}
	return ids
}

func TestLongestListFits(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		ids := longIDs(200)
		live := w.running(likes.VideoID(ids[199]), 1, 1)
		time.Sleep(time.Second)
		for _, list := range []url.Values{{"id": ids}, {"ids[]": ids}, {"ids": {strings.Join(ids, ",")}}} {
			if got, want := g.totals(list.Encode()), strings.Join(ids, "=0|")+"=1"; got != want {
				t.Errorf("got %.200s, want all 200 videos", got)
			}
			s := g.follow("/videos/likes/stream?"+list.Encode(), "Cookie", strings.Repeat("c", 16<<10))
			s.expect("retry: ", "event: feed_state", sse(liveEvent(live)))
			s.close()
		}
		if got := g.totals(url.Values{"id": longIDs(300)}.Encode()); !strings.Contains(got, "there are 300") {
			t.Errorf("300 ids: got %.200s, want a refusal with their number", got)
		}
		filler := strings.Repeat("c", 21<<10)
		for path, cookie := range map[string]string{"/videos/likes/stream?ids=cat": filler,
			"/socket.io/?EIO=4&transport=polling": filler, "/socket.io/?EIO=4&transport=polling&x=" + filler: "c"} {
			if resp, body := g.get("GET", path, "Cookie", cookie); resp.StatusCode != 431 || !strings.Contains(body, "at most 20480") {
				t.Errorf("%.40s: got %d %s, want 431 with the limit", path, resp.StatusCode, body)
			}
		}
	})
}

func TestParametersAsPeopleTypeThem(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.final(1, "cat", 3, 3)
		g := w.gateway(func(c *server.Config) { c.HistoryBytes = 1 << 20 })
		defer g.stop()
		const history, trending = "/videos/cat/likes/history?", "/videos/trending?"
		const from = history + "to=2026-12-27&from="
		for clean, typed := range map[string][]string{
			history + "window=5min": {history + "window=5m", history + "Window=5+MIN", history + "window=5%20minutes",
				history + "window=300s", history + "window=5m&window=5min&_=1"},
			history + "format=csv":        {history + "format=CSV", history + "FORMAT=csv+"},
			from + "2026-12-26T00:00:00Z": {from + "2026-12-26", from + "2026-12-26&From=2026-12-26T01:00+01:00"},
			from + "2026-12-26T18:00:00Z": {from + "2026-12-26T19:00:00+01:00", from + "2026-12-26T19:00:00%2B01:00",
				from + "2026-12-26%2019:00:00%20+0100", from + "2026-12-26+13:00-05", from + "2026-12-26t18:00:00.000z",
				from + "2026-12-26+18:00+UTC", from + "2026-12-26T23:30+05:30"},
			trending + "window=10min&of=both&limit=3": {trending + "WINDOW=10m&Of=Both&Limit=+3"},
		} {
			resp, want := g.get("GET", clean)
			want, _, _ = strings.Cut(want, `"as_of"`)
			for _, path := range typed {
				if _, got := g.get("GET", path); !strings.HasPrefix(got, want) || resp.StatusCode != 200 {
					t.Errorf("%s: got %s, want %s with status 200", path, got, want)
				}
			}
		}
		for path, want := range map[string]string{
			history + "since=2026-12-26":                    "'since'",
			history + "Start=2026-12-26":                    "'start'",
			history + "until=2026-12-26":                    "'until'",
			history + "window=5min&Window=1min":             "window: given more than once",
			history + "format=csv&format=json":              "format: given more than once",
			history + "limit=5":                             "'limit'",
			history + "prefix=food/":                        "'prefix'",
			trending + "page=2":                             "'page': this route takes window, tz,",
			trending + "Sort[by]=asc":                       "'sort'",
			trending + "window=24h":                         "does not slide",
			trending + "top=3":                              "'top'",
			trending + "limit=3&limit=x":                    "limit: given more than once",
			"/videos/trending/stream?page=2":                "'page'",
			"/likes/sum?category=food/":                     "'category'",
			"/likes/sum?from=2025-01-01&to_date=2025-02-01": "'to_date'",
			"/videos/cat/likes/sum?to_date=2025-02-01":      "'to_date'",
			"/totals?id=cat&window=1d":                      "/sum",
			"/videos/cat/likes?from=2026-12-26":             "/sum",
			"/totals?id=cat&date_from=2026-12-26":           "/sum",
			"/videos/cat/badge.svg?color=red":               "'color': this route takes ticket",
			"/videos/cat/likes?id=dog":                      "'id'",
			"/config.json?all":                              "this route takes none",
			"/videos/cat/likes/sum?format=csv":              "'format'",
		} {
			if resp, body := g.get("GET", path); resp.StatusCode != 400 || !strings.Contains(body, want) {
				t.Errorf("%s: got %d %s, want 400 with %q", path, resp.StatusCode, body, want)
			}
		}
		for path, clean := range map[string]string{
			trending + "_=1&utm_source=mail&1799":        trending + "LIMIT=10",
			"/totals?id=cat&source=ios&window=all&key=k": "/totals?ids%5B%5D=cat",
			"/videos/cat/likes?id=cat&format=json":       "/videos/cat/likes",
			"/videos/cat/badge.svg?v=2":                  "/videos/cat/badge.svg",
		} {
			_, want := g.get("GET", clean)
			if resp, got := g.get("GET", path); resp.StatusCode != 200 || timeless(got) != timeless(want) {
				t.Errorf("%s: got %d %s, want %s", path, resp.StatusCode, got, want)
			}
		}
		const sum = "/videos/cat/likes/sum?"
		for path, want := range map[string]string{
			sum + "since=2026-12-26":               "'since'",
			sum + "to=2026-12-26&to=2026-12-27":    "to: given more than once",
			history + "window=1M":                  "window: expected 1min, 5min, 10min, 1h",
			history + "window=5":                   "window: expected",
			from + "2026-12-26T19:00":              "from: the time has no offset",
			from + "2026-02-30":                    "from: expected an instant",
			from + "12/11/2026":                    "from: expected an instant",
			from + "2026-12-27":                    "a date alone means the beginning",
			"/videos/trending/stream?heartbeat=25": "heartbeat: expected 1 or 0",
		} {
			if resp, body := g.get("GET", path); resp.StatusCode != 400 || !strings.Contains(body, want) {
				t.Errorf("%s: got %d %s, want 400 with %q", path, resp.StatusCode, body, want)
			}
		}
	})
}

func TestCSVIsNamedAfterTheVideo(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.HistoryBytes = 1 << 20 })
		defer g.stop()
		for id, want := range map[string]string{"cat": "cat", "/blog/post/": "_blog_post_", "猫 ü": "猫_ü",
			`..\"; x=$(y)`: "..____x___y_", "a\u202egpj": "a_gpj"} {
			resp, _ := g.get("GET", "/videos/"+url.PathEscape(id)+"/likes/history?format=csv&window=5m")
			kind, params, err := mime.ParseMediaType(resp.Header.Get("Content-Disposition"))
			if want = "likes-" + want + "-5min.csv"; err != nil || kind != "attachment" || params["filename"] != want {
				t.Errorf("%q: got %s %v and error %v, want the attachment %s", id, kind, params, err, want)
			}
		}
	})
}

func TestHeartbeatEvents(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		const beat = "event: heartbeat\ndata: {\"every\":25000}"
		counts, trending := g.stream("cat&heartbeat=1"), g.follow("/videos/trending/stream?window=10m&heartbeat=1")
		plain := g.stream("cat&heartbeat=0")
		defer counts.close()
		defer trending.close()
		defer plain.close()
		counts.expect("retry: ", "event: feed_state", beat)
		trending.expect("retry: ", "event: feed_state", beat, "event: trending")
		plain.expect("retry: ", "event: feed_state")
		for range 2 {
			time.Sleep(25 * time.Second)
			counts.expect(beat)
			trending.expect(beat)
			plain.expect(":")
		}
	})
}

func TestStrictPagesMayEmbed(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) {
			c.Page = fstest.MapFS{"index.html": {}, "like-counter.js": {}, "assets/chunk.js": {}}
		})
		defer g.stop()
		for _, path := range []string{"/like-counter.js", "/assets/chunk.js", "/videos/cat/badge.svg", "/videos/cat/likes",
			"/videos/likes/stream?ids=cat", "/videos/likes", "/socket.io/?EIO=4&transport=polling"} {
			s := g.follow(path)
			if got := s.resp.Header.Get("Cross-Origin-Resource-Policy"); got != "cross-origin" {
				t.Errorf("%s: Cross-Origin-Resource-Policy is %q, want cross-origin", path, got)
			}
			s.close()
		}
	})
}

// The router neither cleans nor redirects an id that is a URL path, even if the client escapes only its slashes.
func TestIDsThatArePaths(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		for _, id := range []string{"/", "/about/", "//a/./b/../", "a%2Fb", "/über/", "/a|b^/"} {
			conn, err := g.net.DialContext(context.Background(), "tcp", "gateway:80")
			if err != nil {
				t.Fatal(err)
			}
			segment := strings.NewReplacer("%", "%25", "/", "%2F").Replace(id)
			fmt.Fprintf(conn, "GET /videos/%s/likes HTTP/1.1\r\nHost: gateway\r\n\r\n", segment)
			resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
			if err != nil {
				t.Fatal(err)
			}
			if body, _ := io.ReadAll(resp.Body); decode[likesAnswer](w, string(body)).ID != id {
				t.Errorf("%s: got %d %s, want the counts of %s", segment, resp.StatusCode, body, id)
			}
			conn.Close()
		}
	})
}

var asOfMember = regexp.MustCompile(`"as_of":"[^"]*"`)

// timeless empties the member as_of, which may advance between two requests.
func timeless(answer string) string { return asOfMember.ReplaceAllString(answer, `"as_of":""`) }
