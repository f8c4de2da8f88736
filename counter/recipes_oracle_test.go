//go:build unix

package main

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/test/fleettest/stacktest"
)

// The crowd has this many viewers, and clicks on these videos. Only the first two get anonymous likes.
const crowdViewers = 60

var crowdVideos = []string{"cat", "dog", "eel", "elk", "emu"}

// click is a request to the API. Without a viewer it is an anonymous like, and without a video an erasure.
type click struct {
	method string
	pair
}

// send repeats a click until the API acknowledges it.
func (c click) send(api string) error {
	path := "/videos/" + c.video + "/likes"
	if c.viewer != "" {
		path = strings.TrimSuffix("/viewers/"+c.viewer+"/likes/"+c.video, "/likes/")
	}
	req, err := http.NewRequest(c.method, "http://"+api+path, nil)
	if err != nil {
		return err
	}
	if c.viewer == "" {
		req.Header.Set("Idempotency-Key", rand.Text())
	}
	a, err := stacktest.Insist(req)
	if err == nil && a.Status/100 != 2 {
		return fmt.Errorf("%s %s: %d %s", c.method, path, a.Status, a.Body)
	}
	return err
}

// likeState is who likes what, and the other likes of each video.
type likeState struct {
	pairs map[pair]bool
	other map[string]int64
}

func newLikeState() likeState { return likeState{map[pair]bool{}, map[string]int64{}} }

func (s likeState) clone() likeState { return likeState{maps.Clone(s.pairs), maps.Clone(s.other)} }

func (s likeState) apply(c click) {
	switch {
	case c.viewer == "":
		s.other[c.video]++
	case c.method == http.MethodPut:
		s.pairs[c.pair] = true
	default:
		maps.DeleteFunc(s.pairs, func(p pair, _ bool) bool {
			return p == c.pair || c.video == "" && p.viewer == c.viewer
		})
	}
}

func (s likeState) totals() map[string]int64 {
	totals := maps.Clone(s.other)
	for p := range s.pairs {
		totals[p.video]++
	}
	return totals
}

// oracle sends clicks, and knows from the acknowledged ones what a fleet must have.
type oracle struct {
	t *testing.T

	mu     sync.Mutex
	want   likeState
	most   likeState // every like that was ever sent or listed in a file, as if none was taken back
	clicks []click   // the acknowledged ones
}

func newOracle(t *testing.T) *oracle {
	return &oracle{t: t, want: newLikeState(), most: newLikeState()}
}

// list adds a like that a file will bring.
func (o *oracle) list(c click) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.want.apply(c)
	o.most.apply(c)
}

func (o *oracle) send(to *running, clicks ...click) {
	for _, c := range clicks {
		o.mu.Lock()
		if c.method != http.MethodDelete {
			o.most.apply(c)
		}
		o.mu.Unlock()
		if err := c.send(to.at.API); err != nil {
			o.t.Error(err)
			return
		}
		o.mu.Lock()
		o.want.apply(c)
		o.clicks = append(o.clicks, c)
		o.mu.Unlock()
	}
}

// load lets the crowd click until stop is called, and returns after its first hundred clicks. Each viewer waits for
// the answer to one click before the next.
func (o *oracle) load(to *running) (stop func()) {
	const senders = 3
	var all sync.WaitGroup
	done, first := make(chan struct{}), o.mark().clicks
	for sender := range senders {
		random := mathrand.New(mathrand.NewPCG(uint64(first), uint64(sender)))
		all.Go(func() {
			for !o.t.Failed() {
				select {
				case <-done:
					return
				case <-time.After(25 * time.Millisecond):
					o.send(to, randomClick(random, random.IntN(crowdViewers/senders)*senders+sender))
				}
			}
		})
	}
	stop = sync.OnceFunc(func() { close(done); all.Wait() })
	o.t.Cleanup(stop)
	to.eventually("the crowd clicks", func() bool { return o.mark().clicks >= first+100 || o.t.Failed() })
	return stop
}

func randomClick(random *mathrand.Rand, viewer int) click {
	p := pair{fmt.Sprint("u", viewer), crowdVideos[random.IntN(len(crowdVideos))]}
	switch n := random.IntN(100); {
	case n < 50:
		return click{http.MethodPut, p}
	case n < 75:
		return click{http.MethodDelete, p}
	case n < 80:
		return click{http.MethodDelete, pair{viewer: p.viewer}}
	}
	return click{http.MethodPost, pair{video: crowdVideos[random.IntN(2)]}}
}

// moment is what an oracle knew at some time.
type moment struct {
	likeState
	clicks int
}

func (o *oracle) mark() moment {
	o.mu.Lock()
	defer o.mu.Unlock()
	return moment{o.want.clone(), len(o.clicks)}
}

