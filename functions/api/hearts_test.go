package api_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

var testTickets = auth.Tickets{Secret: strings.Repeat("t", 32)}

func ticketFor(kind auth.Kind, video likes.VideoID) string {
	ticket, _ := testTickets.Sign(kind, video, time.Now().Add(time.Hour))
	return ticket
}

// hearts returns a batch for the video "live", with an entry for each count.
func hearts(ticket string, counts ...int) string {
	var entries []string
	for i, count := range counts {
		entries = append(entries, fmt.Sprintf(`{"video":"live","count":%d,"key":"k%d","ticket":%q}`, count, i, ticket))
	}
	return `{"likes":[` + strings.Join(entries, ",") + `]}`
}

func TestWhoMaySendHearts(t *testing.T) {
	for _, mode := range []auth.Anonymous{auth.Off, auth.Single, auth.Auto, auth.Open} {
		synctest.Test(t, func(t *testing.T) {
			cfg, server, viewer := credentials(t)
			cfg.Anonymous, cfg.Tickets = mode, testTickets
			w := newWorld(t, func(c *api.Config) { c.Auth = cfg })
			kafka := w.start(topic)
			h, plain := ticketFor(auth.HeartsAndSee, "live"), ticketFor(auth.LikeAndSee, "live")
			expired, _ := testTickets.Sign(auth.HeartsAndSee, "live", time.Now())
			accepted := 0
			for _, c := range []struct {
				name, body, caller string
				want, ifOpen       int
			}{
				{"one", hearts(h, 1), "", 200, 200},
				{"the most", hearts(h, 50), "", 200, 200},
				{"of a user", hearts(h, 7), viewer, 200, 200},
				{"too many", hearts(h, 51), "", 400, 400},
				{"too many in two entries", hearts(h, 30, 21), "", 400, 400},
				{"none", hearts(h, 0), "", 400, 400},
				{"an unlike", hearts(h, -1), "", 400, 400},
				{"an unlike beside hearts", hearts(h, 5, -1), "", 400, 400},
				{"an unlike with a space before the ticket", hearts(" "+h, -1), "", 400, 400},
				{"no key", `{"likes":[{"video":"live","ticket":"` + h + `"}]}`, "", 400, 400},
				{"beside another video", strings.Replace(hearts(h, 1, 1), "live", "cat", 1), "", 403, 403},
				{"beside an ordinary ticket", strings.Replace(hearts(h, 1, 1), h, plain, 1), "", 403, 403},
				{"expired", hearts(expired, 1), "", 403, 403},
				{"with an added letter", hearts("h"+plain, 1), "", 403, 403},
				{"only see", hearts(ticketFor(auth.OnlySee, "live"), 1), "", 403, 403},
				{"only like", hearts(ticketFor(auth.OnlyLike, "live"), 1), "", 403, 200},
				{"an ordinary ticket", hearts(plain, 1), "", 403, 200},
				{"no ticket", hearts("", 1), "", 401, 403},
				{"a long body", hearts(h, 1) + strings.Repeat(" ", 4<<10), "", 401, 200},
				{"a server's unlikes", hearts(h, -100), server, 200, 200},
			} {
				if mode == auth.Open {
					c.want = c.ifOpen
				}
				got := serve(w.api, request("POST", "/likes", c.body, "Authorization", c.caller, "Content-Type", "text/plain"))
				if got.Code != c.want || (got.Code == 403) != strings.Contains(got.Body.String(), `"refused":[`) {
					t.Errorf("%s, %s: %d %s, want %d", mode, c.name, got.Code, got.Body, c.want)
				}
				if c.want == 200 {
					accepted++
				}
			}
			if stored(kafka) != accepted {
				t.Errorf("%s: %d records are stored, want %d", mode, stored(kafka), accepted)
			}
		})
	}
}

func TestNoHeartsWithoutASecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Auth.Anonymous = auth.Single })
		kafka := w.start(topic)
		got := serve(w.api, request("POST", "/likes", hearts(ticketFor(auth.HeartsAndSee, "live"), 1)))
		if got.Code != 401 || stored(kafka) != 0 {
			t.Errorf("%d %s, and %d records; want 401 and none", got.Code, got.Body, stored(kafka))
		}
	})
}

func TestHeartsKeepTheOtherLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) {
			c.Auth, c.Rate = auth.Config{Anonymous: auth.Off, Tickets: testTickets}, 1
			c.Origins = []string{"https://site.example"}
		})
		w.start(topic)
		send := func(origin string) int {
			body := hearts(ticketFor(auth.HeartsAndSee, "live"), 50)
			return serve(w.api, request("POST", "/likes", body, "Origin", origin)).Code
		}
		if got := send("https://other.example"); got != 403 {
			t.Errorf("from another site: %d, want 403", got)
		}
		var accepted, limited atomic.Int32
		var all sync.WaitGroup
		for range 15 {
			all.Go(func() {
				switch send("https://site.example") {
				case 200:
					accepted.Add(1)
				case 429:
					limited.Add(1)
				}
			})
		}
		all.Wait()
		if accepted.Load() != 10 || limited.Load() != 5 {
			t.Errorf("%d requests are accepted and %d limited, want a burst of ten", accepted.Load(), limited.Load())
		}
	})
}

func TestHeartsGoToKafkaTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Auth.Tickets = testTickets })
		kafka := w.start(topic)
		var mu sync.Mutex
		answered := map[int64]bool{}
		var all sync.WaitGroup
		for range 200 {
			all.Go(func() {
				serve(w.api, request("POST", "/likes", hearts(ticketFor(auth.HeartsAndSee, "live"), 5)))
				mu.Lock()
				defer mu.Unlock()
				answered[time.Now().UnixMilli()] = true
			})
			time.Sleep(5 * time.Millisecond)
		}
		all.Wait()
		if stored(kafka) != 200 || len(answered) > 11 {
			t.Errorf("a second's %d requests are stored at %d instants, want 200 at ten or eleven", stored(kafka), len(answered))
		}
	})
}
