//go:build linux

package main

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/bench/program"
)

// tally holds what the clients of one case observe.
type tally struct {
	measuring atomic.Bool
	events    atomic.Int64 // with counts, at all clients, while measuring
	updates   atomic.Int64 // events that raised the total of a member of the crowd, while measuring
	stale     atomic.Bool  // whether any client was told so, also while joining or warming up

	crowd, pages, quiet delays // from the start of a POST until a client has its likes
	reads, posts        delays // from the start of a request until its answer
}

// delays collects the delays of one group of clients.
type delays struct {
	mu    sync.Mutex
	times program.Times
}

func (d *delays) add(took time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.times = append(d.times, took)
}

// ms returns a quantile in milliseconds, or 0 if there are no delays.
func (d *delays) ms(q float64) float64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.times.Sort()
	return float64(d.times.At(q).Microseconds()) / 1000
}

// video knows when its likes were sent.
type video struct {
	id       string
	sent     atomic.Int64 // likes so far; it changes only under mu
	lastRead atomic.Int64 // the total in the latest answer of /totals

	mu    sync.Mutex
	posts []post // only those that began while measuring
}

// post is a request with likes of a video.
type post struct {
	began time.Time
	total int64 // the video's total with these likes
}

func newVideos(prefix string, n int) []*video {
	videos := make([]*video, n)
	for i := range videos {
		videos[i] = &video{id: fmt.Sprint(prefix, i)}
	}
	return videos
}

// noteLike notes a like that is about to be sent. The likes of one request have the same time.
func (v *video) noteLike(began time.Time, measured bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	total := v.sent.Add(1)
	if !measured {
		return
	}
	if last := len(v.posts) - 1; last >= 0 && v.posts[last].began.Equal(began) {
		v.posts[last].total = total
		return
	}
	v.posts = append(v.posts, post{began, total})
}

// timePosts adds to d the delays of the posts that a total includes, from the index next on. It returns the index of
// the first post that is not included. Posts are timed even after the measurement, or the slowest would be left out.
func (v *video) timePosts(next int, total int64, d *delays) int {
	now := time.Now()
	v.mu.Lock()
	defer v.mu.Unlock()
	for ; next < len(v.posts) && v.posts[next].total <= total; next++ {
		d.add(now.Sub(v.posts[next].began))
	}
	return next
}
