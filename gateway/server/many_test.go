package server_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
)

// A response for several videos has the same counts as the separate responses for these videos.
func TestLikesOfManyVideos(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.MaxRooms = 5 })
		defer g.stop()
		w.running("cat", 5, 45)
		w.final(0, "cat", 12, 40)
		w.running("a,b&c", 1, 2)
		time.Sleep(time.Second)
		type answer struct {
			Videos []json.RawMessage
			AsOf   *time.Time `json:"as_of"`
			Stale  *bool
		}
		resp, body := g.get("GET", "/videos/likes?ids=cat,never%20liked,a%2Cb%26c,cat")
		got := decode[answer](w, body)
		if resp.StatusCode != 200 || len(got.Videos) != 4 || got.AsOf == nil || got.Stale == nil || *got.Stale {
			t.Fatalf("got %d %s, want four videos, as_of, and not stale", resp.StatusCode, body)
		}
		for i, path := range []string{"cat", "never%20liked", "a%2Cb%26c", "cat"} {
			one := second(g.get("GET", "/videos/"+path+"/likes"))
			if want := strings.TrimSuffix(string(got.Videos[i]), "}"); !strings.HasPrefix(one, want+`,"as_of":`) {
				t.Errorf("video %d: got %s, want the members of %s", i, want, one)
			}
		}
		if again, _ := g.get("GET", "/videos/likes?ids=cat,never%20liked,a%2Cb%26c,cat", "If-None-Match", resp.Header.Get("ETag")); again.StatusCode != 304 {
			t.Errorf("unchanged counts with If-None-Match: got %d, want 304", again.StatusCode)
		}
		for _, tc := range []struct {
			query  string
			status int
			want   string
		}{
			{"", 400, "ids: expected 1 to 5 video ids"},
			{"?ids=", 400, "ids[0]: empty video id"},
			{"?id=cat", 200, `"id":"cat"`},
			{"?ids=a,b,c,d,e", 200, `"id":"e"`},
			{"?_=1&ids=a", 200, `"id":"a"`},
			{"?ids=a,b,c,d,e,f,g", 400, "there are 7"},
			{"?ids=a,,c", 400, "ids[1]: empty video id"},
			{"?ids=a,b,..", 400, "ids[2]: "},
			{"?ids=" + strings.Repeat("x", 129), 400, "ids[0]: video id longer than 128 bytes"},
			{"?ids=a,%zz", 400, "invalid URL escape"},
		} {
			resp, body := g.get("GET", "/videos/likes"+tc.query)
			if resp.StatusCode != tc.status || !strings.Contains(body, tc.want) {
				t.Errorf("%q: got %d %s, want %d with %q", tc.query, resp.StatusCode, body, tc.status, tc.want)
			}
		}
	})
}
