package server_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// owner asks a gateway with a read-only key.
type owner struct {
	*replica
	authorization string
}

// ownedGateway starts a gateway with a history, whose listings are public.
func (w *world) ownedGateway(store kv.Store) owner {
	key, entry, _ := auth.NewReadOnlyKey("owner")
	g := w.gateway(func(c *server.Config) { c.HistoryBytes, c.Store, c.Auth.ServerKeys = 1<<24, store, []string{entry} })
	return owner{g, "Bearer " + key}
}

func (o owner) send(method, path, body string) (*http.Response, string) {
	o.w.Helper()
	request, err := http.NewRequest(method, "http://gateway"+path, strings.NewReader(body))
	if err != nil {
		o.w.Fatal(err)
	}
	request.Header.Set("Authorization", o.authorization)
	resp, err := o.http.Do(request)
	if err != nil {
		o.w.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		o.w.Fatal(err)
	}
	return resp, string(answer)
}

// statistics has the figures of an answer.
type statistics struct {
	Total                int64
	Likes, Unlikes, Late uint64
	From, To             time.Time
	Counts               []bar
	Videos               []place
}

type bar struct {
	Start          time.Time
	Count, Unlikes uint64
}

type place struct {
	ID             likes.VideoID
	Count, Unlikes uint64
	Total          int64
}

// likeAtRandom publishes the likes of some videos in the hundred days before now, and returns those of each minute.
// Many are near the midnights of zones, and many days of a video have several.
func (w *world) likeAtRandom(random *rand.Rand, videos []likes.VideoID) (minutes []likes.Final, totals map[likes.VideoID]int64) {
	totals = make(map[likes.VideoID]int64)
	at := time.Now().Truncate(24*time.Hour).AddDate(0, 0, -100)
	for {
		at = at.Add(time.Duration([]int{10, 20, 60, 180, 350, 1440, 4000}[random.IntN(7)]) * pane)
		if time.Since(at) < time.Hour {
			break
		}
		for _, i := range random.Perm(len(videos))[:1+random.IntN(len(videos))] {
			f := likes.Final{Video: videos[i], Count: 1 + random.Uint64N(9), Late: random.Uint64N(2), Unlikes: random.Uint64N(4)}
			totals[f.Video] += int64(f.Count) - int64(f.Unlikes)
			f.Total = totals[f.Video]
			minute := at.Add(time.Duration(random.IntN(likes.LongestWindow)) * pane)
			for level, window := range likes.Windows {
				length := time.Duration(window.Panes) * pane
				f.Type, f.Start = window.Name, minute.Truncate(length)
				f.End = f.Start.Add(length)
				w.produce(w.topics.Aggregations[level], f.Video, f.Append(nil))
			}
			f.Start = minute
			minutes = append(minutes, f)
		}
	}
	for id := range totals {
		totals[id] += 1000 // imported
		w.running(id, 0, uint64(totals[id]))
	}
	return minutes, totals
}

// recount fills in the statistics of a list from each minute's likes. The function returns the start of a bar.
func (s *statistics) recount(minutes []likes.Final, totals map[likes.VideoID]int64, list []likes.VideoID, barOf func(time.Time) time.Time) {
	bars := make(map[time.Time]bar)
	for _, id := range slices.Compact(slices.Sorted(slices.Values(list))) {
		s.Total += totals[id]
		p := place{ID: id, Total: totals[id]}
		for _, f := range minutes {
			if f.Video != id || f.Start.Before(s.From) || !f.Start.Before(s.To) {
				continue
			}
			start := barOf(f.Start).UTC()
			bars[start] = bar{start, bars[start].Count + f.Count, bars[start].Unlikes + f.Unlikes}
			p.Count += f.Count
			p.Unlikes += f.Unlikes
			s.Late += f.Late
		}
		s.Likes += p.Count
		s.Unlikes += p.Unlikes
		if p.Count > p.Unlikes {
			s.Videos = append(s.Videos, p)
		}
	}
	for _, b := range bars {
		s.Counts = append(s.Counts, b)
	}
	slices.SortFunc(s.Counts, func(a, b bar) int { return a.Start.Compare(b.Start) })
	slices.SortStableFunc(s.Videos, func(a, b place) int { return cmp.Compare(b.Count-b.Unlikes, a.Count-a.Unlikes) })
}

