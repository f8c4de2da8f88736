package server_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// withOldDays starts a gateway whose small history keeps only the UTC days of December 1999. On each, the cat got as
// many likes as the date says.
func withOldDays(w *world, store kv.Store) *replica {
	w.create()
	for date := 1; date <= 31; date++ {
		for window := range likes.Windows {
			w.finalEnding(time.Date(1999, 12, date, 12, 0, 0, 0, time.UTC), window, "cat", uint64(date), 1)
		}
	}
	return w.gateway(func(c *server.Config) {
		c.HistoryBytes = 4000
		c.Store = store
	})
}

func TestOldDaysKeepTheirDates(t *testing.T) {
	inWorld(t, func(w *world) {
		g := withOldDays(w, nil)
		defer g.stop()
		const (
			tenth  = "from=1999-12-10&to=1999-12-11"
			bounds = `"from":"1999-12-10T00:00:00Z","to":"1999-12-11T00:00:00Z"`
		)
		for zone, today := range map[string]int{ // as a day of December
			"Europe/Berlin": 32, "Asia/Kolkata": 32, "Pacific/Kiritimati": 32, "America/New_York": 31, "-11": 31,
		} {
			for path, wanted := range map[string][]string{
				"/videos/cat/likes/sum?" + tenth:               {bounds, `"likes":10,`},
				"/likes/sum?" + tenth:                          {bounds, `"likes":10,`},
				"/videos/cat/likes/history?window=1d&" + tenth: {bounds, `"count":10,`},
				"/videos/trending?" + tenth:                    {bounds, `"count":10,`},
				"/videos/trending?to=1999-12-04":               {`"count":6,`},
				"/videos/trending?from=1999-12-04":             {`"count":490,`},
				"/videos/trending?window=30d":                  {fmt.Sprintf(`"start":"1999-12-%02dT00:00:00Z"`, today-29)},
			} {
				_, body := g.get("GET", path+"&tz="+zone)
				for _, want := range wanted {
					if !strings.Contains(body, want) {
						t.Errorf("%s in %s: got %s, want %s", path, zone, body, want)
					}
				}
			}
		}
	})
}
