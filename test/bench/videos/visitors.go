package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// farOff is how wrong the worst clocks are.
const farOff = 3 * time.Hour

// visitorsClock returns the time on a device. It is off by seconds, by minutes for 10 %, and by hours for 1 %.
func visitorsClock() time.Time {
	off := 5 * time.Second
	switch n := rand.IntN(100); {
	case n == 0:
		off = farOff
	case n <= 10:
		off = 10 * time.Minute
	}
	return time.Now().UTC().Add(rand.N(2*off) - off)
}

// visits are the requests of one kind.
type visits struct {
	name string

	mu             sync.Mutex // guards the rest
	times          program.Times
	refused, stale int
	answers        []answer
}

// measureVisitors asks for the last week by the visitors' clocks, and once a second for a section, while minutes close.
func measureVisitors(ctx context.Context, o options, p *publisher, run *rig.Run) error {
	g, url, err := run.Serve(ctx, o.gateway, "COUNTER_GATEWAY_ADDR", "COUNTER_GATEWAY_ADDRESS_HEADER="+addressHeader)
	if err != nil {
		return err
	}
	past, err := p.publishWeek(ctx, o)
	if err != nil {
		return err
	}
	if err := past.await(ctx, url); err != nil {
		return err
	}
	from := time.Now().UTC().Add(-week).Format(time.RFC3339Nano)
	first, err := timeRanking(ctx, url, "from="+from, "")
	if err != nil {
		return err
	}
	fmt.Printf("the gateway has read the week after %.0f s; its first ranking took %d ms\n\n",
		time.Since(g.Began).Seconds(), first.Milliseconds())

	counting, stop := context.WithCancel(ctx)
	var fleet errgroup.Group
	fleet.Go(func() error { return p.keepCounting(counting, o, past.end) })
	before := program.CPU(g.PID())
	open, closed, section := &visits{name: "from"}, &visits{name: "from-and-to"}, &visits{name: "section"}
	err = sendVisitors(ctx, o, url+"/videos/trending?", open, closed, section)
	stop()
	if err := errors.Join(err, fleet.Wait()); err != nil {
		return err
	}
	for _, v := range []*visits{open, closed, section} {
		v.print()
	}
	fmt.Printf("the gateway took %.0f %% of a core\n", 100*(program.CPU(g.PID())-before).Seconds()/o.span.Seconds())
	return recount(slices.Concat(open.answers, closed.answers), o.videos, past.end)
}

func sendVisitors(ctx context.Context, o options, url string, open, closed, section *visits) error {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: floodClients}}
	defer client.CloseIdleConnections()
	requests, ctx := errgroup.WithContext(ctx)
	began := time.Now()
	for i := 0; i < o.visitors*int(o.span.Seconds()) && ctx.Err() == nil; i++ {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(o.visitors))))
		now := visitorsClock()
		kind, query := open, "from="+now.Add(-week).Format(time.RFC3339Nano)
		if i%2 == 1 {
			kind = closed
			query += "&to=" + now.Format(time.RFC3339Nano)
		}
		requests.Go(func() error { return kind.ask(ctx, client, url+query, i%floodAddresses) })
		if i%o.visitors == 0 {
			other := fmt.Sprintf("window=7d&prefix=%d/", i/o.visitors%sections)
			requests.Go(func() error { return section.ask(ctx, client, url+other, floodAddresses) })
		}
	}
	return requests.Wait()
}

func (v *visits) ask(ctx context.Context, client *http.Client, url string, address int) error {
	began := time.Now()
	resp, err := getFrom(ctx, client, url, address)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	var a answer
	if err := json.NewDecoder(resp.Body).Decode(&a); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.times = append(v.times, time.Since(began))
	if resp.StatusCode != http.StatusOK {
		v.refused++
		return nil
	}
	v.answers = append(v.answers, a)
	if a.Stale {
		v.stale++
	}
	return nil
}

func (v *visits) print() {
	counts := []program.Value{
		{N: float64(len(v.times)), Unit: "requests"}, {N: float64(v.refused), Unit: "refused"},
		{N: float64(v.stale), Unit: "stale"},
	}
	program.PrintLine(os.Stdout, "Visitors/"+v.name, append(counts, v.times.Values()...)...)
}

// recount checks the highest count of some rankings, within the bounds that they state. Only the minutes
// after an instant may be missing.
func recount(answers []answer, videos int, published time.Time) error {
	const sample = 20
	highest := func(from, to time.Time) uint64 {
		sums := make([]uint64, videos)
		likesIn(from, to, videos, func(i int, count uint64) { sums[i] += count })
		return slices.Max(sums)
	}
	for some := range slices.Chunk(answers, sample) {
		a := some[0]
		closed := slices.MinFunc([]time.Time{a.To, published}, time.Time.Compare)
		least, most := highest(a.From, closed), highest(a.From, a.To)
		if len(a.Videos) == 0 || a.Videos[0].Count < least || a.Videos[0].Count > most {
			return fmt.Errorf("the ranking %+v should begin with %d to %d likes", a, least, most)
		}
	}
	return nil
}
