package server_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/testing/race"
)

const sevenDays = 7 * 24 * time.Hour

// period has the bounds of a sum or a ranking.
type period struct{ From, To time.Time }

// lastWeek returns the query of a visitor whose clock shows an instant.
func lastWeek(clock time.Time, withEnd bool) string {
	query := "from=" + clock.UTC().Add(-sevenDays).Format(time.RFC3339Nano)
	if withEnd {
		query += "&to=" + clock.UTC().Format(time.RFC3339Nano)
	}
	return query
}

// Each visitor gets the bounds of a sum. Those within one minute share a scan.
func TestVisitorsShareARanking(t *testing.T) {
	inWorld(t, func(w *world) {
		g, store := withSlowRankings(w)
		defer g.stop()
		store.cost.Store(0)
		time.Sleep(patience)
		for minutes := -15; minutes <= 15; minutes++ {
			for i := range 6 {
				clock := time.Now().Truncate(pane).Add(time.Duration(minutes)*pane + time.Duration(1+i)*9001*time.Millisecond)
				query, before := lastWeek(clock, i%2 == 0), store.scans.Load()
				_, ranking := g.get("GET", "/videos/trending?"+query)
				_, sum := g.get("GET", "/likes/sum?"+query)
				if decode[period](w, ranking) != decode[period](w, sum) {
					t.Errorf("%s: got %s, want the bounds of %s", query, ranking, sum)
				}
				if i >= 2 && store.scans.Load() > before {
					t.Errorf("%s is scanned again", query)
				}
			}
		}
	})
}

func TestPeriodsThatWidenAlikeShareAScan(t *testing.T) {
	inWorld(t, func(w *world) {
		store := &slowStore{Store: kvtest.New()}
		g := withOldDays(w, store)
		defer g.stop()
		const path = "/videos/trending?to=1999-12-11&from=1999-12-10"
		g.get("GET", path)
		before := store.scans.Load()
		_, body := g.get("GET", path+"T15:20Z")
		if scans := store.scans.Load() - before; scans > 0 || !strings.Contains(body, `"count":10,`) {
			t.Errorf("got %s after %d scans, want the known ranking of that day", body, scans)
		}
	})
}

// The clocks differ by up to a minute. A scan for each visitor would need far more than the budget.
func TestVisitorsWithWrongClocksAreServed(t *testing.T) {
	race.SkipShort(t)
	inWorld(t, func(w *world) {
		g, _ := withSlowRankings(w)
		defer g.stop()
		var visitors sync.WaitGroup
		visit := func(query, address string, want period, tolerance time.Duration) {
			resp, body := g.get("GET", "/videos/trending?"+query, "Client", address)
			got := decode[period](w, body)
			early := want.From.Sub(got.From)
			if !strings.Contains(body, `"stale":false`) || early < 0 || early > tolerance || got.To.Before(want.To) {
				t.Errorf("%s: got %d %s, want a fresh ranking that covers %v", query, resp.StatusCode, body, want)
			}
		}
		var streams []*stream
		for i := range 600 {
			clock := time.Now().Add(time.Duration(i*37%61-30)*time.Second + time.Microsecond)
			want, address := period{From: clock.Add(-sevenDays)}, fmt.Sprint("192.0.2.", i%250)
			if i%2 == 0 {
				want.To = clock
			}
			visitors.Go(func() { visit(lastWeek(clock, i%2 == 0), address, want, pane) })
			if i%20 == 0 {
				streams = append(streams, g.follow("/videos/trending/stream?"+lastWeek(clock, false), "Client", address))
			}
			if i%200 == 100 {
				w.final(0, "dog", uint64(i), uint64(i))
				chosen := clock.Truncate(pane)
				section := lastWeek(chosen, false) + "&prefix=food/"
				visitors.Go(func() { visit(section, "192.0.2.255", period{From: chosen.Add(-sevenDays)}, 0) })
			}
			time.Sleep(250 * time.Millisecond)
		}
		visitors.Wait()
		w.final(0, "owl", 1, 1)
		time.Sleep(pane / 2)
		for i, s := range streams {
			if !s.shows("owl") {
				t.Errorf("stream %d lacks the newest count", i)
			}
		}
	})
}
