package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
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

// sender writes likes to random partitions, as idempotency keys or many Lambdas would spread them.
type sender struct {
	partitions int
	note       func(video int, at time.Time, timed bool) // is called before each like
	fail       func(error)
	fromDue    bool // time a like from when it was due, so that a full buffer hides no delay

	client *kgo.Client
	ids    [videos][]byte
	random *rand.Rand
	stored atomic.Int64 // likes that the broker has acknowledged

	acknowledged func(*kgo.Record, error) // made once, so that a like does not allocate it
}

func (s *sender) connect(r *rig.Rig, topic string) (err error) {
	for video := range s.ids {
		s.ids[video] = []byte(videoID(video))
	}
	s.acknowledged = func(_ *kgo.Record, err error) {
		if err != nil {
			s.fail(fmt.Errorf("send a like: %w", err))
			return
		}
		s.stored.Add(1)
	}
	s.random = rand.New(rand.NewPCG(1, 2))
	s.client, err = r.NewClient(kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerLinger(2*time.Millisecond), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MaxBufferedRecords(50_000), kgo.UnknownTopicRetries(-1))
	return err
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
	}
}

// sweep sends one like for every video.
func (s *sender) sweep(ctx context.Context) {
	for video := range videos {
		s.like(ctx, video, time.Now(), false)
	}
}

func (s *sender) like(ctx context.Context, video int, now time.Time, timed bool) {
	s.note(video, now, timed)
	like := &kgo.Record{Partition: int32(s.random.IntN(s.partitions)), Timestamp: now, Value: s.ids[video]}
	s.client.Produce(ctx, like, s.acknowledged)
}