// branch returns a copy of an oracle whose crowd is stopped.
func (o *oracle) branch(t *testing.T) *oracle {
	return &oracle{t: t, want: o.want.clone(), most: o.most.clone()}
}

// fork returns the oracle of a fleet that has all clicks before a moment, and any of those since. It checks that the
// fleet's pairs and totals allow that. Then the viewers repeat their clicks since, which leaves no doubt.
func (o *oracle) fork(since moment, r *running) *oracle {
	r.t.Helper()
	f, unsure := o.branch(r.t), slices.Clone(o.clicks[since.clicks:])
	least, most := since.clone(), since.clone()
	for _, c := range unsure {
		if c.method == http.MethodDelete {
			least.apply(c)
		} else {
			most.apply(c)
		}
	}
	got := likeState{pairs: r.pairs(), other: map[string]int64{}}
	if lost, extra := missing(least.pairs, got.pairs), missing(got.pairs, most.pairs); len(lost)+len(extra) > 0 {
		r.t.Fatalf("the fleet lacks the pairs %v, and must not have %v", lost, extra)
	}
	shares, totals := got.totals(), r.exported()
	for _, video := range crowdVideos {
		other := totals[video] - shares[video]
		if f.want.other[video] = other; other < least.other[video] || other > most.other[video] {
			r.t.Fatalf("%s has a total of %d and %d pairs, want %d to %d other likes",
				video, totals[video], shares[video], least.other[video], most.other[video])
		}
	}
	f.send(r, slices.DeleteFunc(unsure, func(c click) bool { return c.viewer == "" })...)
	return f
}

// check compares a fleet's pairs, and the totals that its gateway shows, with the oracle's. The crowd must be stopped.
func (o *oracle) check(r *running) {
	r.t.Helper()
	want, got := o.mark(), r.pairs()
	if lost, extra := missing(want.pairs, got), missing(got, want.pairs); len(lost)+len(extra) > 0 {
		r.t.Fatalf("after %d clicks, the fleet lacks the pairs %v, and must not have %v", want.clicks, lost, extra)
	}
	totals := want.totals()
	if got := r.exported(); !maps.Equal(got, totals) {
		r.t.Fatalf("after %d clicks, the totals are %v, want %v", want.clicks, got, totals)
	}
	for _, video := range crowdVideos {
		r.eventually("the gateway shows the total of "+video, func() bool { return int64(r.total(video)) == totals[video] })
	}
	r.must(exitGood, "EXACT", "audit", "--viewers")
}

// watch follows the totals that a gateway pushes, and fails the test if one exceeds all likes that its video ever got.
func (o *oracle) watch(r *running) (stop func()) {
	videos := strings.Join(slices.Concat(crowdVideos, []string{"fox", "owl"}), ",")
	var resp *http.Response
	r.eventually("the gateway opens a stream", func() bool {
		var err error
		if resp, err = http.Get("http://" + r.at.Page + "/videos/likes/stream?ids=" + videos); err != nil {
			r.t.Fatal(err)
		} else if resp.StatusCode != http.StatusOK {
			resp.Body.Close()
		}
		return resp.StatusCode == http.StatusOK
	})
	var reading sync.WaitGroup
	seen := 0
	reading.Go(func() {
		for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
			var count struct {
				Video string `json:"video_uid"`
				Total int64
			}
			if json.Unmarshal([]byte(strings.TrimPrefix(lines.Text(), "data:")), &count) != nil || count.Video == "" {
				continue
			}
			o.mu.Lock()
			most := o.most.totals()[count.Video]
			o.mu.Unlock()
			if seen++; count.Total > most {
				r.t.Errorf("the gateway shows %d for %s, which has got only %d likes", count.Total, count.Video, most)
			}
		}
	})
	stop = sync.OnceFunc(func() {
		resp.Body.Close()
		if reading.Wait(); seen == 0 {
			r.t.Error("the gateway has pushed no total")
		}
	})
	r.t.Cleanup(stop)
	return stop
}

// missing returns the pairs of a that b lacks.
func missing(a, b map[pair]bool) []pair {
	return slices.DeleteFunc(slices.Collect(maps.Keys(a)), func(p pair) bool { return b[p] })
}

// pairs returns who likes what, once all requests so far are handled.
func (r *running) pairs() map[pair]bool {
	r.t.Helper()
	all := map[pair]bool{}
	for line := range strings.Lines(r.must(exitGood, "", "export", "--pairs", "--wait", "--format=jsonl")) {
		var row struct{ Viewer, Video string }
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			r.t.Fatalf("%v: %s", err, line)
		}
		all[pair{row.Viewer, row.Video}] = true
	}
	return all
}