// The hundred days include the changes of the clock in October.
func TestStatisticsEqualARecount(t *testing.T) {
	zones := []string{"UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata", "Asia/Kathmandu", "Pacific/Auckland", "America/St_Johns"}
	videos := []likes.VideoID{"cat", "cat,dog", "dog", "7", "猫", "never liked"}
	for seed, store := range []kv.Store{nil, kvtest.New()} {
		inWorld(t, func(w *world) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			w.create()
			minutes, totals := w.likeAtRandom(random, videos[:5])
			g := w.ownedGateway(store)
			defer g.stop()
			for range 100 {
				zone, err := time.LoadLocation(zones[random.IntN(len(zones))])
				if err != nil {
					t.Fatal(err)
				}
				list := []likes.VideoID{}
				for range random.IntN(8) {
					list = append(list, videos[random.IntN(len(videos))])
				}
				from, limit := time.Date(1999, time.September, 15+random.IntN(100), 0, 0, 0, 0, zone), 1+random.IntN(5)
				window, to := "1d", from.AddDate(0, 0, 1+random.IntN(120))
				barOf := func(t time.Time) time.Time {
					year, month, day := t.In(zone).Date()
					return time.Date(year, month, day, 0, 0, 0, 0, zone)
				}
				if random.IntN(4) == 0 {
					window, to = "1h", from.AddDate(0, 0, 1+random.IntN(20))
					barOf = func(t time.Time) time.Time { return t.Add(-time.Duration(t.In(zone).Minute()) * time.Minute) }
				}
				body, _ := json.Marshal(map[string]any{"videos": list, "tz": zone.String(), "window": window, "limit": limit,
					"from": from.Format(time.DateOnly), "to": to.Format(time.DateOnly)})
				want := statistics{From: from, To: to}
				want.recount(minutes, totals, list, barOf)
				want.Videos = want.Videos[:min(limit, len(want.Videos))]
				resp, answer := g.send("POST", "/statistics", string(body))
				if diff := gocmp.Diff(want, decode[statistics](w, answer), cmpopts.EquateEmpty()); resp.StatusCode != 200 || diff != "" {
					t.Fatalf("seed %d, %s: status %d (-want +got):\n%s", seed, body, resp.StatusCode, diff)
				}
			}
		})
	}
}

// listOfUUIDs returns a body with so many ids, of which the last is cat.
func listOfUUIDs(n int) string {
	var body strings.Builder
	for i := range n - 1 {
		fmt.Fprintf(&body, `"93f98662-8907-4f43-bb4c-%012d",`, i)
	}
	return `{"videos":[` + body.String() + `"cat"]}`
}

func TestBodiesOfStatistics(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		time.Sleep(2 * pane)
		w.final(0, "cat", 3, 3)
		w.final(0, "9007199254740993", 4, 4)
		g := w.ownedGateway(nil)
		defer g.stop()
		for body, want := range map[string]string{
			`{"videos":[]}`: `200 {"total":0,"window":"1d","counts":[],"videos":[],"from":"1999-11-02T00:00:00Z"`,
			`{"videos":["cat",9007199254740993],"limit":"1","tz":null}`: `200 "likes":7,`,
			"\ufeff{\r\n\"videos\": [\"c\\u0061t\"]}\r\n":               `200 "likes":3,`,
			listOfUUIDs(20_000):               `200 "likes":3,`,
			listOfUUIDs(20_001):               `413 20000`,
			``:                                `400 "videos`,
			`["cat"]`:                         `400 not an object`,
			`{}`:                              `400 'videos' is missing`,
			`{"videos":null}`:                 `400 'videos' is missing`,
			`{"videos":["cat"],"limit":10.0}`: `200 "likes":3,`,
			`{"videos":"cat,dog"}`:            `400 not an array`,
			`{"videos":["cat",""]}`:           `400 index 1`,
			`{"videos":["cat",null]}`:         `400 index 1`,
			`{"videos":[1.5]}`:                `400 index 0`,
			`{"videos":["cat"],"videos":[]}`:  `400 twice`,
			`{"videos":["cat"]}{"videos":[]}`: `400 "videos`,
			`{"videos":["cat"],"since":"1999-01-01"}`: `400 no member 'since'`,
			`{"videos":["cat"],"from":"1990-01-01"}`:  `400 1500 windows`,
			`{"videos":["cat"],"from":"2001-01-01"}`:  `400 must be before`,
			`{"videos":["cat"],"from":946684800}`:     `400 from: `,
			`{"videos":["cat"],"window":"5min"}`:      `400 window: `,
			`{"videos":["cat"],"tz":"PST"}`:           `400 tz: `,
			`{"videos":["cat"],"limit":101}`:          `400 limit: `,
		} {
			resp, answer := g.send("POST", "/statistics", body)
			if status, text, _ := strings.Cut(want, " "); fmt.Sprint(resp.StatusCode) != status || !strings.Contains(answer, text) {
				t.Errorf("%.80s: got %d %s, want %s", body, resp.StatusCode, answer, want)
			}
		}
		if resp, _ := g.send("GET", "/statistics", ""); resp.StatusCode != 405 || resp.Header.Get("Allow") != "OPTIONS, POST" {
			t.Errorf("GET: got %d %v", resp.StatusCode, resp.Header)
		}
		// Like Python's urllib, this client reads no answer before it has sent all.
		conn, err := g.net.DialContext(w.Context(), "tcp", "gateway")
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		body := listOfUUIDs(20_000)
		_, err = fmt.Fprintf(conn, "POST /statistics HTTP/1.1\r\nHost: gateway\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
		if answer, _ := io.ReadAll(conn); err != nil || !strings.HasPrefix(string(answer), "HTTP/1.1 401") {
			t.Errorf("without a key: got %q, %v", answer, err)
		}
	})
}

