package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"distributed-counter/internal/wait"
)

// Videos are numbered by popularity, which follows Zipf's law with s = 1.1.
const (
	videos     = 100_000
	busyVideos = 100        // these get 58 % of the likes
	firstQuiet = videos / 2 // the rest get 3 %, and each at most one like in a million
	idPrefix   = "93f98662-8907-4f43-bb4c-"
)

const (
	burstsPerSecond = 50
	timedPerSecond  = 5000
)

func anyVideo(int) bool      { return true }
func isBusy(video int) bool  { return video < busyVideos }
func isQuiet(video int) bool { return video >= firstQuiet }

func videoID(video int) string { return fmt.Sprintf("%s%012d", idPrefix, video) }

func parseVideo(id []byte) (int, error) {
	video, err := strconv.Atoi(string(bytes.TrimPrefix(id, []byte(idPrefix))))
	if err != nil || video < 0 || video >= videos {
		return 0, fmt.Errorf("the counts are not exact: %q has a count, but got no likes", id)
	}
	return video, nil
}

// sender draws likes, and hands them to a writer.
type sender struct {
	*writer
	note    func(video int, at time.Time, timed bool) // is called before each like
	fromDue bool                                      // time a like from when it was due, despite a full queue

	random *rand.Rand
	drawn  []int32 // the videos of the next parcel
}

func newSender(w *writer, note func(video int, at time.Time, timed bool)) *sender {
	return &sender{writer: w, note: note, random: rand.New(rand.NewPCG(1, 2))}
}

// send sends likes until the given instant, at the given rate or as near to it as the machine allows.
func (s *sender) send(ctx context.Context, rate int, until time.Time) {
	const slot = time.Second / burstsPerSecond
	law := rand.NewZipf(s.random, 1.1, 1, videos-1)
	stride := max(1, rate/timedPerSecond)
	began := time.Now()
	sent := 0
	for burst := 0; time.Now().Before(until); burst++ {
		// A random instant in each slot keeps the bursts out of step with a contestant's commits.
		due := began.Add(time.Duration(burst)*slot + rand.N(slot))
		if !wait.Sleep(ctx, time.Until(due)) {
			return
		}
		now := time.Now()
		if s.fromDue {
			now = due
		}
		for ; sent < (burst+1)*rate/burstsPerSecond; sent++ {
			s.like(ctx, int(law.Uint64()), now, sent%stride == 0)
		}
		s.post(ctx, now)
	}
}

// sweep sends one like for every video.
func (s *sender) sweep(ctx context.Context) {
	now := time.Now()
	for video := range videos {
		s.like(ctx, video, now, false)
	}
	s.post(ctx, now)
}

func (s *sender) like(ctx context.Context, video int, now time.Time, timed bool) {
	s.note(video, now, timed)
	if s.drawn = append(s.drawn, int32(video)); len(s.drawn) == mostPerParcel {
		s.post(ctx, now)
	}
}

// post queues the likes that were drawn.
func (s *sender) post(ctx context.Context, now time.Time) {
	if len(s.drawn) == 0 {
		return
	}
	select {
	case s.queue <- parcel{now, slices.Clone(s.drawn)}:
	case <-ctx.Done():
	}
	s.drawn = s.drawn[:0]
}
