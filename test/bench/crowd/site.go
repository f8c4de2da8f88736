//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
)

// These constants describe what goes on beside the crowd. Rates are per second.
const (
	pages         = 100
	videosPerPage = 30
	listedVideos  = 300 // the videos that pages show
	listedRate    = 100 // so a page changes ten times a second, which is more often than it may get an event
	quietVideos   = 50  // each has one follower
	quietRate     = 20  // so a quiet video rests for 2.5 seconds, and its next like need not wait for its turn
	readRate      = 50
)

const (
	timedFollowers = 100 // of the crowd; timing all would take more CPU time than serving them
	viralBatches   = 50  // per second; a request for each like would load the API, which is not measured here
	listedBatches  = 20
	largestBatch   = 500 // the API's bound

	patience  = time.Minute // for a request, and for a total to arrive
	pollEvery = 50 * time.Millisecond
)

// site holds the videos of one case. It likes them, and reads their totals.
type site struct {
	viral         *video
	listed, quiet []*video

	to     route
	client *http.Client
	tally  *tally
}

func newEmptySite(to route, t *tally) *site {
	return &site{to: to, client: &http.Client{Transport: to.transport(), Timeout: patience}, tally: t}
}

// newSite returns a site with the videos of a viral moment.
func newSite(name string, to route, t *tally) *site {
	s := newEmptySite(to, t)
	s.viral = &video{id: name + "-viral"}
	s.listed = newVideos(name+"-listed", listedVideos)
	s.quiet = newVideos(name+"-quiet", quietVideos)
	return s
}

func (s *site) videos() []*video { return slices.Concat(s.listed, s.quiet, []*video{s.viral}) }

// followers returns the clients of a case. The timed members of the crowd are spread evenly over it, since a gateway
// may serve clients in the order in which they have joined.
func (s *site) followers(sc scene) []*follower {
	var all []*follower
	for _, v := range s.quiet {
		all = append(all, newFollower(sc.kind, s.tally, &s.tally.quiet, v))
	}
	ring := slices.Concat(s.listed, s.listed)
	for i := range pages {
		first := i * listedVideos / pages
		all = append(all, newFollower(sc.kind, s.tally, &s.tally.pages, ring[first:first+videosPerPage]...))
	}
	for i := range sc.followers {
		f := newFollower(sc.kind, s.tally, nil, s.viral)
		f.inCrowd = true
		if i%max(sc.followers/timedFollowers, 1) == 0 {
			f.delays = &s.tally.crowd
		}
		all = append(all, f)
	}
	return all
}

// prepare gives each video a like, and waits until the gateway shows these as fresh counts. A client has then joined
// once it has the exact totals.
func (s *site) prepare(ctx context.Context) error {
	if err := s.like(ctx, s.videos()...); err != nil {
		return err
	}
	var obstacle error
	err := wait.Until(ctx, pollEvery, patience, func() (bool, error) {
		s.tally.stale.Store(false) // a gateway is stale while it starts
		obstacle = s.checkTotals(ctx)
		if obstacle == nil && s.tally.stale.Load() {
			obstacle = errors.New("the counts are stale")
		}
		return obstacle == nil, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the first likes: %w", errors.Join(err, obstacle))
	}
	return nil
}

// startVisits sends likes and reads in the background. See [repeat].
func (s *site) startVisits(ctx context.Context, fail func(error), viralRate int) (stop func()) {
	size, pause := batching(viralRate)
	batch := slices.Repeat([]*video{s.viral}, size)
	return repeat(ctx, fail,
		visit{pause, func(int) error { return s.like(ctx, batch...) }},
		visit{time.Second / listedBatches, func(i int) error { return s.like(ctx, s.listedBatch(i)...) }},
		visit{time.Second / quietRate, func(i int) error { return s.like(ctx, s.quiet[i%quietVideos]) }},
		visit{time.Second / readRate, func(i int) error {
			_, err := s.read(ctx, s.quiet[i%quietVideos])
			return err
		}})
}

// listedBatch returns the videos of the i-th batch of likes for the pages.
func (s *site) listedBatch(i int) []*video {
	const stride = 37 // coprime to listedVideos, so all videos take turns, and a page's changes are spread over time
	batch := make([]*video, listedRate/listedBatches)
	for j := range batch {
		batch[j] = s.listed[(i*len(batch)+j)*stride%listedVideos]
	}
	return batch
}

// like sends one request, with a like for each element of videos.
func (s *site) like(ctx context.Context, videos ...*video) error {
	began, measured := time.Now(), s.tally.measuring.Load()
	entries := make([]string, len(videos))
	for i, v := range videos {
		repeated := i+1 < len(videos) && videos[i+1] == v
		v.likes.Note(began, measured && !repeated) // of a row of likes for one video, the last is timed
		entries[i] = `{"video":"` + v.id + `"}`
	}
	body := []byte(`{"likes":[` + strings.Join(entries, ",") + `]}`)
	if err := probe.Send(ctx, s.client, http.MethodPost, s.to.url(s.to.api, "/api/likes"), "", body); err != nil {
		return fmt.Errorf("send likes: %w", err)
	}
	if measured {
		s.tally.posts.Add(began, time.Now())
	}
	return nil
}

// read returns a video's total from /totals. It fails if a read that had ended before has seen a higher one.
func (s *site) read(ctx context.Context, v *video) (int64, error) {
	began, measured, earlier := time.Now(), s.tally.measuring.Load(), v.lastRead.Load()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.to.url(s.to.gateway, "/totals?ids="+v.id), nil)
	if err != nil {
		return 0, err
	}
	resp, err := s.client.Do(req)
	if err != nil {
		return 0, fmt.Errorf("read a total: %w", err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("read the total of %s: %s", v.id, resp.Status)
	}
	var answer struct {
		Totals map[string]int64
		Stale  bool
	}
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
		return 0, fmt.Errorf("read the total of %s: %w", v.id, err)
	}
	if measured {
		s.tally.reads.Add(began, time.Now())
	}
	if answer.Stale {
		s.tally.stale.Store(true)
	}
	total := answer.Totals[v.id]
	if total < earlier {
		return 0, fmt.Errorf("the total of %s in /totals fell from %d to %d", v.id, earlier, total)
	}
	v.lastRead.Store(total)
	return total, nil
}

// checkTotals fails unless /totals has exactly the likes that were sent, for every video.
func (s *site) checkTotals(ctx context.Context) error {
	for _, v := range s.videos() {
		total, err := s.read(ctx, v)
		if err != nil {
			return err
		}
		if want := v.likes.Sent(); total != want {
			return fmt.Errorf("/totals has %d likes of %s, but %d were sent", total, v.id, want)
		}
	}
	return nil
}