func TestStatisticsMatchTheReference(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.finalEnding(time.Date(1999, 12, 5, 0, 0, 0, 0, time.UTC), 2, "cat", 3, 3)
		g := w.ownedGateway(nil)
		defer g.stop()
		type content struct {
			Content map[string]struct {
				Schema  map[string]any
				Example json.RawMessage
			}
		}
		_, text := g.get("GET", "/docs/openapi.json")
		post := decode[struct {
			Paths map[string]struct {
				Post struct {
					RequestBody content
					Responses   map[string]content
				}
			}
		}](w, text).Paths["/statistics"].Post
		request, answer := post.RequestBody.Content["application/json"], post.Responses["200"].Content["application/json"]
		resp, got := g.send("POST", "/statistics", strings.NewReplacer("2026", "1999", "2027", "2000").Replace(string(request.Example)))
		if !strings.Contains(got, `"id":"cat"`) || resp.Close || resp.Header.Get("Cache-Control") != "private, no-store" {
			t.Errorf("got %s with %v, want cat in a private answer, on a connection that stays open", got, resp.Header)
		}
		for value, schema := range map[string]map[string]any{
			string(request.Example): request.Schema, string(answer.Example): answer.Schema, got: answer.Schema,
		} {
			if err := conforms(decode[any](w, value), schema); err != nil {
				t.Errorf("%s: %v", value, err)
			}
		}
	})
}

// slowLists is a store that takes fake time for each id of a long list.
type slowLists struct{ *kvtest.Store }

func (s slowLists) Pick(prefix []byte, ids []likes.VideoID, use func(int, []byte)) error {
	time.Sleep(time.Duration(len(ids)/1000) * 6 * time.Second)
	return s.Store.Pick(prefix, ids, use)
}

// Large creators keep the gateway busy on every route. A small one gets its figures at once, meanwhile and afterwards.
func TestShortListWaitsForNoLongOne(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.finalEnding(time.Date(1999, 12, 5, 12, 0, 0, 0, time.UTC), 2, "cat", 3, 3)
		g := w.ownedGateway(slowLists{kvtest.New()})
		defer g.stop()
		const month = "from=1999-12-01&to=1999-12-20&tz=Europe/Berlin"
		routes := []string{"/statistics", "/likes/sum?" + month, "/likes/history?window=1d&" + month, "/videos/trending?" + month}
		ask := func(route string, videos int) string {
			method, body := "POST", listOfUUIDs(videos)
			if route != "/statistics" {
				method, body = "GET", ""
				for i := range videos {
					route += fmt.Sprint("&id=", i)
				}
				route += "&id=cat"
			}
			_, answer := g.send(method, route, body)
			return answer
		}
		hasThree := func(answer string) bool {
			return strings.Contains(answer, `"likes":3,`) || strings.Contains(answer, `"count":3,`)
		}
		for _, busy := range routes {
			var large sync.WaitGroup
			large.Go(func() {
				if answer := ask(busy, 2500); !hasThree(answer) { // it takes longer than writing an answer may
					t.Errorf("%s with a long list: %s", busy, answer)
				}
			})
			for range 2 {
				time.Sleep(time.Second)
				for _, route := range routes {
					began := time.Now()
					if answer := ask(route, 20); !hasThree(answer) || time.Since(began) > 0 {
						t.Errorf("%s beside %s: got %s after %v", route, busy, answer, time.Since(began))
					}
				}
				large.Wait()
			}
		}
	})
}
